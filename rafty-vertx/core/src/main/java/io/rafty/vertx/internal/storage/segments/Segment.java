package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One file of the log, with its entries. A segment needs no record of its end: after its last entry there are only
 * zeros, or remains of entries that the log no longer needs.
 *
 * <p>A new file grows in steps filled with zeros, since a sync is cheaper while the size stays the same. Large writes
 * extend the file by their own size only: the sync matters less for them, and zeros would double the work. A reused
 * file does not need to grow, which is cheaper still.
 *
 * <p>The file is opened when it is used, so that a long log does not need a file descriptor for each segment.
 */
public final class Segment {

  /** How many bytes to read at a time when much will be read. */
  static final int WINDOW = 1 << 20;

  private static final int SMALLEST_WINDOW = 4 << 10;
  /** To fill a whole file with zeros at once would stall commands. */
  private static final int STEPS = 16;

  private final Disk disk;
  private final long first;
  private Optional<Disk.DiskFile> open;
  private final SegmentHeader.Rest rest;
  private long size;
  private long limit;
  private final SparseIndex offsets = new SparseIndex();
  private long end = SegmentHeader.SIZE;
  private long last;
  private long lastWrite;
  private long lastWriteFrom = SegmentHeader.SIZE;
  private boolean damaged;
  private boolean endedEarly;

  Segment(Disk disk, long first, Disk.DiskFile file, SegmentHeader.Rest rest) throws IOException {
    this.disk = disk;
    this.first = first;
    this.open = Optional.of(file);
    this.rest = rest;
    this.size = Math.min(file.size(), Integer.MAX_VALUE);
    this.limit = size;
    this.last = first - 1;
  }

  /** Creates a segment that can grow up to a limit, with zeros after the header, and makes it durable. */
  static Segment create(Disk disk, long first, int limit) throws IOException {
    Disk.DiskFile file = disk.open(SegmentHeader.name(first));
    file.write(0, SegmentHeader.encode(first, SegmentHeader.Rest.ZEROS));
    Zeros.write(file, SegmentHeader.SIZE, Math.max(SegmentHeader.SIZE, limit / STEPS));
    file.force();
    disk.syncFolder();
    return new Segment(disk, first, file, SegmentHeader.Rest.ZEROS);
  }

  /**
   * Creates a segment from a file whose entries are all covered by the durable base of the log, and makes it durable.
   * The remains of the old entries have lower indexes than any entry of the log, so they are never taken for one. At no
   * time does the file have data that would be missed after a crash.
   */
  static Segment reuse(Disk disk, String covered, long first) throws IOException {
    Disk.DiskFile file = disk.open(covered);
    file.write(0, SegmentHeader.encode(first, SegmentHeader.Rest.LEFT_OVER));
    file.force();
    file.close();
    disk.rename(covered, SegmentHeader.name(first));
    disk.syncFolder();
    return new Segment(disk, first, disk.open(SegmentHeader.name(first)), SegmentHeader.Rest.LEFT_OVER);
  }

  /** Allows the file to grow up to a size. */
  void mayGrowTo(long bytes) {
    limit = Math.max(size, bytes);
  }

  public String name() {
    return SegmentHeader.name(first);
  }

  /** The index of the first entry. */
  public long first() {
    return first;
  }

  /** The index of the last entry; {@code first() - 1} if the segment is empty. */
  public long last() {
    return last;
  }

  /** The number of the write to which the last entry belongs. */
  long lastWrite() {
    return lastWrite;
  }

  /** The offset after the last entry. */
  public long end() {
    return end;
  }

  /** The size up to which the file may grow. */
  long limit() {
    return limit;
  }

  /** True if the file was another segment before, and may have remains of it. */
  boolean hasLeftovers() {
    return rest == SegmentHeader.Rest.LEFT_OVER;
  }

  /**
   * True if nothing after the last entry could ever be taken for an entry. A torn write may have left complete entries
   * there, and so may a replaced tail, which the hard state only excludes until the next one is replaced.
   *
   * @param base entries up to this index are never taken for entries of the log
   */
  boolean endsCleanly(long base) throws IOException {
    if (!hasLeftovers()) {
      return Zeros.endOfContent(file(), end) == end;
    }
    SegmentReader frame = reader();
    for (long offset = end; offset < size; offset += Frame.ALIGNMENT) {
      if (frame.moveToLater(offset, base)) {
        return false;
      }
    }
    return true;
  }

  /** A file that is damaged or was ended early takes no more entries, so that compaction can remove it. */
  long room() {
    return damaged || endedEarly ? 0 : limit - end;
  }

  /** Only allowed in a segment with entries, because the next segment would have the name of an empty one. */
  void endEarly() {
    endedEarly = true;
  }

  /** The size that the log has needed here. A log with few entries must not get larger files at each early end. */
  long usedLimit() {
    return endedEarly ? end : limit;
  }

  /** A read has failed. */
  void foundDamaged() {
    damaged = true;
  }

