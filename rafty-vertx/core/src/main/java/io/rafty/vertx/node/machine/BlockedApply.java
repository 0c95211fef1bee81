package io.rafty.vertx.node.machine;

import io.rafty.vertx.node.NodeContext;

/**
 * Warns of an {@code apply} that holds the node's thread for so long that it may cause an election. Reading the clock
 * for each command would slow down a busy server, so a long run of commands is timed as a whole until one is slow.
 */
final class BlockedApply {

  private static final int SHORT_RUN = 16;
  private static final long LEAST_MILLIS = 250;
  private static final long QUIET_MILLIS = 10_000;

  private final NodeContext context;
  private final long limit;
  private boolean suspicious;
  private boolean timesEach;
  private long runBegan;
  private long callBegan;
  private long first;
  private long quietUntil = Long.MIN_VALUE;

  BlockedApply(NodeContext context) {
    this.context = context;
    this.limit = Math.max(LEAST_MILLIS, context.options().getMinElectionTimeout() / 2);
  }

  /** So many entries, from {@code index} on, are about to be applied without a pause. */
  void runBegins(long index, int entries) {
    timesEach = suspicious || entries <= SHORT_RUN;
    first = index;
    runBegan = timesEach ? 0 : context.now();
  }

  void callBegins() {
    if (timesEach) {
      callBegan = context.now();
    }
  }

  void callEnded(long from, long to) {
    if (timesEach) {
      check(callBegan, from, to);
    }
  }

  void runEnded(long last) {
    if (!timesEach) {
      check(runBegan, first, last);
    }
  }

  private void check(long began, long from, long to) {
    long now = context.now();
    if (now - began >= limit && now >= quietUntil) {
      suspicious = true;
      quietUntil = timesEach ? now + QUIET_MILLIS : now;
      context.lines().advise("apply of " + (from >= to ? "entry " + from : "entries " + from + " to " + to)
        + " blocked the event loop for " + (now - began) + " ms, which delays heartbeats and can cause elections: move"
        + " slow work to executeBlocking, unless the whole process was paused");
    }
  }
}
