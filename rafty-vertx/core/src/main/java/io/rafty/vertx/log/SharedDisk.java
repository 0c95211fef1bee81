package io.rafty.vertx.log;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.rafty.vertx.internal.storage.FolderTypoDetector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A folder of the file system whose work is done by worker threads, which it may share with other folders. It runs one
 * task at a time, in order, and lets the others have their turn after each.
 */
final class SharedDisk extends FolderDisk {

  private record Piece<T>(Callable<T> work, Context caller, Promise<T> promise) {

    void run() {
      try {
        T result = work.call();
        finish(() -> promise.complete(result));
      } catch (Throwable e) {
        finish(() -> promise.fail(e));
      }
    }

    void drop(Throwable why) {
      finish(() -> promise.fail(why));
    }

    private void finish(Runnable completion) {
      if (caller == null) {
        completion.run();
      } else {
        caller.runOnContext(hop -> completion.run());
      }
    }
  }

  /** Vert.x warns of a task that takes longer. */
  private static final int LONGEST_WORK_MINUTES = 10;

  private final WorkerExecutor workers;
  private final WorkerExecutor aside;
  private final boolean ownsThreads;
  /** Gives the context on which a Future completes; null for the worker. */
  private final Supplier<@Nullable Context> caller;
  private final Queue<Piece<?>> waiting = new ConcurrentLinkedQueue<>();
  /** Tasks that wait or run. Raising this from 0 starts a thread; a task that leaves it above 0 starts the next. */
  private final AtomicInteger open = new AtomicInteger();

  SharedDisk(WorkerExecutor workers, String folder) {
    this(workers, folder, Vertx::currentContext);
  }

  private SharedDisk(WorkerExecutor workers, String folder, Supplier<@Nullable Context> caller) {
    super(FolderTypoDetector.of(OPTION, folder));
    this.workers = workers;
    this.aside = workers;
    this.ownsThreads = false;
    this.caller = caller;
  }

  /** A disk with a thread of its own until it is closed. One more thread does the removals of all such disks. */
  SharedDisk(Vertx vertx, String folder) {
    super(FolderTypoDetector.of(OPTION, folder));
    this.workers = vertx.createSharedWorkerExecutor("rafty-log-" + describe(), 1, LONGEST_WORK_MINUTES, MINUTES);
    this.aside = vertx.createSharedWorkerExecutor("rafty-removal", 1, LONGEST_WORK_MINUTES, MINUTES);
    this.ownsThreads = true;
    this.caller = vertx::getOrCreateContext;
  }

  /** A disk whose Futures do not wait for the caller's event loop, which may be that of another group. */
  static SharedDisk completingOnWorker(WorkerExecutor workers, String folder) {
    return new SharedDisk(workers, folder, () -> null);
  }

  private <T> Piece<T> piece(Callable<T> work) {
    return new Piece<>(work, caller.get(), Promise.promise());
  }

  @Override
  public <T> Future<T> submit(Callable<T> work) {
    Piece<T> piece = piece(work);
    waiting.add(piece);
    if (open.getAndIncrement() == 0) {
      next();
    }
    return piece.promise().future();
  }

  @Override
  public <T> Future<T> submitAside(Callable<T> work) {
    Piece<T> piece = piece(work);
    aside.executeBlocking(Executors.callable(piece::run), false).onFailure(piece.promise()::tryFail);
    return piece.promise().future();
  }

  @Override
  public Future<Void> close() {
    Future<Void> closed = super.close();
    return ownsThreads ? closed.transform(ignored -> aside.close()).transform(ignored -> workers.close()) : closed;
  }

  /** Stopped threads refuse by throwing. A listener would only cost the event loop a task for each piece. */
  private void next() {
    try {
      workers.executeBlocking(Executors.callable(this::runFirst), false);
    } catch (RuntimeException stopped) {
      waiting.remove().drop(stopped);
      proceed();
    }
  }

  private void runFirst() {
    try {
      waiting.remove().run();
    } finally {
      proceed();
    }
  }

  private void proceed() {
    if (open.decrementAndGet() > 0) {
      next();
    }
  }
}
