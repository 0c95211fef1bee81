package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Writes and reads the fields of commands, queries, replies and snapshots. */
public final class Bytes {

  private Bytes() {
  }

  public static Buffer text(Buffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return out.appendInt(bytes.length).appendBytes(bytes);
  }

  /** A key as the state keeps it: one character for each byte, which is compact, and sorts as the bytes do. */
  public static String toKey(Buffer bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  public static Buffer ofKey(String key) {
    return Buffer.buffer(keyBytes(key));
  }

  public static byte[] keyBytes(String key) {
    return key.getBytes(StandardCharsets.ISO_8859_1);
  }

  static Buffer key(Buffer out, String key) {
    return out.appendInt(key.length()).appendBytes(keyBytes(key));
  }

  public static Buffer blob(Buffer out, Buffer bytes) {
    return out.appendInt(bytes.length()).appendBuffer(bytes);
  }

  static Buffer maybe(Buffer out, Optional<Buffer> bytes) {
    return bytes.map(there -> blob(out, there)).orElseGet(() -> out.appendInt(-1));
  }

  /** The length of a text in UTF-8. */
  public static int length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Reads the fields. Fails with {@link IllegalArgumentException} if the bytes have another form. */
  public static final class In {

    private final Buffer in;
    private int at;

    public In(Buffer in) {
      this.in = in;
    }

    /** Reads the first byte, which must name this format. */
    In ofFormat(byte known) {
      if (octet() != known) {
        throw new IllegalArgumentException("the format is " + in.getByte(0) + ", known is " + known);
      }
      return this;
    }

    private int need(int bytes) {
      if (bytes < 0 || bytes > in.length() - at) {
        throw new IllegalArgumentException(bytes + " bytes were expected at offset " + at + " of " + in.length());
      }
      at += bytes;
      return at - bytes;
    }

    public byte octet() {
      return in.getByte(need(Byte.BYTES));
    }

    public int count() {
      return in.getInt(need(Integer.BYTES));
    }

    public long number() {
      return in.getLong(need(Long.BYTES));
    }

    public String text() {
      int length = count();
      int from = need(length);
      return in.getString(from, from + length, "UTF-8");
    }

    String key() {
      return new String(bytes(), StandardCharsets.ISO_8859_1);
    }

    byte[] bytes() {
      int length = count();
      int from = need(length);
      return in.getBytes(from, from + length);
    }

    /** Returns a copy, because the original may be a small part of a large buffer. */
    public Buffer blob() {
      int length = count();
      int from = need(length);
      return in.getBuffer(from, from + length);
    }

    Optional<Buffer> maybe() {
      if (count() == -1) {
        return Optional.empty();
      }
      at -= Integer.BYTES;
      return Optional.of(blob());
    }

    <E extends Enum<E>> E oneOf(E[] values) {
      int number = octet();
      if (number < 0 || number >= values.length) {
        throw new IllegalArgumentException("the number of a kind must be below " + values.length + ", not " + number);
      }
      return values[number];
    }

    public void end() {
      if (at != in.length()) {
        throw new IllegalArgumentException("there are " + (in.length() - at) + " bytes after the end");
      }
    }
  }
}
