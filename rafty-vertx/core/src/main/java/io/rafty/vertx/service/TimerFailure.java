package io.rafty.vertx.service;

/** How the handler of a timer has failed. The names of the constants are stored in entries and snapshots. */
enum TimerFailure {

  /** Each new leader tries the timer once. */
  EXCEPTION,
  /**
   * The handler has exceeded its time limit. That can cost a server its leadership, so a server tries the timer only
   * once after each start. Otherwise the timer would depose one leader after another.
   */
  TIMEOUT
}
