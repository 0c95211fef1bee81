package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads and writes ranges of zeros in files. */
final class Zeros {

  private static final int CHUNK = 256 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(CHUNK).asReadOnlyBuffer();

  private Zeros() {
  }

  /** Fills a range of a file with zeros. */
  static void write(Disk.DiskFile file, long from, long to) throws IOException {
    for (long at = from; at < to; at += CHUNK) {
      file.write(at, ZEROS.duplicate().limit((int) Math.min(CHUNK, to - at)));
    }
  }

  /** The offset of the first byte from {@code from} on that is not zero; the end of the file if there is none. */
  static long startOfContent(Disk.DiskFile file, long from) throws IOException {
    long size = file.size();
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.max(0, Math.min(CHUNK, size - from)));
    for (long at = from; at < size; at += CHUNK) {
      file.read(at, chunk.clear());
      int offset = chunk.flip().mismatch(ZEROS.duplicate().limit(chunk.limit()));
      if (offset >= 0) {
        return at + offset;
      }
    }
    return Math.max(from, size);
  }

  /** The end of the last byte from {@code from} on that is not zero; {@code from} if there is none. */
  static long endOfContent(Disk.DiskFile file, long from) throws IOException {
    long size = file.size();
    long end = from;
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.max(0, Math.min(CHUNK, size - from)));
    for (long at = from; at < size; at += CHUNK) {
      file.read(at, chunk.clear());
      chunk.flip();
      for (int i = chunk.limit() - 1; i >= 0; i--) {
        if (chunk.get(i) != 0) {
          end = at + i + 1;
          break;
        }
      }
    }
    return end;
  }
}
