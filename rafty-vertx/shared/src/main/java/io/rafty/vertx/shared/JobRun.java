package io.rafty.vertx.shared;

import java.time.Instant;
import java.util.Optional;

/** One run of a {@link Job}, which holds the job's lock. May be used from any thread. */
public interface JobRun {

  /**
   * The fencing token, which is larger than that of every earlier run. A run that was paused can overlap with the next
   * run, so let the resource reject old tokens, as {@link FencedLock} describes.
   */
  long token();

  /**
   * True while the run certainly holds the lock, and should continue. It becomes false when the lock is lost or may
   * have been lost, at the time limit, when the job is closed, and when the run has ended. A long run checks it between
   * its steps. A run that has seen false does not count as a success: its outcome is {@code UNKNOWN} unless it fails.
   */
  boolean isHeld();

  /**
   * The instant of the {@link JobSchedule} for which this run was claimed, however late the run is. Empty for a job
   * with a period, and for an additional run that {@link JobControl#runNow()} has requested.
   */
  default Optional<Instant> scheduledAt() {
    return Optional.empty();
  }
}
