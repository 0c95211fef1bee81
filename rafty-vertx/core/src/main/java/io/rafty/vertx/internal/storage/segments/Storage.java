package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.storage.DescriptorReserve;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** The files of an open log. All methods run within work submitted to the disk. */
public final class Storage {

  private static final int PIECE = 256 << 10;

  /** The files kept for reuse: this many bytes in total, but at least one file. */
  private static final int SPARE_BYTES = 64 << 20;
  private static final int MOST_SPARES = 16;
  /** The hard state costs two syncs, which would slow down the many small files of groups. */
  private static final int WORTH_A_SEAL = 1 << 20;

  private final Disk disk;
  private final CRC32C crc = new CRC32C();
  private final int segmentBytes;
  private final int firstSegmentBytes;
  private final TreeMap<Long, Segment> segments = new TreeMap<>();
  /** The term from each index on. Compaction must not depend on an entry that may be damaged. */
  private final TreeMap<Long, Long> terms = new TreeMap<>();
  private final Deque<String> spares = new ArrayDeque<>();
  /** The segment that was read last. Only its file and that of the last segment are open. */
  private Optional<Segment> lastRead = Optional.empty();
  private final RecoveredLog recovered;
  private HardStateFile stateFile;
  private long lastIndex;
  private long lastTerm;
  private long lastWrite;
  private boolean reusesFiles = true;
  private ByteBuffer buffer = ByteBuffer.allocate(4 << 10);

  private Storage(Disk disk, int segmentBytes, int firstSegmentBytes, HardStateFile stateFile, Scan found) {
    this.disk = disk;
    this.segmentBytes = segmentBytes;
    this.firstSegmentBytes = firstSegmentBytes;
    this.stateFile = stateFile;
    this.lastIndex = found.lastIndex();
    this.lastWrite = Math.max(found.lastWrite(), stateFile.newest().cutWrite());
    found.segments().forEach(segment -> segments.put(segment.first(), segment));
    found.termRuns().forEach(run -> terms.put(run.firstIndex(), run.term()));
    if (!segments.isEmpty()) {
      newest().mayGrowTo(firstSegmentBytes);
    }
    this.recovered = new RecoveredLog(stateFile.newest().hardState(), base().index(), base().term(), lastIndex,
      found.termRuns(), found.configurations());
  }

  /** Recovers the log in a folder that is locked already. */
  public static Storage open(Disk disk, int segmentBytes, int firstSegmentBytes) throws IOException {
    StateRecord state = HardStateFile.find(disk);
    Scan examined = Recovery.examine(disk, state);
    // Before any repair: files that the newest hard state declares unneeded may go only once it is durable.
    HardStateFile stateFile = HardStateFile.settle(disk, state);
    Scan found = Recovery.run(disk, stateFile, examined);
    return new Storage(disk, segmentBytes, firstSegmentBytes, stateFile, found);
  }

  public RecoveredLog recovered() {
    return recovered;
  }

  public long lastIndex() {
    return lastIndex;
  }

  /** See {@link StateRecord#ticket()}. */
  public long ticket() {
    return stateFile.newest().ticket();
  }

  public void ticket(long next) throws IOException {
    stateFile.write(stateFile.newest().withTicket(next, lastIndex));
  }

  private StateRecord.Base base() {
    return stateFile.newest().base();
  }

