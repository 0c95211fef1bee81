package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The stored form of a {@link JobRecord}. A later release may append fields, which this release ignores, and drops when
 * it writes the record.
 *
 * <p>The record is stored under the job's name in the map {@code job/}, and is changed only by compare-and-set. A run
 * holds the lock {@code job/NAME} under a lease of its own, and begins by writing itself into the record, so it cannot
 * overtake a pause. The record also counts the pauses that have ended, so a server that has missed a pause does not
 * make up its instants.
 */
public final class JobRecordFormat {

  /**
   * The map of all records, with the names of the jobs as its keys. It is not the map of any job's claim, because a
   * name is never empty.
   */
  public static final String MAP = StateAccess.JOB_KIND;

  private static final byte FORMAT = 1;
  private static final int PAUSED_OFFSET = 1;

  private JobRecordFormat() {
  }

  /** True if the stored record is that of a paused job. Does not decode the rest. */
  public static boolean isPaused(byte[] stored) {
    return stored.length > PAUSED_OFFSET && stored[PAUSED_OFFSET] != 0;
  }

  static Buffer encode(JobRecord record) {
    JobStatus status = record.status();
    Buffer out = Buffer.buffer().appendByte(FORMAT);
    writeFlag(out, status.paused());
    writeFlag(out, status.runRequested());
    write(out, status.running(), run -> writeRun(out, run));
    write(out, status.lastResult(), result -> {
      writeRun(out, result.run());
      Bytes.text(out, result.outcome().name());
      writeTime(out, result.endedAt());
      write(out, result.failureClass(), name -> Bytes.text(out, name));
    });
    writeTime(out, status.lastSuccess());
    out.appendLong(record.claimedAt()).appendLong(record.next()).appendLong(record.resumes())
      .appendInt(record.instants().size());
    record.instants().forEach(out::appendLong);
    return out;
  }

  private static void writeRun(Buffer out, Run run) {
    Bytes.text(out, run.server()).appendLong(run.token()).appendLong(run.startedAt().toEpochMilli());
    writeTime(out, run.scheduledAt());
  }

  private static void writeTime(Buffer out, Optional<Instant> time) {
    write(out, time, instant -> out.appendLong(instant.toEpochMilli()));
  }

  private static <T> void write(Buffer out, Optional<T> value, Consumer<T> writer) {
    writeFlag(out, value.isPresent());
    value.ifPresent(writer);
  }

  private static void writeFlag(Buffer out, boolean flag) {
    out.appendByte((byte) (flag ? 1 : 0));
  }

  static JobRecord decode(Buffer stored) {
    Bytes.In in = new Bytes.In(stored);
    byte format = in.octet();
    if (format != FORMAT) {
      throw new IllegalStateException("the stored status of the job has format " + format + ", but this server knows"
        + " only format " + FORMAT + ": upgrade this server");
    }
    JobStatus status = new JobStatus(readFlag(in), readFlag(in), read(in, () -> readRun(in)),
      read(in, () -> new Result(readRun(in), Outcome.valueOf(in.text()), readTime(in), read(in, in::text))),
      readTime(in));
    long claimedAt = in.number();
    long next = in.number();
    long resumes = in.number();
    List<Long> instants = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      instants.add(in.number());
    }
    return new JobRecord(status, claimedAt, next, resumes, List.copyOf(instants));
  }

  private static Run readRun(Bytes.In in) {
    return new Run(in.text(), in.number(), Instant.ofEpochMilli(in.number()), readTime(in));
  }

  private static Optional<Instant> readTime(Bytes.In in) {
    return read(in, () -> Instant.ofEpochMilli(in.number()));
  }

  private static <T> Optional<T> read(Bytes.In in, Supplier<T> reader) {
    return readFlag(in) ? Optional.of(reader.get()) : Optional.empty();
  }

  private static boolean readFlag(Bytes.In in) {
    return in.octet() != 0;
  }
}
