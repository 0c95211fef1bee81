package io.rafty.vertx.internal.options;

/** Limits that cannot be configured, and on which several components must agree. */
public final class FixedLimits {

  /** The maximum length of a server's id. */
  public static final int MAX_ID_CHARS = 255;

  /** The maximum length of a server's address. */
  public static final int MAX_ADDRESS_CHARS = 1024;

  /** The maximum length of an idempotency key, or of a client's session name. */
  public static final int MAX_KEY_CHARS = 255;

  /** The difference between a command's number and the lowest pending number of its session must be less than this. */
  public static final int SESSION_WINDOW = 1 << 16;

  /** A client asks the leader to keep the order of its commands by beginning the name of its session with this. */
  public static final String ORDERED_SESSION = "ordered:";

  /** How many urgent requests a node admits beyond {@code maxPendingRequests}. Connections leave room for them. */
  public static final int URGENT_REQUESTS = 1024;

  /** How many operator requests, and how many read index requests, a node admits even when it is overloaded. */
  public static final int RESERVED_REQUESTS = 256;

  /** The maximum size of an operator's request, even if the limit for commands is lower. */
  public static final int OPERATION_BYTES = 32 << 10;

  /** The {@code User-Agent} of the {@code rafty} tool, whose requests a port serves beyond its connection limit. */
  public static final String TOOL_AGENT = "rafty";

  /** The header with the id of the cluster that a request is for, as {@code GET /status} returns it. */
  public static final String CLUSTER_HEADER = "X-Raft-Cluster";

  /** The field of {@code /status} that is true if the server has stopped serving in favour of another cluster. */
  public static final String RETIRED = "retired";

  /** The field of {@code /status} that says what a node is doing while its start makes progress. */
  public static final String STARTING = "starting";

  /** The code with which a command is refused while it is too new for the cluster. */
  public static final String UNKNOWN_COMMAND = "UNKNOWN_COMMAND";

  /** The start of a key that was computed from a scope and a caller's key. 64 hexadecimal digits follow. */
  public static final String SCOPED_KEY = "scoped-";

  /** The same for a key that was computed from the position of a command in its request. */
  public static final String DERIVED_KEY = "derived-";

  /** The start of the message for a result that exceeds its limit. */
  public static final String RESULT_TOO_LARGE = "the command was applied, but its result is too large";

  /**
   * The number of rounds of erasure within the time of the option {@code eraseWithin}. Data needs at most three rounds
   * to leave the log, and a stored result needs half of that time plus two rounds. The rest is time for the snapshots
   * themselves.
   */
  public static final int ERASURE_ROUNDS = 5;

  private FixedLimits() {
  }

  /** True for 1 to {@link #MAX_KEY_CHARS} printable ASCII characters without spaces, which fit into a header. */
  public static boolean isKey(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) <= ' ' || text.charAt(i) >= 0x7f) {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= MAX_KEY_CHARS;
  }

  /** Throws an {@link IllegalArgumentException} unless the text {@link #isKey}. */
  public static void requireKey(String text) {
    if (!isKey(text)) {
      throw new IllegalArgumentException("an idempotency key must have 1 to " + MAX_KEY_CHARS
        + " printable ASCII characters without spaces, not '" + text + "'");
    }
  }

  /** The same for a key that a caller has chosen, which must not have the shape of a computed key. Returns the key. */
  public static String requireCallerKey(String key) {
    requireKey(key);
    if ((key.startsWith(SCOPED_KEY) || key.startsWith(DERIVED_KEY)) && key.matches("[a-z]+-[0-9a-f]{64}")) {
      throw new IllegalArgumentException("the idempotency key '" + key + "' has a shape that is reserved for the keys"
        + " that servers compute: begin it with another word");
    }
    return key;
  }
}
