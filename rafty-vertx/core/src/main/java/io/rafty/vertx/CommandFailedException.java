package io.rafty.vertx;

import io.rafty.vertx.internal.util.Failures;

/**
 * The state machine has refused a command, because an account has too little money or the bytes are not a command, for
 * example. This is a result like any other: every server refuses the command, the state is unchanged, and the same
 * command would fail again in the same state.
 *
 * <p>{@link StateMachine#apply} throws it, or its Future fails with it; the caller gets it with the same message, on
 * any server, and over HTTP with its {@link #status()}. A command that was skipped with {@link RaftNode#skip} ends in
 * the same way. Invisible characters in the message are escaped, as by {@link Printable#withJoiners}.
 */
public final class CommandFailedException extends RaftException {

  /**
   * The code of a command whose handler in a {@code Service} has thrown another exception, or has written what cannot
   * be stored. Nothing was changed, and the leader has logged the cause. Over HTTP, the status is 500.
   */
  public static final String HANDLER_FAILED = "RAFTY_HANDLER_FAILED";

  /**
   * The code of a query of a {@code Service} whose answer is larger than its limit. Another server would fail in the
   * same way, so read the data one page at a time.
   */
  public static final String ANSWER_TOO_LARGE = "RAFTY_ANSWER_TOO_LARGE";

  private static final int MAX_CODE = 64;
  private static final int DEFAULT_STATUS = 422;

  private final int status;
  private final String code;
  private final boolean unreadable;

  /** The message goes to the caller. It is part of the replicated state, so it must be the same on every server. */
  public CommandFailedException(String message) {
    this(message, false);
  }

  /**
   * A refusal with a code for programs, such as {@code SOLD_OUT}. The caller gets its first 64 characters.
   */
  public CommandFailedException(String code, String message) {
    this(DEFAULT_STATUS, code, message, false);
  }

  /**
   * A refusal with its own HTTP status, such as 404 or 409.
   *
   * @throws IllegalArgumentException unless the status is from 400 to 499
   */
  public CommandFailedException(int status, String code, String message) {
    this(status, code, message, false);
  }

  CommandFailedException(String message, boolean unreadable) {
    this(DEFAULT_STATUS, "", message, unreadable);
  }

  private CommandFailedException(int status, String code, String message, boolean unreadable) {
    super(Printable::withJoiners, message);
    if (status < 400 || status > 499) {
      throw new IllegalArgumentException("the status of a refusal is " + status + "; allowed: 400 to 499");
    }
    this.status = status;
    String shown = Printable.of(Failures.shorten(code));
    this.code = shown.substring(0, Math.min(shown.length(), MAX_CODE));
    this.unreadable = unreadable;
  }

  /** The code of the refusal, over HTTP the field {@code code}; empty if it has none. */
  public String code() {
    return code;
  }

  /** The HTTP status: 422 unless another was given, and 500 for {@link #HANDLER_FAILED}. */
  public int status() {
    return code.equals(HANDLER_FAILED) ? 500 : status;
  }

  /** True if {@link Codec#command} has thrown this very exception. The copy that a caller gets does not tell. */
  public boolean isUnreadable() {
    return unreadable;
  }
}
