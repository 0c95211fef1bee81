package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RaftOptions;

/**
 * Lets the timers of a server's groups fall due together, so that they share one wake-up of their event loop, and their
 * messages one write. The groups need not know each other for this, since they read the same clock.
 *
 * @param shared false for a node that is not one of several groups
 */
public record Beat(boolean shared) {

  /** Precedes the name of a group in the address of its node. */
  public static final String GROUPS = "/groups/";

  /** The beat of the node that has these options. */
  public static Beat of(RaftOptions options) {
    return new Beat(options.getAddress().contains(GROUPS));
  }

  /**
   * True for a group that spares its server while it has no leader. Groups that slow down when they are idle do: their
   * server tells them when another one is back.
   */
  public static boolean backsOff(RaftOptions options) {
    return options.getIdleSlowdown() > 1 && of(options).shared();
  }

  /** For a group, the last multiple of {@code step} up to {@code time}; otherwise that time itself. */
  public long atOrBefore(long time, long step) {
    return shared && step > 1 ? time - Math.floorMod(time, step) : time;
  }
}
