package io.rafty.vertx.http.events;

import io.rafty.vertx.eventloop.LargeDataWorkThrottle;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Spreads the writes of event streams over the passes of an event loop, so that one event for thousands of readers
 * delays no request. The queue is separate from that of {@link LargeDataWorkThrottle}, or large commands would wait
 * behind all readers.
 */
final class WriteTurns {

  /** About a millisecond of system calls. */
  private static final int WRITES_PER_PASS = 64;
  private static final ThreadLocal<WriteTurns> OF_THREAD = ThreadLocal.withInitial(WriteTurns::new);

  private record Turn(Context context, Runnable write) {
  }

  private final Queue<Turn> waiting = new ArrayDeque<>();
  private int writesInPass;

  private WriteTurns() {
  }

  /** Runs a write in a later task of the current context. */
  static void take(Context context, Runnable write) {
    if (!Context.isOnEventLoopThread()) {
      context.runOnContext(turn -> write.run());
      return;
    }
    WriteTurns own = OF_THREAD.get();
    own.waiting.add(new Turn(context, write));
    own.runWaiting();
  }

  private void runWaiting() {
    while (writesInPass < WRITES_PER_PASS && !waiting.isEmpty()) {
      Turn next = waiting.remove();
      if (writesInPass++ == 0) {
        LargeDataWorkThrottle.afterNetwork(next.context, this::beginPass);
      }
      next.context.runOnContext(turn -> next.write.run());
    }
  }

  private void beginPass() {
    writesInPass = 0;
    runWaiting();
  }
}
