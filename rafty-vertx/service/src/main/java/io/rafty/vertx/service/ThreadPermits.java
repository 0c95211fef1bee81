package io.rafty.vertx.service;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/** A semaphore whose callers do not block: they get their permits in order, through a callback. Thread-safe. */
final class ThreadPermits {

  private final Semaphore free;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  ThreadPermits(int permits) {
    this.free = new Semaphore(permits);
  }

  /** Runs the callback with a permit, either now or on the thread that releases a permit. */
  void acquire(Runnable granted) {
    waiting.add(granted);
    grant();
  }

  /** Returns true if the callback was still waiting. It then never runs. */
  boolean cancel(Runnable granted) {
    return waiting.remove(granted);
  }

  void release() {
    free.release();
    grant();
  }

  private void grant() {
    while (!waiting.isEmpty() && free.tryAcquire()) {
      Runnable next = waiting.poll();
      if (next == null) {
        free.release();
      } else {
        next.run();
      }
    }
  }
}
