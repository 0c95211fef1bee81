package io.rafty.vertx.log;

import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The files of an open log. All methods run within work submitted to the disk. */
final class Storage {

  private static final int PIECE = 256 << 10;

  /** The files kept for reuse: this many bytes in total, but at least one file. */
  private static final int SPARE_BYTES = 64 << 20;
  private static final int MOST_SPARES = 16;

  private final Disk disk;
  private final int segmentBytes;
  private final int firstSegmentBytes;
  private final HardStateFile stateFile;
  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  private final Deque<String> spares = new ArrayDeque<>();
  /** The segment that was read last. Only its file and that of the last segment are open. */
  private Optional<Segment> lastRead = Optional.empty();
  private final RecoveredLog recovered;
  private long lastIndex;
  private long lastWrite;
  private ByteBuffer buffer = ByteBuffer.allocate(4 << 10);

  private Storage(Disk disk, int segmentBytes, int firstSegmentBytes, HardStateFile stateFile, Scan found) {
    this.disk = disk;
    this.segmentBytes = segmentBytes;
    this.firstSegmentBytes = firstSegmentBytes;
    this.stateFile = stateFile;
    this.lastIndex = found.lastIndex();
    this.lastWrite = Math.max(found.lastWrite(), stateFile.newest().cutWrite());
    found.segments().forEach(segment -> segments.put(segment.first(), segment));
    if (!segments.isEmpty()) {
      segments.lastEntry().getValue().mayGrowTo(firstSegmentBytes);
    }
    this.recovered = new RecoveredLog(stateFile.newest().hardState(), base().index(), base().term(), lastIndex,
      found.termRuns(), found.configurations());
  }

  /** Recovers the log in a folder that is locked already. */
  static Storage open(Disk disk, int segmentBytes, int firstSegmentBytes) throws IOException {
    StateRecord state = HardStateFile.find(disk);
    Scan examined = Recovery.examine(disk, state);
    // Before any repair: files that the newest hard state declares unneeded may go only once it is durable.
    HardStateFile stateFile = HardStateFile.settle(disk, state);
    Scan found = Recovery.run(disk, stateFile, examined);
    return new Storage(disk, segmentBytes, firstSegmentBytes, stateFile, found);
  }

  RecoveredLog recovered() {
    return recovered;
  }

  long lastIndex() {
    return lastIndex;
  }

  /** See {@link StateRecord#ticket()}. */
  long ticket() {
    return stateFile.newest().ticket();
  }

  void ticket(long next) throws IOException {
    stateFile.write(stateFile.newest().withTicket(next, lastIndex));
  }

  private StateRecord.Base base() {
    return stateFile.newest().base();
  }

  void append(HardState hardState, List<LogEntry> entries) throws IOException {
    check(entries);
    boolean replaces = !entries.isEmpty() && entries.get(0).index() <= lastIndex;
    StateRecord state = stateFile.newest();
    if (replaces) {
      long first = entries.get(0).index();
      stateFile.write(state.cut(hardState, first, lastWrite));
      cut(first);
    } else if (!hardState.equals(state.hardState())) {
      stateFile.write(state.next(hardState, lastIndex));
    }
    if (!entries.isEmpty()) {
      write(entries);
    }
  }

  /**
   * Moves the base of the log. The new base is durable before anything is removed, since until then the log needs all
   * entries.
   *
   * @return files that the log neither needs nor will create again; the caller can {@link #remove} them at any time
   */
  List<String> compact(StateRecord.Base next) throws IOException {
    if (next.index() <= base().index()) {
      return List.of();
    }
    StateRecord state = stateFile.newest();
    if (next.index() <= lastIndex && read(next.index(), new ReadLimit(1, 0)).get(0).term() == next.term()) {
      stateFile.write(state.compacted(next, lastIndex));
      return withoutSpares(drop(next.index()));
    }
    stateFile.write(state.reset(next, lastWrite));
    // At once, and without reuse: the next segment may have the name of one of these, or entries after the base.
    remove(disk, drop(lastIndex).stream().map(Segment::name).toList());
    lastIndex = next.index();
    return List.of();
  }

  /** Closes the segments that have no entry after an index, and removes them from the log. */
  private List<Segment> drop(long index) throws IOException {
    List<Segment> dropped = new ArrayList<>();
    while (!segments.isEmpty() && segments.firstEntry().getValue().last() <= index) {
      Segment segment = segments.pollFirstEntry().getValue();
      segment.close();
      dropped.add(segment);
    }
    return dropped;
  }

  /** Keeps some files for reuse: writing to an existing file takes half the time, without new metadata. */
  private List<String> withoutSpares(List<Segment> dropped) {
    int most = Math.min(MOST_SPARES, Math.max(1, SPARE_BYTES / segmentBytes));
    List<String> names = new ArrayList<>();
    for (Segment segment : dropped) {
      (segment.limit() == segmentBytes && spares.size() < most ? spares : names).add(segment.name());
    }
    return names;
  }

  /** Deletes files, in the order of the list. */
  static void remove(Disk disk, List<String> names) throws IOException {
    for (String name : names) {
      disk.delete(name);
    }
    if (!names.isEmpty()) {
      disk.syncFolder();
    }
  }

  private void check(List<LogEntry> entries) {
    checkContiguous(entries, base().index(), lastIndex);
    for (LogEntry entry : entries) {
      if (Frame.size(entry) > Integer.MAX_VALUE - SegmentHeader.SIZE) {
        throw new IllegalArgumentException("entry " + entry.index() + " is too large for a file: "
          + entry.data().length() + " bytes");
      }
    }
  }

