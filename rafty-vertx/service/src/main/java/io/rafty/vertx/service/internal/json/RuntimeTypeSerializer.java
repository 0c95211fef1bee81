package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a response that has no declared type, using the runtime class of each object in it. An object has the same
 * JSON as in a declared result, except that the subtype of a sealed interface is not wrapped in its name.
 *
 * @param serializers finds the serializer of an object that is neither a collection nor JSON
 */
public record RuntimeTypeSerializer(Function<Object, TypeSerializer> serializers) implements TypeSerializer {

  /**
   * Returns the class under which the value's serializer is found. It differs from the runtime class for a
   * {@code Buffer}, a {@code ZoneId}, and an enum constant with a body.
   */
  public static Class<?> declaredClass(Object value) {
    if (value instanceof Enum<?> constant) {
      return constant.getDeclaringClass();
    }
    return value instanceof Buffer ? Buffer.class : value instanceof ZoneId ? ZoneId.class : value.getClass();
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    switch (value) {
      case Optional<?> optional -> write(out, optional.orElse(null), rules);
      case Map<?, ?> map -> writeMap(out, map, false, rules);
      case JsonObject object -> writeMap(out, object.getMap(), true, rules);
      case Collection<?> elements -> writeArray(out, elements, false, rules);
      case JsonArray array -> writeArray(out, array.getList(), true, rules);
      default -> serializers.apply(value).write(out, value, rules);
    }
  }

  private void writeArray(JsonGenerator out, Collection<?> elements, boolean isJson, Rules rules) throws IOException {
    out.writeStartArray();
    for (Object element : elements) {
      writeMember(out, element, isJson, rules);
    }
    out.writeEndArray();
  }

  private void writeMap(JsonGenerator out, Map<?, ?> map, boolean isJson, Rules rules) throws IOException {
    out.writeStartObject();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      String name = nameOf(entry.getKey(), rules);
      if (!IgnoredProperties.in(rules).hidden().contains(name)) {
        out.writeFieldName(MapSerializer.escaped(name));
        writeMember(out, entry.getValue(), isJson, rules);
      }
    }
    out.writeEndObject();
  }

  private String nameOf(@Nullable Object key, Rules rules) {
    TypeSerializer serializer = key == null ? null : serializers.apply(key);
    StringFormSerializer form = serializer instanceof StringFormSerializer own ? own : KotlinStringForm.of(serializer);
    if (key != null && form != null) {
      return form.text(key, rules);
    }
    throw new IllegalArgumentException("a map in a response has a key that is " + (key == null ? "null"
      : "a " + key.getClass().getName()) + ": use strings as keys, or declare the map as a field of a record");
  }

  /**
   * Writes an array element or a map value. Within a {@code JsonObject} or {@code JsonArray}, a {@code BigDecimal} or
   * {@code BigInteger} is written as a number instead of a string.
   */
  private void writeMember(JsonGenerator out, @Nullable Object member, boolean isJson, Rules rules) throws IOException {
    if (isJson && (member instanceof BigDecimal || member instanceof BigInteger)) {
      out.writeNumber(member.toString());
    } else if (isJson && member instanceof Map<?, ?> map) {
      writeMap(out, map, true, rules);
    } else if (isJson && member instanceof Collection<?> elements) {
      writeArray(out, elements, true, rules);
    } else {
      write(out, member, rules);
    }
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) {
    throw new UnsupportedOperationException("a value without a declared type can only be written");
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    throw new UnsupportedOperationException("a value without a declared type can only be written");
  }

  @Override
  public int compare(Object one, Object other) {
    throw new UnsupportedOperationException("a value without a declared type can only be written");
  }
}
