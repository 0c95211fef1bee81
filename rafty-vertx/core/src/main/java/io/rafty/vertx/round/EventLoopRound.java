package io.rafty.vertx.round;

import io.netty.channel.SingleThreadEventLoop;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/**
 * One turn for all groups of an event loop: the tasks that wait on it now. Waking another thread costs more than most
 * tasks do, and a thread that wakes early finds only one. So a round wakes each thread once, at its end. Its messages
 * then share one write to each server, and its entries one append to the journal.
 *
 * <p>Only messages and writes wait for the end of a round, and not for long behind a slow state machine. Calls of an
 * application, and their answers, never do.
 */
public final class EventLoopRound {

  private static final ThreadLocal<EventLoopRound> OF_THREAD = ThreadLocal.withInitial(EventLoopRound::new);
  private static final int MAX_HOLD_MILLIS = 5;

  private final Queue<SingleThreadEventLoop> toWake = new ArrayDeque<>();
  private final Queue<Runnable> endings = new ArrayDeque<>();
  private boolean open;
  private long heldMillis;

  private EventLoopRound() {
  }

  /**
   * As {@link Context#runOnContext}, and in the same order. But an event loop that sleeps wakes only at the end of the
   * caller's round.
   */
  public static void pass(Context target, Runnable task) {
    if (target instanceof ContextInternal to && to.nettyEventLoop() instanceof SingleThreadEventLoop loop
      && to.isEventLoopContext() && (loop.inEventLoop() || OF_THREAD.get().takes(loop))) {
      loop.lazyExecute(() -> to.dispatch(task));
    } else {
      target.runOnContext(hop -> task.run());
    }
  }

  /** Runs a task once at the end of the caller's round, however often it is given. Without a round, runs it now. */
  public static void atEnd(Runnable task) {
    EventLoopRound round = OF_THREAD.get();
    if (!round.begin()) {
      task.run();
    } else if (!round.endings.contains(task)) {
      round.endings.add(task);
    }
  }

  /** Runs work as one round, on any thread. */
  public static void run(Runnable work) {
    EventLoopRound round = OF_THREAD.get();
    boolean outermost = !round.open;
    round.open = true;
    try {
      work.run();
    } finally {
      if (outermost) {
        round.end();
      }
    }
  }

  /** A state machine has held this thread for so long. After a few milliseconds, what has waited goes ahead. */
  public static void held(long millis) {
    EventLoopRound round = OF_THREAD.get();
    round.heldMillis += round.open ? millis : 0;
    if (round.heldMillis >= MAX_HOLD_MILLIS) {
      round.handOver();
    }
  }

  private boolean takes(SingleThreadEventLoop loop) {
    if (begin() && !toWake.contains(loop)) {
      toWake.add(loop);
    }
    return open;
  }

  /** Returns false if this thread has no round, and cannot have one, because it is no running event loop. */
  private boolean begin() {
    ContextInternal current = open ? null : ContextInternal.current();
    if (current != null && current.nettyEventLoop() instanceof SingleThreadEventLoop own && own.inEventLoop()
      && current.isEventLoopContext() && !own.isShuttingDown()) {
      current.runOnContext(last -> end());
      open = true;
    }
    return open;
  }

  private void end() {
    open = false;
    handOver();
  }

  private void handOver() {
    heldMillis = 0;
    while (!toWake.isEmpty()) {
      try {
        toWake.remove().execute(() -> { });
      } catch (RejectedExecutionException closed) {
        // an event loop runs the tasks that it has accepted before it ends
      }
    }
    // an ending may begin the next round
    for (int left = endings.size(); left > 0 && !endings.isEmpty(); left--) {
      endings.remove().run();
    }
  }
}
