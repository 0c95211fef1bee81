package io.rafty.vertx.options;

/** The limits that no option changes, and on which several parts must agree. */
public final class FixedLimits {

  /** The most characters of a server's id. */
  public static final int MAX_ID_CHARS = 255;

  /** The most characters of a server's address. */
  public static final int MAX_ADDRESS_CHARS = 1024;

  /** The most characters of an idempotency key, or of the name of a client's session. */
  public static final int MAX_KEY_CHARS = 255;

  /** The number of a command must be less than this above the lowest open number of its session. */
  public static final int SESSION_WINDOW = 1 << 16;

  /** How many urgent requests a node admits beyond {@code maxPendingRequests}. Connections leave room for them. */
  public static final int URGENT_REQUESTS = 1024;

  /** How many requests of operators, and as many for read indexes, a node admits however full it is. */
  public static final int RESERVED_REQUESTS = 256;

  /** The bytes that the request of an operator may have, even if commands must be smaller. */
  public static final int OPERATION_BYTES = 32 << 10;

  /** The {@code User-Agent} of the program {@code rafty}, whose questions a port answers beyond its limit. */
  public static final String TOOL_AGENT = "rafty";

  /** The field of {@code /status} that is true if the server has left all callers to another cluster. */
  public static final String RETIRED = "retired";

  /** Begins the message for a result beyond its limit. Clients do not send such a command again. */
  public static final String RESULT_TOO_LARGE = "the command was applied, but its result is too large";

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
}
