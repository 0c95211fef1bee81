package io.rafty.vertx.node.machine;

import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import java.util.function.Consumer;

/**
 * Warns of an {@code apply} that holds the node's thread for so long that it may cause an election. Reading the clock
 * for each command would slow down a busy server, so a long run of commands is timed as a whole until one is slow.
 */
final class BlockedApply {

  private static final int SHORT_RUN = 16;
  private static final long LEAST_MILLIS = 250;
  private static final long QUIET_MILLIS = 10_000;

  private final Env env;
  private final long limit;
  private final Consumer<String> advise;
  private boolean suspicious;
  private boolean timesEach;
  private long runBegan;
  private long callBegan;
  private long first;
  private long quietUntil = Long.MIN_VALUE;

  BlockedApply(NodeContext context, Consumer<String> advise) {
    this.env = context.env();
    this.limit = Math.max(LEAST_MILLIS, context.options().getMinElectionTimeout() / 2);
    this.advise = advise;
  }

  /** So many entries, from {@code index} on, are about to be applied without a pause. */
  void runBegins(long index, int entries) {
    timesEach = suspicious || entries <= SHORT_RUN;
    first = index;
    runBegan = timesEach ? 0 : env.now();
  }

  void callBegins() {
    if (timesEach) {
      callBegan = env.now();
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
    long now = env.now();
    if (now - began >= limit && now >= quietUntil) {
      suspicious = true;
      quietUntil = timesEach ? now + QUIET_MILLIS : now;
      advise.accept("apply of " + (from >= to ? "entry " + from : "entries " + from + " to " + to) + " blocked the"
        + " event loop for " + (now - began) + " ms, which delays heartbeats and can cause elections: move slow work"
        + " to executeBlocking, unless the whole process was paused");
    }
  }
}
