package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Reads fields from a buffer, and trusts none of them: it compares every length with the remaining bytes before it
 * allocates memory. Any error is a {@link MalformedMessageException}.
 */
final class WireReader {

  /** What Java decodes invalid UTF-8 to. */
  private static final char REPLACEMENT = 0xFFFD;
  private static final List<Boolean> FLAGS = List.of(false, true);

  private final ArrayBackedBuffer in;
  private final byte[] array;
  /** A position in the array. */
  private int at;

  WireReader(Buffer message) {
    this.in = ArrayBackedBuffer.of(message);
    this.array = in.array();
    this.at = in.start();
  }

  private void need(String field, long bytes) {
    if (bytes > in.end() - at) {
      throw malformed(field + " needs " + bytes + " bytes and " + (in.end() - at) + " are left");
    }
  }

  MalformedMessageException malformed(String what) {
    return new MalformedMessageException(what + ", at byte " + (at - in.start()) + " of " + in.length());
  }

  int octet(String field) {
    need(field, 1);
    return Byte.toUnsignedInt(array[at++]);
  }

  boolean flag(String field) {
    return choice(field, FLAGS);
  }

  <E> E choice(String field, List<E> values) {
    need(field, 1);
    int ordinal = Byte.toUnsignedInt(array[at]);
    if (ordinal >= values.size()) {
      throw malformed(field + " is " + ordinal + " and must be below " + values.size());
    }
    at++;
    return values.get(ordinal);
  }

  int count(String field) {
    need(field, 4);
    int value = ArrayBackedBuffer.intAt(array, at);
    if (value < 0) {
      throw malformed(field + " is negative: " + value);
    }
    at += 4;
    return value;
  }

  /** The number of elements that follow, with at least {@code minBytes} each. */
  private int count(String field, int minBytes) {
    int count = count(field);
    need(field, (long) count * minBytes);
    return count;
  }

  long number(String field) {
    need(field, 8);
    long value = ArrayBackedBuffer.longAt(array, at);
    if (value < 0) {
      throw malformed(field + " is negative: " + value);
    }
    at += 8;
    return value;
  }

  String text(String field) {
    int length = count(field, 1);
    String value = new String(array, at, length, StandardCharsets.UTF_8);
    // otherwise an id would change when it is encoded again
    if (value.indexOf(REPLACEMENT) >= 0
      && !Arrays.equals(Arrays.copyOfRange(array, at, at + length), value.getBytes(StandardCharsets.UTF_8))) {
      throw malformed(field + " is not UTF-8");
    }
    at += length;
    return value;
  }

  ServerId server(String field) {
    return new ServerId(text(field), number(field));
  }

  /** A slice of the message, not a copy: it keeps the whole message in memory. */
  Buffer bytes(String field) {
    int length = count(field, 1);
    at += length;
    return in.slice(at - length, at);
  }

  /** As {@link #bytes}, for a value that may be kept for long. */
  Buffer copy(String field) {
    int length = count(field, 1);
    at += length;
    return in.copy(at - length, at);
  }

  /** The remaining bytes, as a slice. */
  Buffer rest() {
    Buffer rest = in.slice(at, in.end());
    at = in.end();
    return rest;
  }

  /** Reads a list whose elements have at least {@code minBytes} each, so that a wrong count allocates no memory. */
  <T> List<T> list(String field, int minBytes, Function<WireReader, T> element) {
    int count = count(field, minBytes);
    List<T> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(element.apply(this));
    }
    return values;
  }

  /** A list of entries, which keeps the whole message in memory. */
  EncodedEntryList entries(String field) {
    int count = count(field, EncodedEntryRange.HEADER_BYTES);
    if (count == 0) {
      return EncodedEntryList.NONE;
    }
    EncodedEntryList entries = EncodedEntryList.read(in, at, count);
    at += (int) entries.encodedBytes();
    return entries;
  }

  /** True if at least {@code minBytes} are left. Optional fields are at the end of a message. */
  boolean more(int minBytes) {
    return in.end() - at >= minBytes;
  }

  void end() {
    if (at != in.end()) {
      throw malformed((in.end() - at) + " bytes too many");
    }
  }
}
