package io.rafty.vertx.node.commands;

import io.rafty.vertx.eventloop.LargeDataWorkThrottle;

/**
 * Tells whether small commands use a queue. Only then is the queue kept short during sustained overload: small commands
 * are cheap to reject, and may renew a lease.
 *
 * <p>A large command has already been read and encoded when it reaches the queue. With a short queue, the server would
 * spend its CPU on commands that it then rejects. While large commands wait instead, the memory limits reject further
 * commands before they are encoded.
 */
final class RecentSmallCommands {

  /** Longer than the time between two renewals of an ordinary lease. */
  static final long MEMORY_MILLIS = 60_000;

  private long lastArrival = Long.MIN_VALUE / 2;

  /** A command of so many bytes has reached the queue. */
  void record(long now, int bytes) {
    if (bytes < LargeDataWorkThrottle.BYTES_PER_PASS) {
      lastArrival = now;
    }
  }

  /** True if a small command has reached the queue recently. */
  boolean exist(long now) {
    return now - lastArrival <= MEMORY_MILLIS;
  }
}
