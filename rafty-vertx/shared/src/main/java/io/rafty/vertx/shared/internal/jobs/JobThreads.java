package io.rafty.vertx.shared.internal.jobs;

/** Starts the threads on which jobs run. A simulator runs them in virtual time instead. */
@FunctionalInterface
public interface JobThreads {

  /** Starts work on another thread, and returns what interrupts that thread. */
  Runnable start(String name, Runnable work);

  /**
   * A new thread for each run, with the class loader of the current thread. In the worker pool of Vert.x, a run could
   * wait for a thread while it holds the lock, long runs would starve the application, and each would be reported as a
   * blocked thread. The threads are daemons, because a run that has lost its lock must not keep its process alive.
   */
  static JobThreads ofCaller() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return (name, work) -> {
      Thread thread = Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).unstarted(work);
      thread.setContextClassLoader(loader);
      thread.start();
      return thread::interrupt;
    };
  }
}
