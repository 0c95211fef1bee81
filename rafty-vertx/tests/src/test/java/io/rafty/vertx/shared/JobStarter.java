package io.rafty.vertx.shared;

import io.rafty.vertx.shared.internal.jobs.JobDefinition;

/** Lets a simulation start a periodic job on threads of its own. */
public final class JobStarter {

  private JobStarter() {
  }

  /** Starts a job as {@link RaftSharedData#every} does. */
  public static PeriodicJob start(RaftSharedData shared, JobDefinition job) {
    return shared.start(job);
  }
}
