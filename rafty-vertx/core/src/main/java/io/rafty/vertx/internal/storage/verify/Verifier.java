package io.rafty.vertx.internal.storage.verify;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.FileReport;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.internal.storage.SnapshotLogCheck.Mismatch;
import io.rafty.vertx.internal.storage.journal.Backlog;
import io.rafty.vertx.internal.storage.journal.JournalFolder;
import io.rafty.vertx.internal.storage.segments.Damage;
import io.rafty.vertx.internal.storage.segments.DamagedLog;
import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.Recovery;
import io.rafty.vertx.internal.storage.segments.Scan;
import io.rafty.vertx.internal.storage.segments.Segment;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.internal.storage.segments.StateRecord;
import io.rafty.vertx.internal.storage.snapshots.SnapshotFile;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads a whole data folder as a server would when it starts, reports what it found, and changes nothing. The same code
 * decides here and in a server whether a log is sound.
 *
 * <p>Memory use does not depend on the size of the files: it is a part of one file, and the positions where terms
 * begin.
 */
public final class Verifier {

  /** How a folder is read. */
  public enum Mode {
    /** As its server would at the start. */
    STOPPED,
    /** Without the journal, which changes too fast while the log is in use. */
    RUNNING,
    /** Accepts the snapshot of the replaced cluster, which an interrupted recovery leaves. */
    RECOVERY,
    /** The same, and as after {@link DamagedWrite#drop}. */
    WITHOUT_DAMAGED_WRITE
  }

  private final Disk disk;
  private final Optional<Disk> snapshots;
  private final Optional<Disk> journal;
  private final Mode mode;
  private final String prefix;
  private final List<FileReport> files = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private HardState hard = HardState.EMPTY;
  private StateRecord.Base base = StateRecord.Base.NONE;
  private Configuration configuration = Configuration.NONE;
  private long configurationIndex;
  private long lastIndex;
  private long lastTerm;
  private List<TermRun> runs = List.of();
  private Optional<SnapshotMeta> newest = Optional.empty();
  private boolean newestDamaged;
  private boolean endKnown = true;

  private Verifier(Disk disk, Optional<Disk> snapshots, String prefix, Optional<Disk> journal, Mode mode) {
    this.disk = disk;
    this.snapshots = snapshots;
    this.journal = journal;
    this.mode = mode;
    this.prefix = prefix;
  }

  /** The cluster of a log, from its hard state alone; an empty text if it has none. Blocks, and changes nothing. */
  public static String clusterId(Disk log) throws IOException {
    return HardStateFile.find(log).hardState().clusterId();
  }

  /**
   * Verifies the folders of one server.
   *
   * @param log       the folder of the log
   * @param snapshots the folder of the snapshots, if there is one
   * @param prefix    precedes the names of snapshot files in the report, to show where they are
   * @throws io.rafty.vertx.UnknownFormatException if a later version of this library wrote the files
   */
  public static FolderReport verify(Disk log, Optional<Disk> snapshots, String prefix) throws IOException {
    return verify(log, snapshots, prefix, Optional.empty(), Mode.STOPPED);
  }

  /**
   * As {@link #verify(Disk, Optional, String)}, for folders that may be those of a group.
   *
   * @param journal the folder of the server's {@link Journal}, if there is one
   */
  public static FolderReport verify(Disk log, Optional<Disk> snapshots, String prefix, Optional<Disk> journal,
                                    Mode mode) throws IOException {
    Verifier verifier = new Verifier(log, snapshots, prefix, journal, mode);
    verifier.log();
    if (snapshots.isPresent()) {
      verifier.snapshots(snapshots.get());
    }
    verifier.together();
    return new FolderReport(verifier.hard, verifier.base.index(), verifier.lastIndex, verifier.lastTerm,
      verifier.configuration, verifier.configurationIndex, verifier.newest, verifier.files, verifier.findings);
  }

  private void log() throws IOException {
    StateRecord state = StateRecord.FIRST;
    try {
      for (String name : disk.list().stream().filter(HardStateFile.NAMES::contains).toList()) {
        files.add(FileReport.plain(name, "term and vote", size(disk, name)));
      }
      state = HardStateFile.find(disk);
      hard = state.hardState();
      base = state.base();
      sound(Recovery.examine(disk, state, mode == Mode.WITHOUT_DAMAGED_WRITE));
      if (state.ticket() != StateRecord.NO_TICKET) {
        backlog(state.ticket());
      }
      terms();
    } catch (CorruptLogException e) {
      damaged(state, e);
    }
  }

