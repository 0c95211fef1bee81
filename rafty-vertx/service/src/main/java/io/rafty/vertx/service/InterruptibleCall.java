package io.rafty.vertx.service;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A call on a pooled thread that can be interrupted. The interrupt never affects the next task of that thread. */
final class InterruptibleCall<T> implements Callable<T> {

  private enum State { WAITING, RUNNING, INTERRUPTING, ENDED }

  private final Callable<T> work;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  /**
   * These two fields need not be volatile: each is written before a change of {@link #state}, and read after that
   * change.
   */
  private @Nullable Thread thread;
  private boolean interrupted;

  InterruptibleCall(Callable<T> work) {
    this.work = work;
  }

  @Override
  public T call() throws Exception {
    thread = Thread.currentThread();
    if (!state.compareAndSet(State.WAITING, State.RUNNING)) {
      throw new InterruptedException("the call was given up before it began");
    }
    try {
      return work.call();
    } finally {
      while (!state.compareAndSet(State.RUNNING, State.ENDED)) {
        Thread.onSpinWait();
      }
      if (interrupted) {
        Thread.interrupted();
      }
    }
  }

  /**
   * Interrupts the call if it is running, or prevents it if it has not begun. May be called repeatedly, from any
   * thread.
   */
  void interrupt() {
    if (!state.compareAndSet(State.WAITING, State.ENDED) && state.compareAndSet(State.RUNNING, State.INTERRUPTING)) {
      try {
        interrupted = true;
        Objects.requireNonNull(thread).interrupt();
      } finally {
        state.set(State.RUNNING);
      }
    }
  }
}
