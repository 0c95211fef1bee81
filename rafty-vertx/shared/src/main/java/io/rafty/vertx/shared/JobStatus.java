package io.rafty.vertx.shared;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * A periodic job in the whole cluster at one moment: see {@link JobControl#status()}. Each time comes from the clock of
 * the server that has run the job.
 *
 * @param paused       true between {@link JobControl#pause()} and {@link JobControl#resume()}
 * @param runRequested true if a run that {@link JobControl#runNow()} has requested has not begun yet
 * @param running      the run in progress. The run of a server that has died is listed until its lease expires
 * @param lastResult   the result of the last run that has ended
 * @param lastSuccess  when the last successful run has ended
 */
public record JobStatus(boolean paused, boolean runRequested, Optional<Run> running, Optional<Result> lastResult,
                        Optional<Instant> lastSuccess) {

  /** How a run has ended. */
  public enum Outcome {
    /** The Future of the job has succeeded, and the run was not told to stop. */
    SUCCEEDED,
    /** The job has thrown an exception, or its Future has failed. */
    FAILED,
    /** The run has reached its time limit. */
    TIMED_OUT,
    /**
     * The work may be incomplete. Either the run has returned after an interrupt or after {@link JobRun#isHeld()} was
     * false, or its server has died, stopped or lost its lease before it could store the outcome.
     */
    UNKNOWN
  }

  /**
   * One run.
   *
   * @param server      the {@link SharedDataOptions#getHolderName()} of its server, which is the server's id by default
   * @param token       its fencing token
   * @param startedAt   when it has begun
   * @param scheduledAt as {@link JobRun#scheduledAt()}
   */
  public record Run(String server, long token, Instant startedAt, Optional<Instant> scheduledAt) {

    private JsonObject toJson() {
      JsonObject json = new JsonObject().put("server", server).put("token", token)
        .put("startedAt", startedAt.toString());
      scheduledAt.ifPresent(instant -> json.put("scheduledAt", instant.toString()));
      return json;
    }
  }

  /**
   * A run that has ended.
   *
   * @param endedAt      empty if the outcome is {@code UNKNOWN}
   * @param failureClass the name of the exception's class, if the outcome is {@code FAILED}. The message may contain
   *                     personal data, so it is only in the log of the run's server
   */
  public record Result(Run run, Outcome outcome, Optional<Instant> endedAt, Optional<String> failureClass) {

    private JsonObject toJson() {
      JsonObject json = new JsonObject().put("run", run.toJson()).put("outcome", outcome.name());
      endedAt.ifPresent(instant -> json.put("endedAt", instant.toString()));
      failureClass.ifPresent(name -> json.put("failureClass", name));
      return json;
    }
  }

  /** The status as JSON, with the names of the components. Empty values are left out, and times are in ISO 8601. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("paused", paused).put("runRequested", runRequested);
    running.ifPresent(run -> json.put("running", run.toJson()));
    lastResult.ifPresent(result -> json.put("lastResult", result.toJson()));
    lastSuccess.ifPresent(instant -> json.put("lastSuccess", instant.toString()));
    return json;
  }
}
