package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.internal.memory.ObjectSizes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a decoded value retains. The same value always has the same estimate. */
public final class ValueSizes {

  private static final long OPTIONAL = ObjectSizes.object(1, 0);
  private static final long BOXED_INT = ObjectSizes.object(0, 4);
  private static final long BOXED_LONG = ObjectSizes.object(0, 12);
  /** The estimated size of a date, a time, a UUID or a duration. */
  private static final long SMALL_OBJECT = ObjectSizes.object(0, 12);
  private static final long JSON_OBJECT = ObjectSizes.object(1, 0) + ObjectSizes.object(6, 20);
  private static final long JSON_MEMBER = ObjectSizes.object(5, 4);
  private static final long JSON_ARRAY = ObjectSizes.object(1, 0) + ObjectSizes.object(1, 8);
  private static final int MIN_HASH_SLOTS = 16;
  private static final int MIN_LIST_SLOTS = 10;
  /**
   * The keys of a JSON object with at most this many members count as free, because parsers share field names. The keys
   * of a larger object are probably data, which is not shared.
   */
  private static final int MAX_SHARED_NAMES = 16;
  /**
   * The real size of a URI, or of a value with a codec, is unknown. It is estimated as this multiple of the size of its
   * text.
   */
  private static final int COPIES_OF_TEXT = 2;

  private ValueSizes() {
  }

  /**
   * Estimates the heap of a value. {@code containers} supplies the estimate for each collection or cell in the value.
   */
  public static long of(TypeSerializer serializer, @Nullable Object value,
                        ToLongBiFunction<TypeSerializer, Object> containers) {
    if (value == null || serializer instanceof EnumSerializer) {
      return 0;
    } else if (serializer instanceof ScalarSerializer scalar) {
      return scalar.isCustom() && !(value instanceof UnreadableValue) ? ofCustom(scalar, value) : ofScalar(value);
    } else if (serializer instanceof ObjectSerializer record) {
      return ofRecord(record, value, containers);
    } else if (serializer instanceof OptionalSerializer optional) {
      Object content = ((Optional<?>) value).orElse(null);
      return content == null ? 0 : OPTIONAL + of(optional.element(), content, containers);
    } else if (serializer instanceof PolymorphicSerializer sealed) {
      return of(sealed.ofValue(value), value, containers);
    }
    return serializer instanceof VertxJsonSerializer ? ofJson(value) : containers.applyAsLong(serializer, value);
  }

  /**
   * Estimates how much the heap grows when {@code value} replaces {@code old}. Fields in which both have the same
   * object are not visited.
   */
  @SuppressWarnings("ReferenceEquality") // the same instance takes no more heap
  public static long growth(TypeSerializer serializer, @Nullable Object value, @Nullable Object old,
                            ToLongBiFunction<TypeSerializer, Object> containers) {
    if (value == old) {
      return 0;
    } else if (value == null || old == null || !(serializer instanceof ObjectSerializer)) {
      return of(serializer, value, containers) - of(serializer, old, containers);
    }
    List<ObjectSerializer.Part> parts = ((ObjectSerializer) serializer).parts();
    long bytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      ObjectSerializer.Part part = parts.get(i);
      if (part.primitiveBytes() == 0) {
        bytes += growth(part.serializer(), part.get(value), part.get(old), containers);
      }
    }
    return bytes;
  }

  /** True for a number, a text, bytes, or a value with a codec. */
  public static boolean isScalar(TypeSerializer serializer) {
    return serializer instanceof ScalarSerializer;
  }

  private static long ofRecord(ObjectSerializer record, Object value,
                               ToLongBiFunction<TypeSerializer, Object> containers) {
    List<ObjectSerializer.Part> parts = record.parts();
    long bytes = 0;
    int references = 0;
    int primitiveBytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      ObjectSerializer.Part part = parts.get(i);
      primitiveBytes += part.primitiveBytes();
      if (part.primitiveBytes() == 0) {
        references++;
        bytes += of(part.serializer(), part.get(value), containers);
      }
    }
    return bytes + ObjectSizes.object(references, primitiveBytes);
  }

  private static long ofCustom(ScalarSerializer codec, Object value) {
    try {
      return COPIES_OF_TEXT * ObjectSizes.string(codec.format().apply(value));
    } catch (RuntimeException e) {
      // an estimate must not stop a server
      return SMALL_OBJECT;
    }
  }

  private static long ofScalar(Object value) {
    return switch (value) {
      case String text -> ObjectSizes.string(text);
      case Long number -> number == number.byteValue() ? 0 : BOXED_LONG;
      case Integer number -> number == number.byteValue() ? 0 : BOXED_INT;
      case Boolean _ -> 0;
      case byte[] bytes -> ObjectSizes.array(bytes.length);
      case Buffer buffer -> ObjectSizes.buffer(buffer.length());
      case BigDecimal decimal ->
        ObjectSizes.object(2, 16) + (decimal.precision() > 18 ? ofScalar(decimal.unscaledValue()) : 0);
      case BigInteger number -> ObjectSizes.object(1, 20) + ObjectSizes.array(number.bitLength() / Byte.SIZE + 4);
      case URI uri -> ObjectSizes.object(16, 8) + COPIES_OF_TEXT * ObjectSizes.string(uri.toString());
      case ZonedDateTime _, OffsetDateTime _ -> 4 * SMALL_OBJECT;
      case LocalDateTime _ -> 3 * SMALL_OBJECT;
      case null, default -> SMALL_OBJECT;
    };
  }

  private static long ofJson(@Nullable Object node) {
    long bytes = 0;
    if (node instanceof JsonObject object) {
      for (Map.Entry<String, Object> member : object.getMap().entrySet()) {
        bytes += JSON_MEMBER + ofJson(member.getValue())
          + (object.size() > MAX_SHARED_NAMES ? ObjectSizes.string(member.getKey()) : 0);
      }
      return bytes + JSON_OBJECT + slots(object.size(), Math.max(MIN_HASH_SLOTS, 2L * object.size()));
    } else if (node instanceof JsonArray array) {
      for (Object element : array.getList()) {
        bytes += ofJson(element);
      }
      return bytes + JSON_ARRAY + slots(array.size(), Math.max(MIN_LIST_SLOTS, array.size() + array.size() / 4L));
    }
    return node == null ? 0 : ofScalar(node);
  }

  private static long slots(int size, long slots) {
    return size == 0 ? 0 : ObjectSizes.array(slots * ObjectSizes.REFERENCE);
  }
}
