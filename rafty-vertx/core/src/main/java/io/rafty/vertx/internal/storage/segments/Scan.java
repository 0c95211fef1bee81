package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.TermRun;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Scans all segments, from the first entry after the base to the place where no next entry is found, and notes where
 * the last complete write ends. Entries up to the base are ignored, damaged or not. Changes nothing.
 */
public final class Scan {

  /**
   * The end of the last complete write.
   *
   * @param index    its last entry, or the base
   * @param segments how many segments have entries of complete writes
   * @param end      where the write ends, in the last of these segments
   */
  public record Whole(long index, int segments, long end) {
  }

  private final Disk disk;
  private final StateRecord state;
  private final List<Segment> segments = new ArrayList<>();
  private final List<TermRun> termRuns = new ArrayList<>();
  private final Deque<LogEntry> configurations = new ArrayDeque<>();
  private final List<String> below = new ArrayList<>();
  private final List<String> beyond = new ArrayList<>();
  private long lastIndex;
  private long lastTerm;
  private long lastWrite;
  private long lastWriteFirst;
  private boolean lastWriteWhole = true;
  private Whole whole;
  private boolean clean;
  private boolean headerDamaged;

  private Scan(Disk disk, StateRecord state) {
    this.disk = disk;
    this.state = state;
    this.lastIndex = state.base().index();
    this.whole = new Whole(lastIndex, 0, 0);
  }

  public static Scan of(Disk disk, StateRecord state) throws IOException {
    Scan scan = new Scan(disk, state);
    List<String> names = SegmentHeader.names(disk);
    List<String> needed = SegmentHeader.needed(names, scan.lastIndex);
    scan.below.addAll(names.subList(0, names.size() - needed.size()));
    for (String name : needed) {
      scan.add(name);
    }
    scan.clean = scan.beyond.isEmpty() && scan.whole.index == scan.lastIndex && scan.endsCleanly();
    return scan;
  }

  private void add(String name) throws IOException {
    long first = SegmentHeader.first(name);
    boolean inPlace = segments.isEmpty() ? first <= lastIndex + 1 : first == lastIndex + 1;
    if (!beyond.isEmpty() || !inPlace) {
      beyond.add(name);
      return;
    }
    Disk.DiskFile file = disk.open(name);
    Optional<SegmentHeader.Rest> header = SegmentHeader.read(disk, file, first);
    headerDamaged = header.isEmpty();
    long before = lastIndex;
    Segment segment = new Segment(disk, first, file, header.orElse(SegmentHeader.Rest.ZEROS));
    if (!headerDamaged) {
      addEntries(segment);
    }
    segment.close();
    if (lastIndex > before) {
      segments.add(segment);
    } else {
      beyond.add(name);
    }
  }

  private void addEntries(Segment segment) throws IOException {
    SegmentReader frame = segment.reader();
    if (segment.last() < lastIndex) {
      skipToBase(segment, frame);
    }
    while (frame.moveTo(segment.end()) && follows(frame)) {
      segment.grow(frame.size(), frame.write());
      lastIndex++;
      lastWrite = frame.write();
      lastWriteFirst = frame.writeFirst();
      lastWriteWhole = frame.last();
      if (lastTerm != frame.term()) {
        lastTerm = frame.term();
        termRuns.add(new TermRun(lastIndex, lastTerm));
      }
      if (frame.type() == EntryType.CONFIGURATION) {
        configurations.add(frame.entry());
        if (configurations.size() > 2) {
          configurations.removeFirst();
        }
      }
      if (frame.last() || lastIndex <= state.durableIndex()) {
        whole = new Whole(lastIndex, segments.size() + 1, segment.end());
      }
    }
  }

  /** Searches for the first entry after the base: a damaged entry does not say where the next one begins. */
  private void skipToBase(Segment segment, SegmentReader frame) throws IOException {
    long end = Zeros.endOfContent(segment.file(), segment.end());
    long offset = segment.end();
    boolean whole = frame.moveTo(offset);
    while (offset < end && (!whole || frame.index() <= lastIndex)) {
      offset += whole ? frame.size() : Frame.ALIGNMENT;
      whole = frame.moveTo(offset);
    }
    segment.skipTo(lastIndex + 1, offset);
  }

  /**
   * True if the frame is the next entry: it continues the write of the previous entry, or begins a later write. The
   * base may be in the middle of a write.
   */
  boolean follows(SegmentReader frame) {
    boolean goesOn = frame.write() == lastWrite && frame.writeFirst() == lastWriteFirst && !lastWriteWhole;
    boolean begins = frame.write() > lastWrite
      && (frame.writeFirst() == frame.index() || lastIndex == state.base().index());
    return frame.index() == lastIndex + 1
      && (goesOn || begins)
      && !state.replaced(frame.index(), frame.write());
  }

  private boolean endsCleanly() throws IOException {
    return segments.isEmpty() || lastSegment().orElseThrow().endsCleanly(state.base().index());
  }

  /** The segment with the last entry; empty if there are no entries after the base. */
  public Optional<Segment> lastSegment() {
    return segments.isEmpty() ? Optional.empty() : Optional.of(segments.get(segments.size() - 1));
  }

  /** True if there may be remains of other entries after the last one, or of torn records. */
  boolean hasLeftovers() {
    return lastSegment().filter(Segment::hasLeftovers).isPresent();
  }

  /** True if nothing needs repair, although there may be files that are no longer needed. */
  public boolean clean() {
    return clean;
  }

  /** The segments with entries, up to the place where no next entry is found. */
  public List<Segment> segments() {
    return segments;
  }

  /** The names of the files that have no entry after the base. */
  public List<String> below() {
    return below;
  }

  /** The names of the files after the place where no next entry was found, in order. */
  public List<String> beyond() {
    return beyond;
  }

  /** True if the first file of {@link #beyond()} would have continued the log, but has a damaged header. */
  boolean headerDamaged() {
    return headerDamaged;
  }

  long lastIndex() {
    return lastIndex;
  }

  long lastWrite() {
    return lastWrite;
  }

  public Whole whole() {
    return whole;
  }

  public List<TermRun> termRuns() {
    return termRuns;
  }

  public List<LogEntry> configurations() {
    return List.copyOf(configurations);
  }
}
