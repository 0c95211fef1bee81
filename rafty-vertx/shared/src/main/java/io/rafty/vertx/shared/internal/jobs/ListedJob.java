package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Query;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * One job as operators see it. Its next run follows from what is stored, so a server need not run the job to list it.
 *
 * @param claim   the claim of the current period, if there is one
 * @param started empty unless this server has started the job
 */
record ListedJob(String machine, String name, JobRecord record, Optional<Buffer> claim,
                 Optional<MonitoredJob> started) {

  private enum State { RUNNING, DUE, PAUSED, WAITING }

  /** Completes a record that a linearizable read has just returned, so that this server's copy is recent enough. */
  static Future<ListedJob> read(StateAccess access, String machine, String name, JobRecord listed,
                                Optional<MonitoredJob> started) {
    Future<JobRecord> checked = listed.status().running().isEmpty() ? Future.succeededFuture(listed)
      : new StoredJob(access, name).checkedRecord();
    return checked.compose(record -> access.local(new Query.Get(StateAccess.JOB_KIND + name, PeriodTrigger.CLAIM_KEY))
      .map(claim -> new ListedJob(machine, name, record, claim.value(), started)));
  }

  JsonObject toJson(long wallClock) {
    JsonObject json = JsonObject.of("machine", machine, "name", name, "state", state(wallClock).name())
      .mergeIn(record.status().toJson());
    nextRun().ifPresent(instant -> json.put("nextRun", instant.toString()));
    return json.put("scheduleFailing", started.filter(MonitoredJob::isScheduleFailing).isPresent())
      .put("startedHere", started.isPresent());
  }

  private State state(long wallClock) {
    JobStatus status = record.status();
    if (status.running().isPresent()) {
      return State.RUNNING;
    }
    if (!record.allowsRun()) {
      return State.PAUSED;
    }
    boolean isDue = !hasSchedule() ? claim.isEmpty()
      : nextRun().filter(next -> !next.isAfter(Instant.ofEpochMilli(wallClock))).isPresent();
    return isDue || status.runRequested() ? State.DUE : State.WAITING;
  }

  /** Empty while the job is paused, if its period has already passed, and if its schedule has no known instant. */
  private Optional<Instant> nextRun() {
    if (record.status().paused()) {
      return Optional.empty();
    }
    return hasSchedule() ? record.nextInstant() : claim.flatMap(value -> PeriodTrigger.endOfPeriod(value, record));
  }

  /** The code decides if this server has it, because the stored data may be from before a change of the job. */
  private boolean hasSchedule() {
    return started.map(MonitoredJob::hasSchedule)
      .orElse(claim.isEmpty() && (record.next() != JobRecord.NO_INSTANT || record.claimedAt() == 0));
  }
}
