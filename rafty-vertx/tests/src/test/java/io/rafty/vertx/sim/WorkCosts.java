package io.rafty.vertx.sim;

/**
 * The CPU time that work takes on a {@link SimEventLoop}, in nanoseconds.
 *
 * @param task    any task or timer, whatever it does
 * @param message a message that is read or written
 * @param request a command or read that a node takes from a caller, even if it rejects that request
 * @param entry   an entry that is handed to the log
 * @param apply   a command or query in the state machine
 * @param perByte each byte of a message, request, entry or command, each time that it is handled
 */
record WorkCosts(long task, long message, long request, long entry, long apply, long perByte) {

  /**
   * The costs on a slow core, on which the JIT compiler has not finished. A leader commits about 20,000 commands per
   * second.
   */
  static final WorkCosts SLOW_CORE = new WorkCosts(5_000, 20_000, 25_000, 5_000, 15_000, 2);
}
