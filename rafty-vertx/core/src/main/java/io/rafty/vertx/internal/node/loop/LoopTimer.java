package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;

/**
 * The single timer of a node, which serves all of its deadlines. The timer also shows the protocol when the node's
 * thread is late. If the protocol asks for such a check, the timer fires even without a deadline. Used only on the
 * node's thread.
 */
final class LoopTimer {

  private static final long NOT_SET = Long.MAX_VALUE;

  private final NodeContext context;
  private final RaftCore core;
  private final Runnable tick;
  private final Runnable fire = this::fire;
  /** The earliest deadline since the last tick. */
  private long tickAt = NOT_SET;
  private long firesAt = NOT_SET;
  private long firedAt;
  private Env.Timer timer = () -> { };

  /** Creates the timer. Each run of {@code tick} must lead to a call of {@link #tickBy}. */
  LoopTimer(NodeContext context, RaftCore core, Runnable tick) {
    this.context = context;
    this.core = core;
    this.tick = tick;
    this.firedAt = context.now();
  }

  /** Asks for a tick at this time. An earlier tick may come instead. */
  void tickBy(long deadline) {
    tickAt = Math.min(tickAt, deadline);
    long next = Math.min(tickAt, core.nextLatenessCheck(firedAt));
    if (next != firesAt) {
      long now = context.now();
      timer.cancel();
      firesAt = next;
      core.timerSet(now, next);
      timer = context.after(Math.max(0, next - now), fire);
    }
  }

  void cancel() {
    timer.cancel();
  }

  private void fire() {
    if (firesAt == NOT_SET) {
      // this timer was cancelled too late, and its successor has fired already
      return;
    }
    // clocks count whole milliseconds, so the timer may seem to be early
    firedAt = Math.max(firesAt, context.now());
    firesAt = NOT_SET;
    if (firedAt < tickAt) {
      tickBy(tickAt);
    } else {
      tickAt = NOT_SET;
      tick.run();
    }
  }
}
