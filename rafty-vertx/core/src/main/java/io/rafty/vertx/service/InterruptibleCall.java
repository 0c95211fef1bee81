package io.rafty.vertx.service;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A call on a worker thread. Its interruption never reaches the next task of that thread. */
final class InterruptibleCall<T> implements Callable<T> {

  private final Callable<T> work;
  private @Nullable Thread thread;
  private boolean interrupted;

  InterruptibleCall(Callable<T> work) {
    this.work = work;
  }

  @Override
  public T call() throws Exception {
    begin();
    try {
      return work.call();
    } finally {
      end();
    }
  }

  private synchronized void begin() throws InterruptedException {
    if (interrupted) {
      throw new InterruptedException("no worker thread was free in time");
    }
    thread = Thread.currentThread();
  }

  private synchronized void end() {
    thread = null;
    if (interrupted) {
      Thread.interrupted();
    }
  }

  /** May be called repeatedly, and from any thread. A call that has not begun is never made. */
  synchronized void interrupt() {
    interrupted = true;
    if (thread != null) {
      thread.interrupt();
    }
  }
}
