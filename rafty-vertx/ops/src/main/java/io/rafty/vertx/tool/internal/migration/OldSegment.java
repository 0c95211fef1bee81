package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A segment of af37554, read through a sliding buffer, the window. Header: magic (8 bytes), version (4), first index
 * (8), CRC (4), zeros (8). Frame: CRC (4), length of the data (4), index (8), term (8), number of the write (8),
 * position in the write (4), type (1), 1 in the last frame of a write (1), zeros (2), data, zeros up to a multiple of
 * 8.
 */
final class OldSegment implements Closeable {

  static final int HEADER_BYTES = 32;

  private static final long MAGIC = 0x5241465459_4C4F47L;
  private static final int HEADER_CRC_OFFSET = 20;
  private static final int FRAME_HEADER_BYTES = 40;
  private static final int ALIGNMENT_BYTES = 8;
  private static final int READ_WINDOW_BYTES = 1 << 20;
  private static final List<EntryType> TYPES = List.of(EntryType.COMMAND, EntryType.CONFIGURATION, EntryType.NO_OP);

  /**
   * An intact frame.
   *
   * @param writeFirst the index with which its write begins
   * @param last       true if it ends its write
   * @param end        the offset after it
   */
  record Frame(LogEntry entry, long write, long writeFirst, boolean last, long end) {
  }

  private final Disk.DiskFile file;
  private final long first;
  private final long size;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart;

  OldSegment(Disk disk, String name) throws IOException {
    this.file = disk.open(name);
    this.first = first(name);
    this.size = file.size();
  }

  static boolean isName(String name) {
    return name.matches("[0-9]{19}\\.log");
  }

  static long first(String name) {
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  boolean hasHeader() throws IOException {
    if (size < HEADER_BYTES) {
      return false;
    }
    int at = load(0, HEADER_BYTES);
    return window.getLong(at) == MAGIC && window.getLong(at + 12) == first
      && window.getInt(at + HEADER_CRC_OFFSET) == crc(at, HEADER_CRC_OFFSET);
  }

  /** The frame that begins at an offset, if it is intact. */
  Optional<Frame> at(long offset) throws IOException {
    if (offset + FRAME_HEADER_BYTES > size) {
      return Optional.empty();
    }
    int at = load(offset, FRAME_HEADER_BYTES);
    int length = window.getInt(at + 4);
    long frameSize = (FRAME_HEADER_BYTES + (long) length + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
    if (length < 0 || offset + frameSize > size || !plausible(at)) {
      return Optional.empty();
    }
    at = load(offset, (int) frameSize);
    // The CRC includes the position, so that a frame inside a command, or left over in a reused file, is not accepted.
    int place = Long.hashCode(first * 0x9E3779B97F4A7C15L + offset);
    if (window.getInt(at) != (crc(at + 4, (int) frameSize - 4) ^ place)) {
      return Optional.empty();
    }
    long index = window.getLong(at + 8);
    LogEntry entry = new LogEntry(index, window.getLong(at + 16), TYPES.get(window.get(at + 36)),
      Buffer.buffer(length).appendBytes(window.array(), at + FRAME_HEADER_BYTES, length));
    return Optional.of(new Frame(entry, window.getLong(at + 24), index - window.getInt(at + 32),
      window.get(at + 37) == 1, offset + frameSize));
  }

  /**
   * Returns the first intact frame at or after an offset. Every aligned offset is tried, because a damaged frame does
   * not say where the next frame begins.
   */
  Optional<Frame> search(long from) throws IOException {
    for (long offset = from; offset < size; offset += ALIGNMENT_BYTES) {
      Optional<Frame> frame = at(offset);
      if (frame.isPresent()) {
        return frame;
      }
    }
    return Optional.empty();
  }

  private boolean plausible(int at) {
    long index = window.getLong(at + 8);
    int position = window.getInt(at + 32);
    return index >= 1 && window.getLong(at + 16) >= 1 && window.getLong(at + 24) >= 1 && position >= 0
      && position < index && Byte.toUnsignedInt(window.get(at + 36)) < TYPES.size()
      && Byte.toUnsignedInt(window.get(at + 37)) <= 1 && window.getShort(at + 38) == 0;
  }

  /** Loads a range of the file into the window, unless it is already there, and returns its position in the window. */
  private int load(long offset, int length) throws IOException {
    if (offset < windowStart || offset + length > windowStart + window.limit()) {
      int wanted = (int) Math.min(size - offset, Math.max(length, READ_WINDOW_BYTES));
      window = window.capacity() >= wanted ? window.clear().limit(wanted) : ByteBuffer.allocate(wanted);
      file.read(offset, window);
      windowStart = offset;
    }
    return (int) (offset - windowStart);
  }

  private int crc(int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(window.array(), at, length);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
