package io.rafty.vertx.internal.transport.wire;

import io.vertx.core.buffer.Buffer;

/**
 * Writes frames: the length of the rest, the correlation id, and the message. From version 2 on, a CRC32C of id and
 * message follows, since the checksum of TCP lets some damage pass.
 */
public final class Frames {

  /** The id of the frame with which a server explains why it ends the exchange; it answers no request. */
  public static final long FAREWELL = 0;

  /** The content type of messages between servers, and of their frames. */
  public static final String OF_SERVERS = "application/x-rafty";

  /** The content type of the frames of a client's exchange. */
  public static final String OF_CLIENTS = "application/x-rafty-client";

  /** In place of the name of a group, for a server that has a single node. */
  public static final String NO_GROUP = "";

  public static final int LENGTH_BYTES = 4;
  public static final int ID_BYTES = 8;

  private static final int LARGEST_GUESS = 256 << 10;

  private Frames() {
  }

  /** Creates the buffer for the next turn, as large as the last one, so that it will probably not have to grow. */
  public static Buffer next(int lastTurn) {
    return Buffer.buffer(Math.min(LARGEST_GUESS, lastTurn));
  }

  /** Appends a frame and returns the size of its message. */
  public static <T> int append(Buffer out, int version, long id, WireMessageType<T> kind, T message) {
    return append(out, version, id, NO_GROUP, kind, message);
  }

  /** Appends a frame for a group, and returns the size of its message. */
  public static <T> int append(Buffer out, int version, long id, String group, WireMessageType<T> kind, T message) {
    int start = out.length();
    WireWriter writer = new WireWriter(out.appendInt(0), version);
    writer.number(id);
    if (!group.equals(NO_GROUP)) {
      // the message itself follows
      WireMessageType.ADDRESSED.write(writer, new Addressed(group, Buffer.buffer()));
    }
    kind.write(writer, message);
    int checksum = writer.end();
    if (hasChecksum(version)) {
      out.appendInt(checksum);
    }
    int length = out.length() - start - LENGTH_BYTES;
    out.setInt(start, length);
    return length - ID_BYTES;
  }

  public static boolean hasChecksum(int version) {
    return version >= WireVersion.CHECKSUMS && version <= WireVersion.NEWEST;
  }
}
