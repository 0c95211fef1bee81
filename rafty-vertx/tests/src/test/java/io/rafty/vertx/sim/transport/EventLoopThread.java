package io.rafty.vertx.sim.transport;

import io.vertx.core.impl.VertxThread;
import io.vertx.core.internal.ContextInternal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A thread that Vert.x treats as an event loop, on which the simulated processes take turns. On any other thread, the
 * transport would hop to its context at each call, which it does not do in production.
 */
public final class EventLoopThread extends VertxThread {

  private static final VarHandle CONTEXT = currentContext();

  private Optional<Throwable> failure = Optional.empty();

  private EventLoopThread(Runnable work) {
    super(() -> runToTheEnd(work), "simulated event loop", false, 0, TimeUnit.SECONDS);
    setDaemon(true);
  }

  private static VarHandle currentContext() {
    try {
      return MethodHandles.privateLookupIn(VertxThread.class, MethodHandles.lookup())
        .findVarHandle(VertxThread.class, "context", ContextInternal.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Vert.x keeps the current context elsewhere", e);
    }
  }

  /** Runs the work on such a thread, waits for it, and rethrows its exception, if any. */
  public static void play(Runnable work) {
    if (Thread.currentThread() instanceof EventLoopThread) {
      work.run();
      return;
    }
    EventLoopThread thread = new EventLoopThread(work);
    thread.start();
    try {
      thread.join();
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
    thread.failure.ifPresent(thrown -> {
      if (thrown instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) thrown;
    });
  }

  private static void runToTheEnd(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Fails the simulation at its end, even if the code that gets this exception ignores it. */
  static <T extends Throwable> T fail(T why) {
    if (Thread.currentThread() instanceof EventLoopThread thread && thread.failure.isEmpty()) {
      thread.failure = Optional.of(why);
    }
    return why;
  }

  /** Makes a context the current context, or clears the current context if it is null. Returns the previous context. */
  static ContextInternal enter(ContextInternal context) {
    if (!(Thread.currentThread() instanceof EventLoopThread thread)) {
      return null;
    }
    if (thread.isInterrupted()) {
      throw new IllegalStateException("the simulation was interrupted");
    }
    return (ContextInternal) CONTEXT.getAndSet((VertxThread) thread, context);
  }
}
