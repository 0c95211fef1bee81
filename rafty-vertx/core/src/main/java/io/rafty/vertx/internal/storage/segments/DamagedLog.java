package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.internal.storage.FileReport;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds what is left of a log that {@link Recovery} refuses. Recovery stops at the first damaged place. This class goes
 * on behind it and searches for entries at every offset where one could begin, so it finds all damaged places and what
 * is missing at each.
 */
public final class DamagedLog {

  private record Place(String file, long offset) {
  }

  /** A range of entries that are missing or damaged. */
  private record Gap(Place place, long from, long to) {
  }

  private final Disk disk;
  private final StateRecord state;
  private final List<FileReport> files = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  /** The first damaged place in a file since the last entry. */
  private Optional<Place> damaged = Optional.empty();
  private long lastIndex;
  private long lastTerm;
  private long lastWrite;
  /** The highest first entry of any write that was found. */
  private long lastBegin;

  private DamagedLog(Disk disk, StateRecord state) {
    this.disk = disk;
    this.state = state;
    this.lastIndex = state.base().index();
    this.lastTerm = state.base().term();
  }

  public static DamagedLog of(Disk disk, StateRecord state) throws IOException {
    DamagedLog log = new DamagedLog(disk, state);
    for (String name : SegmentHeader.needed(SegmentHeader.names(disk), state.base().index())) {
      log.walk(name);
    }
    log.conclude();
    return log;
  }

  private void walk(String name) throws IOException {
    long first = SegmentHeader.first(name);
    try (Disk.DiskFile file = disk.open(name)) {
      if (SegmentHeader.read(disk, file, first).isEmpty()) {
        findings.add(new Finding(Finding.Severity.DAMAGE, name, 0, "the header is damaged", Damage.NOTHING
          + " by this alone, but the server does not start", Damage.REPLACE));
      }
      long before = lastIndex;
      long firstTerm = walk(name, file, new SegmentReader(file, first, file.size(), Segment.WINDOW));
      files.add(lastIndex == before ? new FileReport(name, "log", file.size(), 0, 0, 0, 0, 0)
        : new FileReport(name, "log", file.size(), counted(before), Math.max(first, before + 1), lastIndex, firstTerm,
          lastTerm));
    }
  }

  private long counted(long before) {
    long missing = gaps.stream().filter(gap -> gap.from > before).mapToLong(gap -> gap.to - gap.from + 1).sum();
    return lastIndex - before - missing;
  }

  private long walk(String name, Disk.DiskFile file, SegmentReader frame) throws IOException {
    long end = Zeros.endOfContent(file, SegmentHeader.SIZE);
    long firstTerm = 0;
    for (long offset = SegmentHeader.SIZE; offset < end; ) {
      if (!frame.moveTo(offset)) {
        if (damaged.filter(place -> place.file.equals(name)).isEmpty()) {
          damaged = Optional.of(new Place(name, offset));
        }
        offset += Frame.ALIGNMENT;
        continue;
      }
      if (counts(frame)) {
        accept(name, offset, frame);
        firstTerm = firstTerm == 0 ? frame.term() : firstTerm;
      }
      offset += frame.size();
    }
    return firstTerm;
  }

  /** True if the log needs the entry: the file may still have entries that were replaced or compacted. */
  private boolean counts(SegmentReader frame) {
    return frame.index() > lastIndex && frame.write() >= lastWrite && !state.replaced(frame.index(), frame.write());
  }

  private void accept(String name, long offset, SegmentReader frame) {
    if (frame.index() > lastIndex + 1) {
      miss(name, offset, frame.index() - 1);
    }
    damaged = Optional.empty();
    lastBegin = Math.max(lastBegin, frame.writeFirst());
    lastIndex = frame.index();
    lastTerm = frame.term();
    lastWrite = frame.write();
  }

  /** Notes that the entries after the last one are missing, at the damaged place if there is one, or at this offset. */
  private void miss(String name, long offset, long to) {
    gaps.add(new Gap(damaged.orElse(new Place(name, offset)), lastIndex + 1, to));
  }

  private void conclude() {
    if (lastIndex < state.durableIndex()) {
      miss(files.isEmpty() ? SegmentHeader.name(lastIndex + 1) : files.get(files.size() - 1).name(), 0,
        state.durableIndex());
    }
    for (Gap gap : gaps) {
      // the entries had been durable if a later write follows them, or if the hard state says so
      if (gap.from < lastBegin || gap.from <= state.durableIndex()) {
        findings.add(new Finding(Finding.Severity.DAMAGE, gap.place.file, gap.place.offset, range(gap)
          + (gap.from == gap.to ? " was durable, but is" : " were durable, but are") + " now damaged or missing",
          range(gap) + " on this server; other servers may still have " + (gap.from == gap.to ? "it" : "them"),
          Damage.REPLACE + (gap.from < lastBegin ? "" : Damage.drop(gap.place.file))));
      }
    }
  }

  private static String range(Gap gap) {
    return gap.from == gap.to ? "entry " + gap.from : "entries " + gap.from + " to " + gap.to;
  }

  public List<FileReport> files() {
    return files;
  }

  public List<Finding> findings() {
    return findings;
  }

  public long lastIndex() {
    return lastIndex;
  }

  public long lastTerm() {
    return lastTerm;
  }
}