  boolean isDamaged() {
    return damaged;
  }

  /** Verifies what only the next start would need: the name of the file, and its header. */
  void checkHeader() throws IOException {
    if (!disk.list().contains(name())) {
      throw Damage.at(disk, name(), 0, "it is missing");
    }
    if (SegmentHeader.read(disk, file(), first).isEmpty()) {
      throw Damage.at(disk, name(), 0, "the header is damaged");
    }
  }

  /** The file, which stays open until {@link #close}. */
  Disk.DiskFile file() throws IOException {
    if (open.isEmpty()) {
      if (!disk.list().contains(name())) {
        throw new IOException("file '" + name() + "' of the log in " + disk.describe() + " is missing: put it back."
          + " Or, " + Damage.REJOIN);
      }
      open = Optional.of(disk.open(name()));
    }
    return open.get();
  }

  /** Closes the file until it is used again. What was written to it must be durable. */
  public void close() throws IOException {
    if (open.isPresent()) {
      open.get().close();
      open = Optional.empty();
    }
  }

  /** A reader for a scan of the whole segment. */
  public SegmentReader reader() throws IOException {
    return new SegmentReader(file(), first, size, WINDOW);
  }

  /** Skips the entries before an index, up to an offset. Only allowed in an empty segment. */
  void skipTo(long index, long offset) {
    last = index - 1;
    end = offset;
    lastWriteFrom = offset;
  }

  /** Notes that the next entry extends the content by {@code size} bytes. */
  void grow(long size, long write) {
    offsets.add((int) (last + 1 - first), (int) end);
    if (write != lastWrite) {
      lastWriteFrom = end;
    }
    end += size;
    last++;
    lastWrite = write;
  }

  /** Writes encoded entries, for which {@link #grow} was called already, at {@code offset}. */
  void write(long offset, ByteBuffer frames) throws IOException {
    long length = frames.remaining();
    file().write(offset, frames);
    if (offset + length > size) {
      long step = limit / STEPS;
      size = length >= step / STEPS ? offset + length : Math.min(limit, offset + length + step);
      Zeros.write(file(), offset + length, size);
    }
  }

  /**
   * Writes the segment's last write again, as it was read, and makes it durable. That includes the zeros after it: if
   * their sync has failed, the disk may still have the removed entries that they cover.
   */
  void rewriteLast() throws IOException {
    long to = Zeros.startOfContent(file(), end);
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(WINDOW, to - lastWriteFrom));
    for (long at = lastWriteFrom; at < to; at += chunk.limit()) {
      chunk.clear().limit((int) Math.min(WINDOW, to - at));
      file().read(at, chunk);
      file().write(at, chunk.flip());
    }
    file().force();
  }

  /** Removes the entries from an index on, and makes this durable. The index must not be that of the first entry. */
  void cut(long index) throws IOException {
    long offset = offsetOf(index, new SegmentReader(file(), first, end, SparseIndex.BYTES));
    Zeros.write(file(), offset, end);
    file().force();
    end = offset;
    last = index - 1;
    offsets.cut((int) (index - first));
  }

  /** Passes over damaged entries before that one: they may be applied already, and then harm nobody. */
  private long offsetOf(long index, SegmentReader reader) throws IOException {
    long offset = offsets.offsetBefore((int) (index - first));
    long afterIntact = offset;
    while (offset < end) {
      if (!reader.moveTo(offset) || reader.index() < first) {
        offset += Frame.ALIGNMENT;
      } else if (reader.index() < index) {
        offset += reader.size();
        afterIntact = offset;
      } else if (reader.index() == index) {
        return offset;
      } else {
        break;
      }
    }
    throw changed(afterIntact, index);
  }

  /** Appends entries to {@code into}, from the index {@code from} on, as far as {@code limit} allows. */
  public void read(long from, ReadLimit limit, List<LogEntry> into) throws IOException {
    long average = (end - SegmentHeader.SIZE) / (last - first + 1);
    long wanted = Math.min(average * SparseIndex.ENTRIES, SparseIndex.BYTES) + limit.expect(average);
    int window = (int) Math.max(SMALLEST_WINDOW, Math.min(WINDOW, wanted));
    SegmentReader reader = new SegmentReader(file(), first, end, window);
    for (long offset = offsetOf(from, reader); offset < end; offset += reader.size()) {
      LogEntry entry = moveTo(reader, offset, from).entry();
      if (!limit.take(entry)) {
        return;
      }
      into.add(entry);
    }
  }

  private SegmentReader moveTo(SegmentReader reader, long offset, long wanted) throws IOException {
    if (!reader.moveTo(offset) || reader.index() < first || reader.index() > last) {
      throw changed(offset, wanted);
    }
    return reader;
  }

  private CorruptLogException changed(long offset, long wanted) {
    return Damage.at(disk, name(), offset, "durable data is corrupted here; found while reading entry " + wanted);
  }
}