  /** Rejects entries that would leave a gap, or replace entries up to the base, which the log no longer has. */
  static void checkContiguous(List<LogEntry> entries, long baseIndex, long lastIndex) {
    if (!entries.isEmpty() && entries.get(0).index() <= baseIndex) {
      throw new IllegalArgumentException("entry " + entries.get(0).index() + " cannot be replaced: the log begins after"
        + " entry " + baseIndex);
    }
    for (int i = 0; i < entries.size(); i++) {
      long expected = i == 0 ? Math.min(entries.get(0).index(), lastIndex + 1) : entries.get(i - 1).index() + 1;
      if (entries.get(i).index() != expected) {
        throw new IllegalArgumentException("entry " + entries.get(i).index() + " cannot follow entry " + (expected - 1)
          + ": entries must be contiguous");
      }
    }
  }

  private void cut(long index) throws IOException {
    List<String> names = new ArrayList<>();
    while (!segments.isEmpty() && segments.lastKey() >= index) {
      Segment segment = segments.pollLastEntry().getValue();
      segment.close();
      names.add(segment.name());
    }
    remove(disk, names);
    if (!segments.isEmpty() && segments.lastEntry().getValue().last() >= index) {
      segments.lastEntry().getValue().cut(index);
    }
    lastIndex = index - 1;
  }

  /** Writes all entries to their segments, and only then syncs these, so that the disk can do the work at once. */
  private void write(List<LogEntry> entries) throws IOException {
    lastWrite++;
    long firstUsed = segments.isEmpty() ? entries.get(0).index() : segments.lastKey();
    Set<Segment> touched = new LinkedHashSet<>();
    int done = 0;
    while (done < entries.size()) {
      Segment segment = segmentFor(entries.get(done));
      touched.add(segment);
      done = writePiece(segment, entries, done);
    }
    for (Segment segment : touched) {
      segment.file().force();
    }
    for (Segment full : segments.subMap(firstUsed, segments.lastKey()).values()) {
      full.close();
    }
  }

  /** Writes one entry or more. Pieces are small enough to be still in the CPU cache when they are written. */
  private int writePiece(Segment segment, List<LogEntry> entries, int from) throws IOException {
    long most = Math.min(PIECE, segment.room());
    long size = Frame.size(entries.get(from));
    int to = from + 1;
    while (to < entries.size() && size + Frame.size(entries.get(to)) <= most) {
      size += Frame.size(entries.get(to));
      to++;
    }
    long offset = segment.end();
    ByteBuffer frames = buffer((int) size);
    for (int i = from; i < to; i++) {
      LogEntry entry = entries.get(i);
      Frame.encode(entry, lastWrite, i, i == entries.size() - 1, Frame.place(segment.first(), segment.end()), frames);
      segment.grow(Frame.size(entry), lastWrite);
    }
    segment.write(offset, frames.flip());
    lastIndex = entries.get(to - 1).index();
    return to;
  }

  private Segment segmentFor(LogEntry entry) throws IOException {
    if (!segments.isEmpty() && segments.lastEntry().getValue().room() >= Frame.size(entry)) {
      return segments.lastEntry().getValue();
    }
    long wanted = segments.isEmpty() ? firstSegmentBytes
      : Math.min(segmentBytes, 2 * segments.lastEntry().getValue().limit());
    int limit = (int) Math.max(Math.max(wanted, firstSegmentBytes), SegmentHeader.SIZE + Frame.size(entry));
    Segment segment = limit == segmentBytes && !spares.isEmpty()
      ? Segment.reuse(disk, spares.remove(), entry.index()) : Segment.create(disk, entry.index(), limit);
    segment.mayGrowTo(limit);
    segments.put(segment.first(), segment);
    return segment;
  }

  private ByteBuffer buffer(int size) throws IOException {
    if (size > PIECE) {
      return DescriptorReserve.awaitMemory(() -> ByteBuffer.allocate(size));
    }
    if (buffer.capacity() < size) {
      buffer = ByteBuffer.allocate(Math.min(PIECE, Math.max(size, 2 * buffer.capacity())));
    }
    return buffer.clear();
  }

  List<LogEntry> read(long fromIndex, ReadLimit limit) throws IOException {
    List<LogEntry> entries = new ArrayList<>();
    if (fromIndex <= base().index()) {
      return entries;
    }
    long next = fromIndex;
    while (next <= lastIndex && !limit.full()) {
      Segment segment = segments.floorEntry(next).getValue();
      keepOpen(segment);
      segment.read(next, limit, entries);
      next = segment.last() + 1;
    }
    return entries;
  }

  /** Keeps the file of a segment open for the next read, which will probably continue there, instead of another one. */
  private void keepOpen(Segment segment) throws IOException {
    if (lastRead.isPresent() && lastRead.get() != segment && lastRead.get() != segments.lastEntry().getValue()) {
      lastRead.get().close();
    }
    lastRead = Optional.of(segment);
  }

  /** Called last: records that all entries are durable, so that a damaged end is not taken for a torn write. */
  void finish() throws IOException {
    remove(disk, List.copyOf(spares));
    StateRecord state = stateFile.newest();
    if (lastIndex > state.durableIndex()) {
      stateFile.write(state.next(state.hardState(), lastIndex));
    }
  }
}
