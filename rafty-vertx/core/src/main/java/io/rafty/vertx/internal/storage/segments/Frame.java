package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of an entry in a segment: CRC (4 bytes), length of the data (4), index (8), term (8), mark (2) and number
 * (6) of the write, position in the write (4), type (1), flags (1), data, zeros, the mark again (2). The zeros make the
 * size a multiple of 8. The CRC covers everything after it.
 *
 * <p>The marks of two writes differ by several bits. A torn write may leave an old sector, with a command almost equal
 * to the new one. Because of the marks at both ends, the old and the new frame hardly ever differ by a single bit.
 */
public final class Frame {

  /** Every frame begins at a multiple of this, so that a search for frames can skip all other offsets. */
  static final int ALIGNMENT = 8;
  public static final int HEADER = 38;
  static final int LENGTH_AT = 4;
  static final int INDEX_AT = 8;
  static final int TERM_AT = 16;
  static final int WRITE_AT = 24;
  static final int POSITION_AT = 32;
  static final int TYPE_AT = 36;
  static final int FLAGS_AT = 37;
  public static final int MARK = 2;

  /** The flag of the last frame of a write. */
  static final int LAST = 1;

  static final long HIGHEST_WRITE = (1L << 48) - 1;

  /** The polynomial of CRC32C in reversed bit order, for a register that takes the lowest bit of a byte first. */
  private static final int POLYNOMIAL = 0x82F63B78;

  private Frame() {
  }

  /** The size of the frame for an entry with that many bytes of data. */
  static long size(int dataLength) {
    return (HEADER + (long) dataLength + MARK + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /**
   * A value for each place in a log. It is mixed into the CRC, so that a piece of a log that is stored as the data of
   * an entry is never taken for a frame.
   */
  static int place(long segmentFirst, long offset) {
    return Long.hashCode((segmentFirst * 0x9E3779B97F4A7C15L) + offset);
  }

  /** The number of a write, with its mark in the two highest bytes, which no number will ever need. */
  static long marked(long write) {
    return write * 0x9E3779B97F4A7C15L & ~HIGHEST_WRITE | write;
  }

  /**
   * Finds the bit that must have changed in a frame if a single bit explains a wrong CRC. Bits are counted from the
   * start of the frame, the lowest bit of a byte first. Negative if no single bit explains it.
   *
   * @param difference the CRC in the frame XOR the CRC of its content
   */
  static int changedBit(int difference, int size) {
    if (Integer.bitCount(difference) == 1) {
      int bit = Integer.numberOfTrailingZeros(difference);
      return (Integer.BYTES - 1 - bit / Byte.SIZE) * Byte.SIZE + bit % Byte.SIZE;
    }
    // A CRC is linear: each changed bit causes its own difference, and that of the bit before it is one step further.
    int made = POLYNOMIAL;
    for (int bit = size * Byte.SIZE - 1; bit >= LENGTH_AT * Byte.SIZE; bit--) {
      if (made == difference) {
        return bit;
      }
      made = made >>> 1 ^ -(made & 1) & POLYNOMIAL;
    }
    return -1;
  }

  static int crc(ByteBuffer frame, int place) {
    return Checksum.of(frame) ^ place;
  }

  /** Appends the frame of an entry to {@code to}, which must have an array and enough room. Returns its size. */
  static int encode(EncodedEntryRange run, long index, long write, int position, boolean last, int place,
                    CRC32C crc, ByteBuffer to) {
    byte[] array = to.array();
    int start = to.arrayOffset() + to.position();
    int length = run.length(index);
    int size = (int) size(length);
    // the end comes first, since the data overwrites those of its zeros that are too many
    ArrayBackedBuffer.putLong(array, start + size - 2 * Long.BYTES, 0);
    ArrayBackedBuffer.putLong(array, start + size - Long.BYTES, marked(write) >>> 48);
    ArrayBackedBuffer.putInt(array, start + LENGTH_AT, length);
    ArrayBackedBuffer.putLong(array, start + INDEX_AT, index);
    ArrayBackedBuffer.putLong(array, start + TERM_AT, run.term());
    ArrayBackedBuffer.putLong(array, start + WRITE_AT, marked(write));
    ArrayBackedBuffer.putInt(array, start + POSITION_AT, position);
    array[start + TYPE_AT] = (byte) run.type().ordinal();
    array[start + FLAGS_AT] = (byte) (last ? LAST : 0);
    System.arraycopy(run.memory().array(), run.start(index) + EncodedEntryRange.HEADER_BYTES, array, start + HEADER,
      length);
    crc.reset();
    crc.update(array, start + LENGTH_AT, size - LENGTH_AT);
    ArrayBackedBuffer.putInt(array, start, (int) crc.getValue() ^ place);
    to.position(to.position() + size);
    return size;
  }
}
