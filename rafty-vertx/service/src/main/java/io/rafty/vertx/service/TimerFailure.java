package io.rafty.vertx.service;

/**
 * How the handler of a timer has failed. The names of the constants are stored in entries and snapshots.
 *
 * <p>A failed timer is first set aside in the leader's memory. The leader then asks the members for their formats,
 * unless another timer has a mark already, and writes the marks in entries without a command. Failed timers are retried
 * in the slices of postponed timers, and a retry that fails again writes nothing.
 */
enum TimerFailure {

  /** Each new leader tries the timer once. */
  EXCEPTION,
  /**
   * The handler has exceeded its time limit. That can cost a server its leadership, so a server tries the timer only
   * once after each start. Otherwise the timer would depose one leader after another.
   */
  TIMEOUT
}
