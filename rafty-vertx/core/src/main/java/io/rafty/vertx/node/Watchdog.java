package io.rafty.vertx.node;

import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One thread for all nodes of a process, which notices what a blocked event loop cannot. It ends with its tasks. */
final class Watchdog {

  private static final Set<Runnable> TASKS = ConcurrentHashMap.newKeySet();
  private static @Nullable ScheduledExecutorService executor;

  private Watchdog() {
  }

  @SuppressWarnings("FutureReturnValueIgnored") // it ends with the executor
  static synchronized Env.Timer add(Runnable task) {
    TASKS.add(task);
    if (executor == null) {
      executor = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "rafty-watchdog");
        thread.setDaemon(true);
        return thread;
      });
      executor.scheduleWithFixedDelay(() -> TASKS.forEach(ExceptionSafeCalls::run), 1, 1, TimeUnit.SECONDS);
    }
    return () -> remove(task);
  }

  private static synchronized void remove(Runnable task) {
    TASKS.remove(task);
    if (TASKS.isEmpty() && executor != null) {
      executor.shutdown();
      executor = null;
    }
  }
}
