package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;

/**
 * The rule for deadlines: a request has one deadline, which is {@code requestTimeout} after the call, or after its
 * arrival from another server. A command that has too little time left is rejected before it enters the log.
 */
public final class Deadlines {

  /** The timeout divided by this value is the minimum time that a command needs to be committed and applied. */
  private static final int MARGIN_DIVISOR = 10;
  /**
   * How long requests wait during a lasting overload, unless a short timeout lowers it. It is far below the default
   * timeout, so that an admitted request completes in time.
   */
  private static final long SHORT_QUEUE_MILLIS = 500;

  private Deadlines() {
  }

  /** A command is rejected if it is still waiting to enter the log this many milliseconds before its deadline. */
  public static long marginMillis(RaftOptions options) {
    return options.getRequestTimeout() / MARGIN_DIVISOR;
  }

  /** How long requests wait during a lasting overload. */
  public static long shortQueueMillis(RaftOptions options) {
    return Math.min(SHORT_QUEUE_MILLIS, marginMillis(options));
  }

  /**
   * True if a command has too little time left. An estimate alone never rejects a command that has hardly waited, since
   * only such commands can correct a wrong estimate.
   */
  public static boolean isTooLate(RaftOptions options, long leftMillis, long estimatedMillis) {
    return leftMillis <= marginMillis(options)
      || (leftMillis <= estimatedMillis && leftMillis < options.getRequestTimeout() - shortQueueMillis(options));
  }

  /** The rejection of a request that has too little time left. */
  public static RejectedException tooLate(RaftOptions options, long leftMillis) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "the request has waited "
      + (options.getRequestTimeout() - leftMillis) + " ms, and can no longer complete within the requestTimeout of "
      + options.getRequestTimeout() + " ms. Retry a little later");
  }
}