  private static long size(Disk folder, String name) throws IOException {
    try (Disk.DiskFile file = folder.open(name)) {
      return file.size();
    }
  }

  /** Reports a log that is sound, or has only a torn tail. */
  private void sound(Scan scan) throws IOException {
    runs = scan.termRuns();
    lastIndex = scan.whole().index();
    lastTerm = termAt(lastIndex);
    for (String name : scan.below()) {
      files.add(FileReport.plain(name, "log, covered by the snapshot", size(disk, name)));
      findings.add(new Finding(Severity.NOTE, name, 0, "all its entries are covered by the snapshot, so it was due to"
        + " be reused or removed", Damage.NOTHING, "nothing: the next start removes it"));
    }
    for (Segment segment : scan.segments()) {
      long first = Math.max(segment.first(), base.index() + 1);
      files.add(new FileReport(segment.name(), "log", size(disk, segment.name()), segment.last() - first + 1, first,
        segment.last(), termAt(first), termAt(segment.last())));
    }
    for (String name : scan.beyond()) {
      files.add(FileReport.plain(name, "log, never finished", size(disk, name)));
    }
    if (!scan.clean()) {
      torn(scan);
    }
    configurations(scan.configurations());
  }

  private void configurations(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.type() == EntryType.CONFIGURATION && entry.index() <= lastIndex) {
        configuration = Configuration.fromBuffer(entry.data());
        configurationIndex = entry.index();
      }
    }
  }

  /** Reports the entries that are only in the journal, as a part of the log. */
  private void backlog(long ticket) throws IOException {
    String later = "any entries after " + lastIndex;
    if (mode == Mode.RUNNING) {
      endKnown = false;
      findings.add(new Finding(Severity.NOTE, Journal.FOLDER, 0, later + " are in the journal of the running server,"
        + " and were not checked", Damage.NOTHING, "nothing, but do not copy this folder while the group runs"));
      return;
    }
    try {
      Optional<Backlog> found = journal.isEmpty() ? Optional.empty()
        : new JournalFolder(journal.get(), mode == Mode.WITHOUT_DAMAGED_WRITE).find(ticket);
      if (found.isEmpty()) {
        findings.add(new Finding(Severity.DAMAGE, HardStateFile.NAME, 0, Damage.NO_JOURNAL, later,
          Damage.BRING_JOURNAL));
        return;
      }
      List<LogEntry> entries = found.get().after(lastIndex, disk);
      findings.add(new Finding(Severity.REPAIRABLE, Journal.FOLDER, 0, "the log needs the journal of the server, which"
        + " has " + entries.size() + " more of its entries", Damage.NOTHING, Damage.NEXT_START));
      runs = Backlog.termRuns(runs, entries);
      lastIndex += entries.size();
      lastTerm = termAt(lastIndex);
      configurations(entries);
    } catch (CorruptLogException e) {
      findings.add(new Finding(Severity.DAMAGE, Journal.FOLDER + "/" + e.file(), e.offset(), e.what(), later,
        Damage.REPLACE + Damage.drop(e.file())));
    }
  }

  private void torn(Scan scan) {
    Scan.Whole whole = scan.whole();
    String file = whole.segments() > 0 ? scan.segments().get(whole.segments() - 1).name()
      : scan.segments().isEmpty() ? scan.beyond().get(0) : scan.segments().get(0).name();
    findings.add(new Finding(Severity.REPAIRABLE, file, whole.end(), "a torn tail: the last write, from entry "
      + (whole.index() + 1) + " on, was cut short by a crash", Damage.NOTHING, Damage.NEXT_START));
  }

  /** Checks that terms never decrease, and that the hard state knows all of them (Raft paper, section 5.1). */
  private void terms() {
    long term = base.term();
    for (TermRun run : runs) {
      if (run.term() < term) {
        findings.add(new Finding(Severity.DAMAGE, SegmentHeader.name(run.firstIndex()), 0, "entry " + run.firstIndex()
          + " has term " + run.term() + ", the one before it has " + term + ": terms must never decrease",
          "the order of the log", Damage.REPLACE));
      }
      term = run.term();
    }
    if (lastTerm > hard.term()) {
      findings.add(new Finding(Severity.DAMAGE, HardStateFile.NAME, 0, "it records term " + hard.term()
        + ", but entry " + lastIndex + " has term " + lastTerm, "the vote in terms up to " + lastTerm,
        Damage.REPLACE));
    }
  }

  private long termAt(long index) {
    return TermRun.termAt(index, runs, base.term());
  }

  private void damaged(StateRecord state, CorruptLogException refusal) throws IOException {
    DamagedLog left = DamagedLog.of(disk, state);
    files.addAll(left.files());
    findings.addAll(left.findings());
    lastIndex = left.lastIndex();
    lastTerm = left.lastTerm();
    configurations(Scan.of(disk, state).configurations());
    if (findings.stream().noneMatch(finding -> finding.severity() == Severity.DAMAGE)) {
      findings.add(new Finding(Severity.DAMAGE, refusal.file(), refusal.offset(), refusal.what(),
        refusal.file().equals(HardStateFile.NAME) ? "term and vote"
          : "the last writes on this server; other servers may have them",
        Damage.REPLACE + Damage.drop(refusal.file())));
    }
  }

  private void snapshots(Disk folder) throws IOException {
    List<String> names = folder.list();
    Optional<String> last = names.stream().filter(SnapshotFile::isName).max(Comparator.naturalOrder());
    for (String name : names) {
      if (SnapshotFile.isTemporaryName(name)) {
        files.add(FileReport.plain(prefix + name, "snapshot, never finished", size(folder, name)));
        findings.add(new Finding(Severity.NOTE, prefix + name, 0, "a snapshot that is being written, or was never"
          + " finished", Damage.NOTHING, "nothing: a start removes what was never finished"));
      } else if (SnapshotFile.isName(name)) {
        snapshot(folder, name, name.equals(last.orElse("")));
      }
    }
  }

  private void snapshot(Disk folder, String name, boolean counts) throws IOException {
    long bytes = size(folder, name);
    try {
      SnapshotMeta meta = SnapshotScan.of(folder, name, block -> { }).meta();
      SnapshotFile.of(meta).named(folder, name);
      long index = meta.lastIncludedIndex();
      long term = meta.lastIncludedTerm();
      files.add(new FileReport(prefix + name, "snapshot", bytes, 0, index, index, term, term));
      if (counts) {
        newest = Optional.of(meta);
      }
    } catch (CorruptLogException e) {
      newestDamaged |= counts;
      files.add(FileReport.plain(prefix + name, "snapshot", bytes));
      findings.add(counts
        ? new Finding(Severity.DAMAGE, prefix + name, e.offset(), e.what(), "the state that the log begins with",
          Damage.REPLACE)
        : new Finding(Severity.NOTE, prefix + name, e.offset(), e.what(), "nothing: there is a newer snapshot",
          "nothing: the next start removes it"));
    }
  }

  /** Checks that the log continues the newest snapshot, or overlaps with it. */
  private void together() {
    long covered = newest.map(SnapshotMeta::lastIncludedIndex).orElse(0L);
    SnapshotLogCheck.gap(newest, base.index()).filter(gap -> !newestDamaged).ifPresent(gap ->
      misfit(gap, snapshots.isPresent() ? "" : " in this place: if it is elsewhere, name its folder",
        "entries " + (covered + 1) + " to " + base.index()));
    Optional<Mismatch> foreign = SnapshotLogCheck.otherCluster(newest, hard);
    boolean recovers = mode == Mode.RECOVERY || mode == Mode.WITHOUT_DAMAGED_WRITE;
    if (foreign.isPresent() && !(recovers && SnapshotLogCheck.isOfReplacedCluster(newest, hard))) {
      misfit(foreign.get(), "", "everything, while this log and this snapshot are in the same folder");
      return;
    }
    newest.ifPresent(meta -> {
      if (covered >= configurationIndex) {
        configuration = meta.configuration();
        configurationIndex = meta.configurationIndex();
      }
      if (SnapshotLogCheck.replacesLog(meta, base.index(), lastIndex, this::termAt)) {
        if (endKnown && lastIndex > 0
          && findings.stream().noneMatch(finding -> finding.severity() == Severity.DAMAGE)) {
          findings.add(new Finding(Severity.REPAIRABLE, HardStateFile.NAME, 0, "the log ends with entry " + lastIndex
            + " and lacks the last entry of the newest snapshot, entry " + covered + " of term "
            + meta.lastIncludedTerm() + ": the server crashed while the snapshot was replacing the log", Damage.NOTHING,
            Damage.NEXT_START));
        }
        lastIndex = covered;
        lastTerm = meta.lastIncludedTerm();
      }
    });
  }

  private void misfit(Mismatch misfit, String hint, String lost) {
    findings.add(new Finding(Severity.DAMAGE, HardStateFile.NAME, 0, misfit.what() + hint, lost,
      misfit.remedy() + ". Or, " + Damage.REJOIN));
  }
}