  public void append(HardState hardState, EncodedEntryList entries) throws IOException {
    checkContiguous(entries, base().index(), lastIndex);
    boolean replaces = !entries.isEmpty() && entries.firstIndex() <= lastIndex;
    StateRecord state = stateFile.newest();
    if (replaces) {
      long first = entries.firstIndex();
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
  public List<String> compact(StateRecord.Base next) throws IOException {
    if (next.index() <= base().index()) {
      return List.of();
    }
    StateRecord state = stateFile.newest();
    if (next.index() <= lastIndex && terms.floorEntry(next.index()).getValue() == next.term()) {
      terms.headMap(terms.floorKey(next.index())).clear();
      stateFile.write(state.compacted(next, lastIndex));
      return withoutSpares(drop(next.index()));
    }
    stateFile.write(state.reset(next, lastWrite));
    // At once, and without reuse: the next segment may have the name of one of these, or entries after the base.
    remove(disk, drop(lastIndex).stream().map(Segment::name).toList());
    forgetTerms(0);
    lastIndex = next.index();
    return List.of();
  }

  /**
   * Ends all segments, and stops the reuse of files, whose remains could outlast any number of compactions.
   *
   * @return the files that were kept for reuse; the caller must {@link #remove} them
   */
  public List<String> eraseOnCompaction() {
    reusesFiles = false;
    // a truncation can make any of them the newest segment again
    segments.values().forEach(Segment::endEarly);
    List<String> unused = List.copyOf(spares);
    spares.clear();
    return unused;
  }

  private void forgetTerms(long fromIndex) {
    terms.tailMap(fromIndex).clear();
    lastTerm = 0;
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
    int most = reusesFiles ? Math.min(MOST_SPARES, Math.max(1, SPARE_BYTES / segmentBytes)) : 0;
    List<String> names = new ArrayList<>();
    for (Segment segment : dropped) {
      (segment.limit() == segmentBytes && !segment.isDamaged() && spares.size() < most ? spares : names)
        .add(segment.name());
    }
    return names;
  }

  /** Deletes files, in the order of the list. One that is gone already does no harm. */
  public static void remove(Disk disk, List<String> names) throws IOException {
    for (String name : names) {
      try {
        disk.delete(name);
      } catch (IOException e) {
        if (disk.list().contains(name)) {
          throw e;
        }
      }
    }
    if (!names.isEmpty()) {
      disk.syncFolder();
    }
  }

  /** Rejects entries that would leave a gap, or replace entries up to the base, which the log no longer has. */
  public static void checkContiguous(EncodedEntryList entries, long baseIndex, long lastIndex) {
    if (!entries.isEmpty() && entries.firstIndex() <= baseIndex) {
      throw new IllegalArgumentException("entry " + entries.firstIndex() + " cannot be replaced: the log begins after"
        + " entry " + baseIndex);
    }
    for (int i = 0; i < entries.runCount(); i++) {
      long expected = i == 0 ? Math.min(entries.firstIndex(), lastIndex + 1) : entries.run(i - 1).lastIndex() + 1;
      if (entries.run(i).firstIndex() != expected) {
        throw new IllegalArgumentException("entry " + entries.run(i).firstIndex() + " cannot follow entry "
          + (expected - 1) + ": entries must be contiguous");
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
    if (!segments.isEmpty() && newest().last() >= index) {
      newest().cut(index);
    }
    forgetTerms(index);
    lastIndex = index - 1;
  }

  /** Writes all entries to their segments, and only then syncs these, so that the disk can do the work at once. */
  private void write(EncodedEntryList entries) throws IOException {
    lastWrite++;
    long firstUsed = segments.isEmpty() ? entries.firstIndex() : segments.lastKey();
    List<Segment> touched = new ArrayList<>(2);
    for (long next = entries.firstIndex(); next <= entries.lastIndex(); next = lastIndex + 1) {
      int position = (int) (next - entries.firstIndex());
      long size = Frame.size(entries.runAt(position).length(next));
      Segment segment = segmentFor(next, size);
      if (!touched.contains(segment)) {
        touched.add(segment);
      }
      // frames are a little larger than the entries count for
      long most = Math.min(Math.min(PIECE, segment.room()), entries.bytes() + (long) Frame.HEADER * entries.size());
      writePiece(segment, entries, position, (int) Math.max(size, most));
    }
    for (Segment segment : touched) {
      segment.file().force();
    }
    if (segments.lastKey() > firstUsed) {
      for (Segment full : segments.subMap(firstUsed, segments.lastKey()).values()) {
        full.close();
      }
    }
    if (segments.lastKey() >= entries.firstIndex() && newest().limit() >= WORTH_A_SEAL) {
      // nothing else would show that the newest file is missing
      seal();
    }
  }

  /** Writes one entry or more. Pieces are small enough to be still in the CPU cache when they are written. */
  private void writePiece(Segment segment, EncodedEntryList entries, int position, int room) throws IOException {
    long offset = segment.end();
    ByteBuffer frames = buffer(room).limit(room);
    long next = entries.firstIndex() + position;
    EncodedEntryRange run;
    do {
      run = entries.runAt((int) (next - entries.firstIndex()));
      if (run.term() != lastTerm) {
        lastTerm = run.term();
        terms.put(next, lastTerm);
      }
      next = encode(run, next, entries, segment, frames);
    } while (next > run.lastIndex() && next <= entries.lastIndex());
    segment.write(offset, frames.flip());
    lastIndex = next - 1;
  }

  /** Appends the frames of a run from an index on, as far as they fit. Returns the index after the last of them. */
  private long encode(EncodedEntryRange run, long from, EncodedEntryList write, Segment segment, ByteBuffer frames) {
    long first = write.firstIndex();
    long last = write.lastIndex();
    long index = from;
    for (; index <= run.lastIndex() && Frame.size(run.length(index)) <= frames.remaining(); index++) {
      segment.grow(Frame.encode(run, index, lastWrite, (int) (index - first), index == last,
        Frame.place(segment.first(), segment.end()), crc, frames), lastWrite);
    }
    return index;
  }

  private Segment segmentFor(long index, long size) throws IOException {
    if (!segments.isEmpty() && newest().room() >= size) {
      return newest();
    }
    long wanted = segments.isEmpty() ? firstSegmentBytes
      : Math.min(segmentBytes, 2 * newest().usedLimit());
    int limit = (int) Math.max(Math.max(wanted, firstSegmentBytes), SegmentHeader.SIZE + size);
    Segment segment = limit == segmentBytes && !spares.isEmpty()
      ? Segment.reuse(disk, spares.remove(), index) : Segment.create(disk, index, limit);
    segment.mayGrowTo(limit);
    segments.put(segment.first(), segment);
    return segment;
  }

  /** Returns the last segment, which must exist. Unlike {@code lastEntry()}, this allocates nothing. */
  private Segment newest() {
    return segments.get(segments.lastKey());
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

  public List<LogEntry> read(long fromIndex, ReadLimit limit) throws IOException {
    List<LogEntry> entries = new ArrayList<>();
    if (fromIndex <= base().index()) {
      return entries;
    }
    long next = fromIndex;
    while (next <= lastIndex && !limit.full()) {
      Segment segment = segments.floorEntry(next).getValue();
      read(segment, next, false, limit, entries);
      next = segment.last() + 1;
    }
    return entries;
  }

  private void read(Segment segment, long from, boolean withHeader, ReadLimit limit, List<LogEntry> into)
    throws IOException {
    keepOpen(segment);
    try {
      if (withHeader) {
        segment.checkHeader();
      }
      segment.read(from, limit, into);
    } catch (CorruptLogException | IOException e) {
      segment.foundDamaged();
      throw e;
    }
  }

  /** Verifies a piece of one segment, and returns the entry after it: see {@link io.rafty.vertx.spi.Log#check}. */
  public long check(long fromIndex, long maxBytes) throws IOException {
    if (fromIndex <= base().index() || fromIndex > lastIndex) {
      return 0;
    }
    Segment segment = segments.floorEntry(fromIndex).getValue();
    List<LogEntry> entries = new ArrayList<>();
    read(segment, fromIndex, fromIndex == Math.max(segment.first(), base().index() + 1),
      new ReadLimit(Integer.MAX_VALUE, maxBytes), entries);
    return fromIndex + entries.size();
  }

  /** The damage of the hard state, which belongs to the first piece of a check. */
  public Optional<CorruptLogException> checkHardState(long fromIndex) throws IOException {
    return fromIndex <= base().index() + 1 ? stateFile.check() : Optional.empty();
  }

  /** Writes the hard state again, from memory. */
  public HardState rewriteHardState() throws IOException {
    stateFile = stateFile.rewritten();
    return stateFile.newest().hardState();
  }

  /** Keeps the file of a segment open for the next read, which will probably continue there, instead of another one. */
  private void keepOpen(Segment segment) throws IOException {
    if (lastRead.isPresent() && lastRead.get() != segment && lastRead.get() != newest()) {
      lastRead.get().close();
    }
    lastRead = Optional.of(segment);
  }

  /** Called last: records that all entries are durable, so that a damaged end is not taken for a torn write. */
  public void finish() throws IOException {
    remove(disk, List.copyOf(spares));
    seal();
  }

  private void seal() throws IOException {
    StateRecord state = stateFile.newest();
    if (lastIndex > state.durableIndex()) {
      stateFile.write(state.next(state.hardState(), lastIndex));
    }
  }
}
