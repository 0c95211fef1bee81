package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/**
 * Appends fields to a buffer, in big-endian order. A length precedes each field of variable size. The bytes pass
 * through a small array of the thread: it takes numbers faster than a buffer does, and a checksum can be made of it.
 */
final class WireWriter {

  private static final int STAGE_BYTES = 8 << 10;
  private static final ThreadLocal<byte[]> STAGES = ThreadLocal.withInitial(() -> new byte[STAGE_BYTES]);

  private final byte[] stage = STAGES.get();
  private final CRC32C crc = new CRC32C();
  private final Buffer out;
  private final int version;
  private int staged;

  WireWriter(Buffer out, int version) {
    this.out = out;
    this.version = version;
  }

  int version() {
    return version;
  }

  void octet(int value) {
    stage[take(1)] = (byte) value;
  }

  void flag(boolean value) {
    octet(value ? 1 : 0);
  }

  /** An enum as its ordinal: the order of constants is part of the format. */
  void choice(Enum<?> value) {
    octet(value.ordinal());
  }

  void count(int value) {
    ArrayBackedBuffer.putInt(stage, take(Integer.BYTES), value);
  }

  void number(long value) {
    ArrayBackedBuffer.putLong(stage, take(Long.BYTES), value);
  }

  void text(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    count(bytes.length);
    write(bytes, 0, bytes.length);
  }

  void server(ServerId value) {
    text(value.name());
    number(value.incarnation());
  }

  void bytes(Buffer value) {
    count(value.length());
    rest(value);
  }

  /** The last field, which needs no length. */
  void rest(Buffer value) {
    for (int at = 0, length = value.length(); at < length;) {
      int piece = Math.min(length - at, STAGE_BYTES);
      value.getBytes(at, at + piece, stage, take(piece));
      at += piece;
    }
  }

  <T> void list(List<T> values, BiConsumer<WireWriter, T> element) {
    count(values.size());
    for (T value : values) {
      element.accept(this, value);
    }
  }

  /** A list of entries. They are encoded already. */
  void entries(EncodedEntryList entries) {
    count(entries.size());
    for (int i = 0; i < entries.runCount(); i++) {
      EncodedEntryRange run = entries.run(i);
      int start = run.start(run.firstIndex());
      write(run.memory().array(), start, run.start(run.lastIndex() + 1) - start);
    }
  }

  /** Returns the checksum of all that was written. Must be called before the thread writes anything else. */
  int end() {
    flush();
    return (int) crc.getValue();
  }

  private void write(byte[] array, int start, int length) {
    if (length <= STAGE_BYTES - staged) {
      System.arraycopy(array, start, stage, take(length), length);
    } else {
      flush();
      append(array, start, length);
    }
  }

  /** Returns the position of so many bytes on the stage, which the caller must fill. */
  private int take(int bytes) {
    if (STAGE_BYTES - staged < bytes) {
      flush();
    }
    staged += bytes;
    return staged - bytes;
  }

  private void flush() {
    append(stage, 0, staged);
    staged = 0;
  }

  private void append(byte[] array, int start, int length) {
    crc.update(array, start, length);
    out.appendBytes(array, start, length);
  }
}
