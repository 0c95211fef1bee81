package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.JobStatus.Run;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs a job at the instants of its schedule. Each server follows its own clock, and claims an instant unless the job's
 * record lists it. The next instant in the record only tells whether an instant was missed while a server was down,
 * or its schedule was failing. It never delays a run, so a server with a wrong clock cannot stop the job.
 */
final class CalendarTrigger implements JobTrigger {

  /** The wall clock may jump, and timers do not follow it, so the clock is read at least this often. */
  private static final long MAX_WAIT_MILLIS = 10_000;

  private final Env env;
  private final StoredJob stored;
  private final JobCalendar calendar;
  /** The earliest instant that this server may still have to run. */
  private long pending;
  /** False at the start and after a failure of the schedule, when {@link #pending} may have skipped an instant. */
  private boolean followsSchedule;
  private boolean hasSeenRecord;
  private long seenResumes;
  /**
   * True once the record has had this server's next instant. A server corrects the stored instant only until then, so
   * that servers with different schedules or clocks do not fight over it.
   */
  private boolean hasAgreedOnNext;

  CalendarTrigger(Env env, StoredJob stored, JobCalendar calendar) {
    this.env = env;
    this.stored = stored;
    this.calendar = calendar;
    this.pending = calendar.next(JobCalendar.seconds(env.wallClock()));
  }

  @Override
  public long waitMillis() {
    JobRecord record = stored.record();
    long wallClock = env.wallClock();
    long now = JobCalendar.seconds(wallClock);
    return dueInstant(record, now).isPresent() || record.status().runRequested() || lacksNext(record, now) ? 0
      : Math.min(JobCalendar.millisUntil(pending, wallClock), MAX_WAIT_MILLIS);
  }

  @Override
  public Future<Void> claim(long token, Function<Optional<Instant>, Run> newRun) {
    return stored.update(record -> {
      long now = JobCalendar.seconds(env.wallClock());
      Optional<Instant> due = dueInstant(record, now);
      if (due.isPresent() || record.status().runRequested()) {
        return record.begun(newRun.apply(due), 0).expecting(expected(record, now));
      }
      return lacksNext(record, now) ? record.expecting(expected(record, now)) : record;
    });
  }

  /** Moves {@link #pending} past the instants that need no run, and returns it if it is due. */
  private Optional<Instant> dueInstant(JobRecord record, long now) {
    long upcoming = calendar.next(now);
    if (!followsSchedule && record.next() != JobRecord.NO_INSTANT
      && (record.next() <= now || upcoming == JobCalendar.UNKNOWN) && !calendar.excludes(record.next())) {
      pending = Math.min(pending, record.next());
    }
    // This server may have been cut off during a whole pause, so it compares the number of pauses that have ended.
    boolean resumed = hasSeenRecord && record.resumes() != seenResumes;
    // The upcoming instant is earlier than the pending instant if the clock has been set back.
    pending = record.status().paused() || resumed ? upcoming : Math.min(pending, upcoming);
    followsSchedule = upcoming != JobCalendar.UNKNOWN;
    hasSeenRecord = true;
    seenResumes = record.resumes();
    hasAgreedOnNext |= record.next() == upcoming;
    if (pending <= now) {
      long latest = calendar.latest(pending, now);
      pending = record.instants().contains(latest) ? upcoming : latest;
    }
    return pending <= now ? Optional.of(Instant.ofEpochSecond(pending)) : Optional.empty();
  }

  private boolean lacksNext(JobRecord record, long now) {
    return !record.status().paused() && record.next() != expected(record, now)
      && (record.next() == JobRecord.NO_INSTANT || !hasAgreedOnNext);
  }

  /** The next instant for the record. While the schedule fails, the record keeps its last valid instant. */
  private long expected(JobRecord record, long now) {
    long upcoming = calendar.next(now);
    return upcoming == JobCalendar.UNKNOWN ? record.next() : upcoming;
  }
}
