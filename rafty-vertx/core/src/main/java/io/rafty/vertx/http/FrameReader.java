package io.rafty.vertx.http;

import io.vertx.core.buffer.Buffer;

/**
 * Splits the arriving bytes into frames. A frame that arrives in one piece is a slice of it; only a frame that is
 * spread over several pieces is copied.
 */
final class FrameReader {

  private static final int MIN_MESSAGE = 2;
  private static final int TRUSTED_TIMES = 4;
  private static final Buffer NOTHING = Buffer.buffer();

  private final int maxMessage;
  private Buffer buffered = NOTHING;
  private int at;
  /** True if there are no slices of the buffer, so that it may grow. */
  private boolean own;
  private int room;
  private long id;
  private Buffer message = NOTHING;

  FrameReader(int maxMessage) {
    this.maxMessage = maxMessage;
  }

  void add(Buffer piece) {
    if (at == buffered.length()) {
      buffered = piece;
      own = false;
    } else if (own && at == 0 && buffered.length() + piece.length() <= room) {
      buffered.appendBuffer(piece);
      return;
    } else {
      int needed = buffered.length() - at + piece.length();
      room = Math.max(needed, expected(needed));
      buffered = Buffer.buffer(room).appendBuffer(buffered, at, buffered.length() - at).appendBuffer(piece);
      own = true;
    }
    at = 0;
  }

  /** The expected size of the incomplete frame. It is limited, since the sender's announcement may be wrong. */
  private int expected(int arrived) {
    int promised = buffered.length() - at < Frames.LENGTH_BYTES ? 0 : buffered.getInt(at);
    return (int) Math.min((long) arrived * TRUSTED_TIMES,
      Math.max(0, Math.min(promised, maxMessage)) + Frames.LENGTH_BYTES + Frames.ID_BYTES);
  }

  /** Moves to the next frame, if it is complete. If there are no more bytes, this releases the memory. */
  boolean next() {
    message = NOTHING;
    int available = buffered.length() - at;
    if (available == 0) {
      buffered = NOTHING;
      at = 0;
      own = false;
    }
    if (available < Frames.LENGTH_BYTES) {
      return false;
    }
    int length = buffered.getInt(at);
    if (length < Frames.ID_BYTES + MIN_MESSAGE || length - Frames.ID_BYTES > maxMessage) {
      throw new MalformedMessageException("a frame of " + length + " bytes; allowed: "
        + (Frames.ID_BYTES + MIN_MESSAGE) + " to " + (Frames.ID_BYTES + (long) maxMessage)
        + ", from the options maxBytesPerAppend and maxCommandBytes");
    }
    if (available - Frames.LENGTH_BYTES < length) {
      return false;
    }
    id = buffered.getLong(at + Frames.LENGTH_BYTES);
    int end = at + Frames.LENGTH_BYTES + length;
    int start = at + Frames.LENGTH_BYTES + Frames.ID_BYTES;
    message = buffered.slice(start, Frames.hasChecksum(buffered.getByte(start)) ? checked(start, end) : end);
    at = end;
    return true;
  }

  /** Checks the frame that has these bytes after its id. Returns where its message ends. */
  private int checked(int start, int end) {
    int last = end - Integer.BYTES;
    if (last < start || buffered.getInt(last) != WireWriter.checksum(buffered, start - Frames.ID_BYTES, last)) {
      throw new MalformedMessageException("a frame of " + (end - at) + " bytes has a wrong checksum, so it was changed"
        + " on its way: check the network and its cards");
    }
    return last;
  }

  /** The bytes of memory in use, which may be more than have arrived of a frame. */
  int held() {
    return own ? Math.max(room, buffered.length()) : buffered.length();
  }

  long id() {
    return id;
  }

  Buffer message() {
    return message;
  }
}
