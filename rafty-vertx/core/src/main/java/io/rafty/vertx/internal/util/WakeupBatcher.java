package io.rafty.vertx.internal.util;

import io.netty.channel.SingleThreadEventLoop;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/**
 * Batches the wake-ups and writes of all groups on an event loop. A round consists of the tasks that are queued on the
 * event loop when the round begins. Waking another thread costs more than most tasks, and a thread that wakes early
 * finds only one task. A round therefore wakes each thread once, at its end. The round's messages then share one write
 * to each server, and its log entries share one append to the journal.
 *
 * <p>Only messages and writes wait for the end of a round, and a slow state machine delays them only briefly. The
 * application's calls and their responses never wait.
 */
public final class WakeupBatcher {

  private static final ThreadLocal<WakeupBatcher> OF_THREAD =
    ThreadLocal.withInitial(WakeupBatcher::new);
  /**
   * Once state machines have used this much of a round, its messages and writes are flushed early, so that a slow state
   * machine does not delay replication.
   */
  private static final int MAX_HOLD_MILLIS = 5;

  private final Queue<SingleThreadEventLoop> toWake = new ArrayDeque<>();
  private final Queue<Runnable> endTasks = new ArrayDeque<>();
  private boolean open;
  private long heldMillis;

  private WakeupBatcher() {
  }

  /**
   * Like {@link Context#runOnContext}, and in the same order, but a sleeping event loop is woken only at the end of the
   * caller's round.
   */
  public static void pass(Context target, Runnable task) {
    if (target instanceof ContextInternal to && to.nettyEventLoop() instanceof SingleThreadEventLoop loop
      && to.isEventLoopContext() && (loop.inEventLoop() || OF_THREAD.get().defersWakeUp(loop))) {
      loop.lazyExecute(() -> to.dispatch(task));
    } else {
      target.runOnContext(hop -> task.run());
    }
  }

  /**
   * Runs a task once at the end of the caller's round, even if it is submitted several times. Outside a round, the task
   * runs immediately.
   */
  public static void atEnd(Runnable task) {
    WakeupBatcher round = OF_THREAD.get();
    if (!round.begin()) {
      task.run();
    } else if (!round.endTasks.contains(task)) {
      round.endTasks.add(task);
    }
  }

  /** Runs work as one round, on any thread. */
  public static void run(Runnable work) {
    WakeupBatcher round = OF_THREAD.get();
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

  /**
   * Records that a state machine has occupied this thread for {@code millis}. After a few milliseconds in total, the
   * pending wake-ups and tasks are flushed before the round ends.
   */
  public static void held(long millis) {
    WakeupBatcher round = OF_THREAD.get();
    round.heldMillis += round.open ? millis : 0;
    if (round.heldMillis >= MAX_HOLD_MILLIS) {
      round.flush();
    }
  }

  private boolean defersWakeUp(SingleThreadEventLoop loop) {
    if (begin() && !toWake.contains(loop)) {
      toWake.add(loop);
    }
    return open;
  }

  /** Begins a round if none is open. Returns false if that fails because this thread is not a running event loop. */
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
    flush();
  }

  private void flush() {
    heldMillis = 0;
    while (!toWake.isEmpty()) {
      try {
        toWake.remove().execute(() -> { });
      } catch (RejectedExecutionException closed) {
        // nothing is lost, because an event loop runs the tasks that it has accepted before it ends
      }
    }
    // run only the tasks of this round, because one of them may begin the next round and add further tasks
    for (int left = endTasks.size(); left > 0 && !endTasks.isEmpty(); left--) {
      endTasks.remove().run();
    }
  }
}
