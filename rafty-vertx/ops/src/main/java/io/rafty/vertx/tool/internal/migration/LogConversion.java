package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes a log of af37554 again in today's format. Every entry keeps its index and term, since etags and tokens come
 * from these. The new log begins after the snapshot, because the sessions that decided earlier commands are gone.
 */
final class LogConversion {

  private static final int BATCH_BYTES = 4 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 200;
  private static final int MIN_SEGMENT_BYTES = 64 << 10;

  private final Disk from;
  private final OldHardState state;
  private final Optional<SnapshotMeta> snapshot;
  private final OldSessions sessions;
  private final long covered;
  private final List<LogEntry> batch = new ArrayList<>();
  private long batchBytes;
  private long termAtCovered;

  private LogConversion(Disk from, OldHardState state, Optional<SnapshotConversion> snapshot) {
    this.from = from;
    this.state = state;
    this.snapshot = snapshot.map(SnapshotConversion::meta);
    this.sessions = snapshot.map(SnapshotConversion::sessions).orElseGet(OldSessions::new);
    this.covered = this.snapshot.map(SnapshotMeta::lastIncludedIndex).orElse(0L);
    this.termAtCovered = state.baseIndex() == covered ? state.baseTerm() : -1;
  }

  /** Converts the log of a folder into another folder, makes it durable, and reads it back. */
  static void run(Path folder, OldHardState state, Optional<SnapshotConversion> snapshot, Path into,
                  MigrationProgress progress)
    throws IOException {
    Disk from = FolderDisk.readOnly(folder, progress::read);
    Disk written = FolderDisk.readOnly(into, progress::read);
    try {
      long bytes = 0;
      for (String name : from.list()) {
        bytes += OldSegment.isName(name) ? Files.size(folder.resolve(name)) : 0;
      }
      progress.begin("Converting the log", 3 * bytes);
      int segmentBytes = (int) Math.max(MIN_SEGMENT_BYTES, Math.min(bytes, RaftOptions.DEFAULT_SEGMENT_BYTES));
      Log log = FileLog.create(FolderDisk.of(into), segmentBytes);
      check(written, new LogConversion(from, state, snapshot).write(log));
    } finally {
      written.close();
      from.close();
    }
  }

  /** Returns the last index. */
  private long write(Log log) throws IOException {
    OldLog.End end = examine();
    HardState hard = state.convert(Math.max(end.configurationIndex(),
      snapshot.map(SnapshotMeta::configurationIndex).orElse(0L)), end.term());
    try {
      log.open().await();
      log.append(hard, List.of()).await();
      snapshot.ifPresent(meta -> log.compact(covered, meta.lastIncludedTerm()).await());
      OldLog.read(from, state, entry -> {
        if (entry.index() > covered && entry.index() <= end.index()) {
          add(convert(entry), log, hard);
        }
      });
      log.append(hard, batch).await();
      return end.index();
    } finally {
      log.close();
    }
  }

  /**
   * Finds the end of the log. If the log does not contain the snapshot's last entry, the snapshot replaces the log
   * (Raft paper, figure 13, rules 6 and 7).
   */
  private OldLog.End examine() throws IOException {
    if (state.baseIndex() > covered) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the log in " + from.describe() + " begins after"
        + " entry " + state.baseIndex() + ", but " + (covered == 0 ? "there is no snapshot of af37554"
        : "the newest snapshot ends with entry " + covered) + ": name the folder of its snapshots with --snapshots");
    }
    OldLog.End end = OldLog.read(from, state, entry -> {
      termAtCovered = entry.index() == covered ? entry.term() : termAtCovered;
    });
    return snapshot.filter(meta -> covered > end.index() || termAtCovered != meta.lastIncludedTerm())
      .map(meta -> new OldLog.End(covered, meta.lastIncludedTerm(), 0)).orElse(end);
  }

  private LogEntry convert(LogEntry entry) {
    Buffer data = switch (entry.type()) {
      case COMMAND -> sessions.convert(entry.index(), entry.data());
      case CONFIGURATION -> OldMembers.convert(entry.data()).toBuffer();
      case NO_OP -> entry.data();
    };
    return new LogEntry(entry.index(), entry.term(), entry.type(), data);
  }

  private void add(LogEntry entry, Log log, HardState hard) {
    batch.add(entry);
    batchBytes += entry.data().length() + ENTRY_OVERHEAD_BYTES;
    if (batchBytes >= BATCH_BYTES) {
      log.append(hard, batch).await();
      batch.clear();
      batchBytes = 0;
    }
  }

  /**
   * Reads the new log back, and verifies it. The snapshot was verified separately, so one finding about a missing
   * snapshot is expected.
   */
  private static void check(Disk written, long lastIndex) throws IOException {
    FolderReport report = Verifier.verify(written, Optional.empty(), "");
    long findings = report.findings().stream().filter(each -> each.severity() != Finding.Severity.NOTE).count();
    if (report.lastIndex() != lastIndex || findings > (report.baseIndex() > 0 ? 1 : 0)) {
      throw new IOException("the new log in " + written.describe() + " ends with entry " + report.lastIndex()
        + " when it is read back, and should end with " + lastIndex + "; findings: " + report.findings());
    }
  }
}
