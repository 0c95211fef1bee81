package io.rafty.vertx.http.wire;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.entries.Entries;
import io.rafty.vertx.entries.EntryRun;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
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
  private static final ThreadLocal<ByteBuffer> STAGES = ThreadLocal.withInitial(() -> ByteBuffer.allocate(STAGE_BYTES));

  private final ByteBuffer stage = STAGES.get().clear();
  private final CRC32C crc = new CRC32C();
  private final Buffer out;
  private final int version;

  WireWriter(Buffer out, int version) {
    this.out = out;
    this.version = version;
  }

  int version() {
    return version;
  }

  void octet(int value) {
    room(1).put((byte) value);
  }

  void flag(boolean value) {
    octet(value ? 1 : 0);
  }

  /** An enum as its ordinal: the order of constants is part of the format. */
  void choice(Enum<?> value) {
    octet(value.ordinal());
  }

  void count(int value) {
    room(Integer.BYTES).putInt(value);
  }

  void number(long value) {
    room(Long.BYTES).putLong(value);
  }

  void text(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    count(bytes.length);
    if (bytes.length <= STAGE_BYTES) {
      room(bytes.length).put(bytes);
    } else {
      rest(Buffer.buffer(bytes));
    }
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
      int piece = Math.min(length - at, room(1).remaining());
      value.getBytes(at, at + piece, stage.array(), stage.position());
      stage.position(stage.position() + piece);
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
  void entries(Entries entries) {
    count(entries.size());
    for (int i = 0; i < entries.runCount(); i++) {
      EntryRun run = entries.run(i);
      int start = run.start(run.firstIndex());
      int length = run.start(run.lastIndex() + 1) - start;
      if (length <= stage.remaining()) {
        stage.put(run.memory().array(), start, length);
      } else {
        flush();
        append(run.memory().array(), start, length);
      }
    }
  }

  /** Returns the checksum of all that was written. Must be called before the thread writes anything else. */
  int end() {
    flush();
    return (int) crc.getValue();
  }

  private ByteBuffer room(int bytes) {
    if (stage.remaining() < bytes) {
      flush();
    }
    return stage;
  }

  private void flush() {
    append(stage.array(), 0, stage.position());
    stage.clear();
  }

  private void append(byte[] array, int start, int length) {
    crc.update(array, start, length);
    out.appendBytes(array, start, length);
  }
}
