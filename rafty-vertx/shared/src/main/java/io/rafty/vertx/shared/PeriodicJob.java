package io.rafty.vertx.shared;

import io.vertx.core.Future;

/**
 * This server's part in a periodic job: see {@link RaftSharedData#every}. It is closed when the verticle that has
 * created it is undeployed. May be used from any thread. {@link RaftSharedData#job} shows and controls the job in the
 * whole cluster.
 */
public interface PeriodicJob {

  /** The number of runs that have begun on this server. */
  long runs();

  /** The number of those runs that have thrown an exception, whose Future has failed, or that have timed out. */
  long failures();

  /**
   * Begins no more runs on this server. For a run in progress, {@link JobRun#isHeld()} becomes false, and the run has
   * {@link SharedDataOptions#getLeaseMillis()} to end, during which its lease is renewed. After that, its thread is
   * interrupted, and the lease is left to expire. The lock is never released during a run.
   *
   * <p>If the node fails, or the application calls its {@code stop()}, the run is interrupted immediately.
   *
   * @return succeeds when the run has ended and its lock is released, or when that time is over
   */
  Future<Void> close();
}
