package io.rafty.vertx.shared;

import io.vertx.core.Future;

/**
 * Shows and controls a periodic job in the whole cluster: see {@link RaftSharedData#job}. May be used from any thread,
 * and on a server that does not run the job.
 *
 * <p>The Futures fail as the reads and writes of a {@link RaftMap} do. Except for {@link #status()}, they fail with
 * {@link IllegalArgumentException} if neither the cluster nor this server knows a job with this name.
 */
public interface JobControl {

  /** Reads the status of the job. The read is linearizable. The status of an unknown job shows no run. */
  Future<JobStatus> status();

  /**
   * Requests one run as soon as possible, even if the job is paused. If a run is in progress, the requested run follows
   * it. Several requests before the run begins cause only one run. A job with a period begins a new period with it.
   *
   * @return completes when the request is stored, without waiting for the run
   */
  Future<Void> runNow();

  /**
   * Begins no more runs on any server until {@link #resume()}, and cancels a waiting request of {@link #runNow()}. A
   * run in progress is not interrupted. The pause lasts as long as the shared data.
   */
  Future<Void> pause();

  /**
   * Ends a pause. A job with a period runs when one period has passed since its last run. A job with a schedule runs at
   * its next instant, and does not make up the instants of the pause.
   */
  Future<Void> resume();
}
