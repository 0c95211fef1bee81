package io.rafty.vertx.shared;

import io.vertx.core.Future;

/** The work of a periodic job: see {@link RaftSharedData#every}. */
@FunctionalInterface
public interface Job {

  /**
   * Does the work of one period. Called on a worker thread of its own, without a Vert.x context, so it may block for
   * any time, also in {@link Future#await()}. The thread is interrupted when the lock is lost, and at the job's time
   * limit.
   *
   * @return completes when the work is done, and the lock is held until then. A job that blocks until it is done
   *     returns {@link Future#succeededFuture()}
   * @throws Exception if the run has failed, which has the same effect as a failed Future
   */
  Future<?> run(JobRun run) throws Exception;
}
