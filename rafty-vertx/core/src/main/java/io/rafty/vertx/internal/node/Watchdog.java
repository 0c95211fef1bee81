package io.rafty.vertx.internal.node;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A timer thread that all nodes of a process share. It runs the checks that must work even while an event loop is
 * blocked. The thread ends when it has no more tasks.
 */
final class Watchdog {

  private static final ScheduledThreadPoolExecutor EXECUTOR = newExecutor();

  private Watchdog() {
  }

  private static ScheduledThreadPoolExecutor newExecutor() {
    ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1,
      Thread.ofPlatform().name("rafty-watchdog").daemon().factory());
    executor.setRemoveOnCancelPolicy(true);
    executor.setKeepAliveTime(2, TimeUnit.SECONDS);
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  static Env.Timer add(Runnable task) {
    ScheduledFuture<?> scheduled =
      EXECUTOR.scheduleWithFixedDelay(() -> ExceptionSafeCalls.run(task), 1, 1, TimeUnit.SECONDS);
    return () -> scheduled.cancel(false);
  }
}
