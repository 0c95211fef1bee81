package io.rafty.vertx.log;

import io.rafty.vertx.input.internal.WrittenPath;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A folder of the file system, with one worker thread for all its work except removals. */
final class WorkerDisk extends FolderDisk {

  private static final int LONGEST_WORK_MINUTES = 10;

  private final WorkerExecutor worker;
  /** One thread for the removals of all folders, so that they delay nothing else. */
  private final WorkerExecutor aside;

  WorkerDisk(Vertx vertx, String folder) {
    super(WrittenPath.of(OPTION, folder));
    this.worker = vertx.createSharedWorkerExecutor("rafty-log-" + describe(), 1, LONGEST_WORK_MINUTES,
      TimeUnit.MINUTES);
    this.aside = vertx.createSharedWorkerExecutor("rafty-removal", 1, LONGEST_WORK_MINUTES, TimeUnit.MINUTES);
  }

  /** Not ordered by Vert.x, which only orders the work of one context: the single thread keeps the order. */
  @Override
  public <T> Future<T> submit(Callable<T> work) {
    return worker.executeBlocking(work, false);
  }

  @Override
  public <T> Future<T> submitAside(Callable<T> work) {
    return aside.executeBlocking(work, false);
  }

  @Override
  public Future<Void> close() {
    return super.close().transform(ignored -> aside.close()).transform(ignored -> worker.close());
  }
}
