package io.rafty.vertx.service.internal.json;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit hash of the content of a {@linkplain TypeSerializer#isMutableValue mutable value}. It takes one pass over
 * the value, and is never stored. As in {@code JsonObject.equals}, the order of fields does not matter.
 */
public final class Fingerprint {

  /** An odd number with evenly spread bits: 2<sup>64</sup> divided by the golden ratio. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
  /** The memory of an empty map or list, and of one entry. A copy shares its strings and numbers with the original. */
  private static final int CONTAINER_BYTES = 128;
  private static final int ENTRY_BYTES = 48;

  private final LongConsumer parts;
  private final long hash;
  private long bytes;

  public Fingerprint(TypeSerializer serializer, Object value) {
    this(serializer, value, part -> { });
  }

  /** Also passes the hash of the value, and of each JSON object and array within it, to {@code parts}. */
  public Fingerprint(TypeSerializer serializer, Object value, LongConsumer parts) {
    this.parts = parts;
    if (serializer instanceof ScalarSerializer scalar) {
      this.hash = scalar.isCustom() ? ofCustom(scalar, value)
        : ofBytes(value instanceof Buffer buffer ? buffer.getBytes() : (byte[]) value);
      parts.accept(hash);
    } else {
      this.hash = ofJson(value);
    }
  }

  public long hash() {
    return hash;
  }

  /** An estimate of the memory that a copy of the value takes. */
  public long bytes() {
    return bytes;
  }

  private long ofCustom(ScalarSerializer serializer, Object value) {
    String text;
    try {
      text = serializer.format().apply(value);
    } catch (RuntimeException e) {
      // the handler has left the value in a state that its codec rejects, which matters only if it is stored
      return 0;
    }
    bytes += 2L * text.length();
    return ofText('"', text);
  }

  private long ofBytes(byte[] content) {
    bytes += content.length;
    CRC32 low = new CRC32();
    CRC32C high = new CRC32C();
    low.update(content);
    high.update(content);
    return mix((high.getValue() << Integer.SIZE) | low.getValue(), content.length);
  }

  private long ofJson(@Nullable Object node) {
    long result;
    switch (node) {
      case JsonObject object -> {
        result = '{';
        for (Map.Entry<String, Object> field : object.getMap().entrySet()) {
          // the getter is slow, and is needed only to convert a value such as a Map or an Instant
          Object value = field.getValue();
          result += mix(ofText('"', String.valueOf(field.getKey())),
            ofJson(value instanceof String || value instanceof Number ? value : object.getValue(field.getKey())));
        }
        bytes += CONTAINER_BYTES + (long) ENTRY_BYTES * object.size();
      }
      case JsonArray array -> {
        result = '[';
        for (int i = 0; i < array.size(); i++) {
          result = mix(result, ofJson(array.getValue(i)));
        }
        bytes += CONTAINER_BYTES + (long) Long.BYTES * array.size();
      }
      case Number whole when whole instanceof Integer || whole instanceof Long -> {
        return mix('0', whole.longValue());
      }
      case null, default -> {
        return ofText(node instanceof CharSequence ? '"' : ' ', String.valueOf(node));
      }
    }
    parts.accept(result);
    return result;
  }

  private static long ofText(char kind, String text) {
    long result = kind;
    for (int i = 0; i < text.length(); i++) {
      result = (result ^ text.charAt(i)) * MULTIPLIER;
    }
    return mix(result, text.length());
  }

  private static long mix(long before, long next) {
    long product = (before * MULTIPLIER + next) * MULTIPLIER;
    return product ^ (product >>> Integer.SIZE);
  }
}
