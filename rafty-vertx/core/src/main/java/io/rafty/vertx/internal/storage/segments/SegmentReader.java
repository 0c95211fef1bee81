package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads and verifies the frames of one segment, through a window that moves over the file. */
public final class SegmentReader {

  /** In larger frames, no changed bit is searched for: a single bit may explain a torn write by chance. */
  static final int LARGEST_CORRECTED = 64 << 10;

  /** The unit that a disk writes completely or not at all. */
  private static final int SECTOR = 512;
  private static final EntryType[] TYPES = EntryType.values();

  private final Disk.DiskFile file;
  private final long segmentFirst;
  private final long end;
  private final int windowSize;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;
  private int at;

  /**
   * Creates a reader.
   *
   * @param end        no frame extends beyond this offset
   * @param windowSize how many bytes to read at a time; a larger frame is read as a whole
   */
  SegmentReader(Disk.DiskFile file, long segmentFirst, long end, int windowSize) {
    this.file = file;
    this.segmentFirst = segmentFirst;
    this.end = end;
    this.windowSize = windowSize;
  }

  /** Moves to an offset. True if an intact frame begins there; the other methods then describe that frame. */
  public boolean moveTo(long offset) throws IOException {
    return load(offset, Frame.HEADER) && plausible() && whole(offset);
  }

  /**
   * As {@link #moveTo}, but only for a frame that the log may need. Others, of which there may be many with any
   * content, are skipped before their data is read.
   */
  boolean moveToNeeded(long offset, StateRecord state) throws IOException {
    return load(offset, Frame.HEADER) && plausible() && state.needs(index(), write()) && whole(offset);
  }

  /** As {@link #moveTo}, but only for a frame with an index higher than {@code index}. */
  boolean moveToLater(long offset, long index) throws IOException {
    return load(offset, Frame.HEADER) && plausible() && index() > index && whole(offset);
  }

  /**
   * Moves to an offset where a damaged frame of that index may be. True if a single changed bit explains the damage,
   * and a torn write cannot; the other methods then describe the frame as it was before.
   */
  boolean moveToChanged(long offset, long index) throws IOException {
    int room = (int) Math.min(LARGEST_CORRECTED, end - offset);
    if (!load(offset, Frame.HEADER) || Long.bitCount(index() ^ index) > 1 || !load(offset, room)) {
      return false;
    }
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      if (wholeWithout(offset, Frame.LENGTH_AT * Byte.SIZE + bit, room)) {
        return true;
      }
    }
    long size = Frame.size(window.getInt(at + Frame.LENGTH_AT));
    if (size < Frame.HEADER || size > room) {
      return false;
    }
    int bit = Frame.changedBit(window.getInt(at) ^ crc(offset, (int) size), (int) size);
    return bit >= 0 && wholeWithout(offset, bit, room);
  }

  private boolean wholeWithout(long offset, int bit, int room) throws IOException {
    int changed = at + bit / Byte.SIZE;
    if (zerosToEndOfSector(changed)) {
      return false;
    }
    byte found = window.get(changed);
    window.put(changed, (byte) (found ^ 1 << bit % Byte.SIZE));
    if (plausible() && size() <= room && whole(offset) && endsWithItsMark(changed)) {
      return true;
    }
    window.put(changed, found);
    return false;
  }

  /**
   * True if the frame was found with the mark of its write at its end. Otherwise that end may never have been written,
   * and the checksum fits by chance. So a bit that has really flipped in that mark counts as a torn write.
   */
  private boolean endsWithItsMark(int changed) {
    int mark = at + size() - Frame.MARK;
    return changed < mark && window.getShort(mark) == window.getShort(at + Frame.WRITE_AT);
  }

  /** True if only zeros follow in the sector. The write may not have arrived there: the file had zeros before. */
  private boolean zerosToEndOfSector(int from) {
    int sectorEnd = (int) (SECTOR - (windowStart + from) % SECTOR) + from;
    int i = from;
    while (i < Math.min(sectorEnd, window.limit()) && window.get(i) == 0) {
      i++;
    }
    return i == Math.min(sectorEnd, window.limit());
  }

  private int crc(long offset, int size) {
    return Frame.crc(window.slice(at + Frame.LENGTH_AT, size - Frame.LENGTH_AT), Frame.place(segmentFirst, offset));
  }

  private boolean whole(long offset) throws IOException {
    int crc = window.getInt(at);
    int size = size();
    return load(offset, size) && crc == crc(offset, size);
  }

  private boolean load(long offset, long length) throws IOException {
    if (offset + length > end) {
      return false;
    }
    if (offset < windowStart || offset + length > windowStart + window.limit()) {
      int size = Math.toIntExact(Math.min(end - offset, Math.max(length, windowSize)));
      window = window.capacity() >= size ? window.clear().limit(size) : ByteBuffer.allocate(size);
      file.read(offset, window);
      window.flip();
      windowStart = offset;
    }
    at = (int) (offset - windowStart);
    return window.limit() - at >= length;
  }

  private boolean plausible() {
    int length = window.getInt(at + Frame.LENGTH_AT);
    int type = window.get(at + Frame.TYPE_AT);
    int flags = window.get(at + Frame.FLAGS_AT);
    return index() >= 1
      && term() >= 1
      && write() >= 1
      && position() >= 0 && position() < index()
      && type >= 0 && type < TYPES.length
      && (flags == 0 || flags == Frame.LAST)
      && window.getLong(at + Frame.WRITE_AT) == Frame.marked(write())
      && length >= 0 && Frame.size(length) <= end - windowStart - at;
  }

  public long index() {
    return window.getLong(at + Frame.INDEX_AT);
  }

  long term() {
    return window.getLong(at + Frame.TERM_AT);
  }

  /** The number of the write to which the frame belongs. */
  long write() {
    return window.getLong(at + Frame.WRITE_AT) & Frame.HIGHEST_WRITE;
  }

  private int position() {
    return window.getInt(at + Frame.POSITION_AT);
  }

  /** The index of the first entry of that write. */
  long writeFirst() {
    return index() - position();
  }

  /** True if the frame is the last one of its write. */
  boolean last() {
    return window.get(at + Frame.FLAGS_AT) == Frame.LAST;
  }

  EntryType type() {
    return TYPES[window.get(at + Frame.TYPE_AT)];
  }

  public int size() {
    return (int) Frame.size(window.getInt(at + Frame.LENGTH_AT));
  }

  LogEntry entry() {
    byte[] data = new byte[window.getInt(at + Frame.LENGTH_AT)];
    window.get(at + Frame.HEADER, data);
    return new LogEntry(index(), term(), type(), Buffer.buffer(data));
  }
}
