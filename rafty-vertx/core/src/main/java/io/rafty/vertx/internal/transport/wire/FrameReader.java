package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;

/**
 * Splits the arriving bytes into frames. A frame that arrives in one piece is a slice of it. One that is spread over
 * several is copied once, when it is complete, so the length that a sender announces never allocates memory.
 */
public final class FrameReader {

  private static final int MIN_MESSAGE = 2;
  /** Pieces below this size are joined at once: each takes more than a hundred bytes besides its own. */
  private static final int TINY = 1 << 10;
  private static final Buffer NOTHING = Buffer.buffer();

  private final int maxMessage;
  private final Deque<ArrayBackedBuffer> pieces = new ArrayDeque<>(2);
  private final CRC32C crc = new CRC32C();
  /** How many bytes of the first piece are read already. */
  private int read;
  private int unread;
  private long id;
  private Buffer message = NOTHING;

  public FrameReader(int maxMessage) {
    this.maxMessage = maxMessage;
  }

  public void add(Buffer piece) {
    ArrayBackedBuffer last = pieces.peekLast();
    unread += piece.length();
    if (last != null && last.length() < TINY && piece.length() < TINY) {
      pieces.removeLast();
      pieces.add(ArrayBackedBuffer.of(Buffer.buffer(last.length() + piece.length())
        .appendBytes(last.array(), last.start(), last.length()).appendBuffer(piece)));
    } else if (piece.length() > 0) {
      pieces.add(ArrayBackedBuffer.of(piece));
    }
  }

  /** Moves to the next frame, if it is complete. If there are no more bytes, this releases the memory. */
  public boolean next() {
    message = NOTHING;
    if (unread < Frames.LENGTH_BYTES) {
      return false;
    }
    int length = announced();
    if (length < Frames.ID_BYTES + MIN_MESSAGE || length - Frames.ID_BYTES > maxMessage) {
      throw new MalformedMessageException("a frame of " + length + " bytes; allowed: " + (Frames.ID_BYTES + MIN_MESSAGE)
        + " to " + (Frames.ID_BYTES + (long) maxMessage) + ", from the options maxBytesPerAppend and maxCommandBytes");
    }
    if (unread - Frames.LENGTH_BYTES < length) {
      return false;
    }
    ArrayBackedBuffer frame = first(Frames.LENGTH_BYTES + length);
    int start = frame.start() + read + Frames.LENGTH_BYTES;
    int end = start + length;
    id = ArrayBackedBuffer.longAt(frame.array(), start);
    boolean checked = Frames.hasChecksum(frame.array()[start + Frames.ID_BYTES]);
    message = frame.slice(start + Frames.ID_BYTES, checked ? checked(frame.array(), start, end) : end);
    unread -= Frames.LENGTH_BYTES + length;
    skip(Frames.LENGTH_BYTES + length);
    return true;
  }

  private int announced() {
    ArrayBackedBuffer piece = first(Frames.LENGTH_BYTES);
    return ArrayBackedBuffer.intAt(piece.array(), piece.start() + read);
  }

  /** The first piece, after so many of the unread bytes have been brought together in it. */
  private ArrayBackedBuffer first(int length) {
    ArrayBackedBuffer piece = pieces.element();
    if (piece.length() - read >= length) {
      return piece;
    }
    ArrayBackedBuffer joined = ArrayBackedBuffer.allocate(length);
    for (int at = 0; at < length; ) {
      piece = pieces.element();
      int count = Math.min(length - at, piece.length() - read);
      System.arraycopy(piece.array(), piece.start() + read, joined.array(), at, count);
      at += count;
      skip(count);
    }
    if (read > 0) {
      piece = pieces.remove();
      pieces.addFirst(ArrayBackedBuffer.of(piece.slice(piece.start() + read, piece.end())));
    }
    pieces.addFirst(joined);
    read = 0;
    return joined;
  }

  private void skip(int count) {
    read += count;
    if (read == pieces.element().length()) {
      pieces.remove();
      read = 0;
    }
  }

  /** Checks the frame that has these bytes after its length. Returns where its message ends. */
  private int checked(byte[] array, int start, int end) {
    int last = end - Integer.BYTES;
    crc.reset();
    crc.update(array, start, last - start);
    if (last < start + Frames.ID_BYTES || ArrayBackedBuffer.intAt(array, last) != (int) crc.getValue()) {
      throw new MalformedMessageException("a frame of " + (Frames.LENGTH_BYTES + end - start) + " bytes has a wrong"
        + " checksum, so it was corrupted in transit: check the network and the network cards");
    }
    return last;
  }

  /** The bytes of memory in use. */
  public int held() {
    return read + unread;
  }

  public long id() {
    return id;
  }

  public Buffer message() {
    return message;
  }
}
