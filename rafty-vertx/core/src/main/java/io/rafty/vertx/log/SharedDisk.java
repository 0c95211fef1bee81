package io.rafty.vertx.log;

import io.rafty.vertx.input.internal.WrittenPath;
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

/**
 * A folder of the file system whose work is done by threads that it shares with other folders. It runs one task at a
 * time, in order, and lets the others have their turn after each.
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

  private final WorkerExecutor workers;
  private final boolean returnsToCaller;
  private final Queue<Piece<?>> waiting = new ConcurrentLinkedQueue<>();
  /** Tasks that wait or run. Raising this from 0 starts a thread; a task that leaves it above 0 starts the next. */
  private final AtomicInteger open = new AtomicInteger();

  SharedDisk(WorkerExecutor workers, String folder) {
    this(workers, folder, true);
  }

  private SharedDisk(WorkerExecutor workers, String folder, boolean returnsToCaller) {
    super(WrittenPath.of(OPTION, folder));
    this.workers = workers;
    this.returnsToCaller = returnsToCaller;
  }

  /** A disk whose Futures do not wait for the caller's event loop, which may be that of another group. */
  static SharedDisk completingOnWorker(WorkerExecutor workers, String folder) {
    return new SharedDisk(workers, folder, false);
  }

  private <T> Piece<T> piece(Callable<T> work) {
    return new Piece<>(work, returnsToCaller ? Vertx.currentContext() : null, Promise.promise());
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
    workers.executeBlocking(Executors.callable(piece::run), false).onFailure(piece.promise()::tryFail);
    return piece.promise().future();
  }

  private void next() {
    Future<?> handedOver;
    try {
      handedOver = workers.executeBlocking(() -> {
        waiting.remove().run();
        proceed();
        return true;
      }, false);
    } catch (RuntimeException closed) {
      handedOver = Future.failedFuture(closed);
    }
    handedOver.onFailure(closed -> {
      waiting.remove().drop(closed);
      proceed();
    });
  }

  private void proceed() {
    if (open.decrementAndGet() > 0) {
      next();
    }
  }
}
