package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Printable;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Query;
import io.vertx.core.Future;
import java.util.function.UnaryOperator;

/** Reads and changes the {@link JobRecord} of one job in the shared data. */
final class StoredJob {

  private final StateAccess access;
  private final String name;
  private final EntryCopy entry;

  StoredJob(StateAccess access, String name) {
    this.access = access;
    this.name = name;
    this.entry = new EntryCopy(access, JobRecordFormat.MAP, name);
  }

  EntryCopy entry() {
    return entry;
  }

  /** The latest record that this server knows. */
  JobRecord record() {
    return JobRecord.of(entry.value());
  }

  /** Changes the record. If another server has changed it first, the function is applied to the new record. */
  Future<Void> update(UnaryOperator<JobRecord> change) {
    JobRecord before = record();
    JobRecord after = change.apply(before);
    return after.equals(before) ? Future.succeededFuture() : entry.replace(JobRecordFormat.encode(after), 0)
      .compose(written -> written ? Future.succeededFuture() : update(change));
  }

  /**
   * Changes the record for an operator. A job that has neither a record nor a claim is rejected unless this server has
   * started it, because a pause with a misspelled name would otherwise seem to succeed.
   */
  Future<Void> control(boolean startedHere, UnaryOperator<JobRecord> change) {
    EntryCopy claim = new EntryCopy(access, StateAccess.JOB_KIND + name, PeriodTrigger.CLAIM_KEY);
    return Future.all(entry.refresh(), claim.refresh())
      .compose(read -> startedHere || entry.value().isPresent() || claim.value().isPresent() ? update(change)
        : Future.failedFuture(new IllegalArgumentException("there is no job '" + Printable.of(name) + "': check the"
          + " name, and that a server has called every(...) with it")));
  }

  Future<JobStatus> status() {
    return checkedRecord().map(JobRecord::status);
  }

  /**
   * Reads the lock first, and then the record. Tokens are revisions, so a run with a token above the revision of the
   * first read has begun in between. Any other run that did not hold the lock has ended without storing its outcome.
   */
  Future<JobRecord> checkedRecord() {
    return access.read(new Query.Holders(StateAccess.JOB_KIND + name)).compose(lock -> entry.refresh().map(read -> {
      JobRecord record = record();
      long holder = lock.changes().stream().mapToLong(Change::revision).findFirst().orElse(0);
      boolean begunSince = record.status().running().filter(run -> run.token() > lock.number()).isPresent();
      return begunSince ? record : record.lockedBy(holder);
    }));
  }
}
