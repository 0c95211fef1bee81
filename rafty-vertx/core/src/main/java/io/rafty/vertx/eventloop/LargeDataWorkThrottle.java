package io.rafty.vertx.eventloop;

import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Spreads work on large data over the passes of an event loop, so that heartbeats are read and sent in between. In one
 * pass, an event loop reads all its sockets, and then runs its timers and tasks.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the scheduled tasks only hand work to a context, which reports failures
public final class LargeDataWorkThrottle {
  /** The bytes that one kind of work may decode or encode in a pass. A single larger item is never split. */
  public static final int BYTES_PER_PASS = 512 << 10;
  /** Smaller items cost little more than their requests, and never wait behind large items. */
  private static final int MIN_BULK_BYTES = 32 << 10;
  private static final ThreadLocal<LargeDataWorkThrottle> OF_THREAD =
    ThreadLocal.withInitial(LargeDataWorkThrottle::new);

  private record Item(ContextInternal context, int bytes, Runnable task) {
  }

  private final Queue<Item> waiting = new ArrayDeque<>();
  private long bytesInPass;

  private LargeDataWorkThrottle() {
  }

  /** Runs a task on a context in the next pass of its event loop, without the minimum delay of a Vert.x timer. */
  public static void afterNetwork(Context context, Runnable task) {
    ((ContextInternal) context).nettyEventLoop()
      .schedule(() -> context.runOnContext(hop -> task.run()), 0, TimeUnit.NANOSECONDS);
  }

  /** Runs work on so many bytes on the current context: now, or in a later pass if this pass has had enough. */
  public static void run(int bytes, Runnable task) {
    ContextInternal context = ContextInternal.current();
    if (bytes < MIN_BULK_BYTES || context == null || !context.nettyEventLoop().inEventLoop()) {
      task.run();
      return;
    }
    LargeDataWorkThrottle own = OF_THREAD.get();
    own.waiting.add(new Item(context, bytes, task));
    own.runWaiting();
  }

  private void runWaiting() {
    while (bytesInPass < BYTES_PER_PASS && !waiting.isEmpty()) {
      Item next = waiting.remove();
      if (bytesInPass == 0) {
        next.context.nettyEventLoop().schedule(this::beginPass, 0, TimeUnit.NANOSECONDS);
      }
      bytesInPass += next.bytes;
      next.context.dispatch(next.task);
    }
  }

  private void beginPass() {
    bytesInPass = 0;
    runWaiting();
  }
}
