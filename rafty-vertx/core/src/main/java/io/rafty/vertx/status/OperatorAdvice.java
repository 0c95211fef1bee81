package io.rafty.vertx.status;

/**
 * What an operator should do about one server.
 *
 * @param action the stable name of the action, for programs; empty if there is nothing to do
 * @param text   the same for people. No decision depends on it
 * @param awaits the ordinary progress that ends the server's state, if the advice is only to wait for it
 */
record OperatorAdvice(String action, String text, Progress awaits) {

  /** What a server achieves without an operator. */
  enum Progress {
    NONE,
    /** The server joins the cluster. */
    JOIN,
    /** A new leader reaches the server. */
    LEADER,
    /** The server completes a {@link LongPhase}. */
    PHASE
  }

  static final OperatorAdvice NONE = new OperatorAdvice("", "", Progress.NONE);

  static OperatorAdvice await(Progress progress, String text) {
    return new OperatorAdvice("wait", text, progress);
  }
}
