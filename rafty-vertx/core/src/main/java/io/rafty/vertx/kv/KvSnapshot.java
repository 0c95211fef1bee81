package io.rafty.vertx.kv;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The format of a snapshot: one byte for the format; for each key the length of the key, the key, its version, the
 * length of its value, and the value; at the end -1 and the number of keys. Format 2 is written only if new
 * versions have an offset, which then follows the first byte.
 */
final class KvSnapshot {

  private static final byte WITHOUT_OFFSET = 1;
  private static final byte FORMAT = 2;
  private static final int END = -1;
  private static final int FULL_BYTES = 64 << 10;

  private KvSnapshot() {
  }

  /** The chunks of the current values, which may be changed while the chunks are read. */
  static ChunkSource of(Values values) {
    Supplier<Optional<Map.Entry<String, Values.Versioned>>> rest = values.beginSnapshot();
    return new ChunkSource() {

      private Buffer chunk = values.versionOffset() == 0 ? Buffer.buffer().appendByte(WITHOUT_OFFSET)
        : Buffer.buffer().appendByte(FORMAT).appendLong(values.versionOffset());
      private long count;
      private boolean ended;

      @Override
      public Future<Optional<Buffer>> next() {
        while (!ended && chunk.length() < FULL_BYTES) {
          rest.get().ifPresentOrElse(entry -> {
            append(chunk, entry);
            count++;
          }, () -> {
            ended = true;
            chunk.appendInt(END).appendLong(count);
          });
        }
        Buffer full = chunk;
        chunk = Buffer.buffer();
        return Future.succeededFuture(Optional.of(full).filter(bytes -> bytes.length() > 0));
      }

      @Override
      public void close() {
        values.endSnapshot();
      }
    };
  }

  private static void append(Buffer to, Map.Entry<String, Values.Versioned> entry) {
    byte[] key = entry.getKey().getBytes(StandardCharsets.UTF_8);
    Buffer value = entry.getValue().value();
    to.appendInt(key.length).appendBytes(key).appendLong(entry.getValue().version())
      .appendInt(value.length()).appendBuffer(value);
  }

  /** Reads all values. Fails with {@link IllegalArgumentException} if the snapshot is not complete and valid. */
  static Future<Values> read(ChunkSource chunks) {
    Parser parser = new Parser();
    return chunks.forEach(parser::take).map(done -> parser.whole());
  }

  private static final class Parser {

    private final Values values = new Values();
    private Buffer rest = Buffer.buffer();
    private boolean begun;
    private boolean ended;

    /** The values, after the last chunk. */
    private Values whole() {
      if (!ended) {
        throw broken("it ends too early");
      }
      return values;
    }

    private static IllegalArgumentException broken(String why) {
      return new IllegalArgumentException("not a snapshot of a key-value store: " + why);
    }

    private void take(Buffer chunk) {
      Buffer bytes = rest.length() == 0 ? chunk : rest.appendBuffer(chunk);
      int at = 0;
      if (!begun) {
        at = takeHead(bytes);
        begun = at > 0;
      }
      int size = takeOne(bytes, at);
      while (size > 0) {
        at += size;
        size = takeOne(bytes, at);
      }
      rest = bytes.getBuffer(at, bytes.length());
    }

    /** Takes what precedes the records. Returns its size, or 0 if it has not arrived completely. */
    private int takeHead(Buffer bytes) {
      if (bytes.length() > 0 && bytes.getByte(0) == WITHOUT_OFFSET) {
        return 1;
      } else if (bytes.length() > 0 && bytes.getByte(0) != FORMAT) {
        throw broken("its format is " + bytes.getByte(0) + " and should be 1 or " + FORMAT
          + ": start the server with the version that wrote it");
      } else if (bytes.length() < 1 + Long.BYTES) {
        return 0;
      }
      values.versionOffset(bytes.getLong(1));
      return 1 + Long.BYTES;
    }

    /** Takes the record at this position. Returns its size, or 0 if it has not arrived completely. */
    private int takeOne(Buffer bytes, int at) {
      int left = bytes.length() - at;
      if (left > 0 && ended) {
        throw broken("there are bytes after its end");
      }
      if (left < 12) {
        return 0;
      }
      int key = bytes.getInt(at);
      if (key == END) {
        ended = true;
        if (bytes.getLong(at + 4) != values.size()) {
          throw broken("it has " + values.size() + " keys and should have " + bytes.getLong(at + 4));
        }
        return 12;
      }
      if (key < 0) {
        throw broken("a key has the length " + key);
      }
      if (left < 16L + key) {
        return 0;
      }
      int value = bytes.getInt(at + 12 + key);
      if (value < 0) {
        throw broken("a value has the length " + value);
      }
      if (left < 16L + key + value) {
        return 0;
      }
      int valueAt = at + 16 + key;
      values.set(bytes.getString(at + 4, at + 4 + key, "UTF-8"),
        Optional.of(new Values.Versioned(bytes.getLong(at + 4 + key), bytes.getBuffer(valueAt, valueAt + value))));
      return 16 + key + value;
    }
  }
}
