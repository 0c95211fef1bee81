package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One of several classes, written as an object with one field: the simple name of the class. */
public final class Choice implements Shape {

  private record Kind(Class<?> type, Shape shape, int since) {
  }

  private final Map<String, Kind> byName = new TreeMap<>();
  private final Map<Class<?>, Kind> byType = new HashMap<>();

  /** These classes and another one, which is new in version {@code since}. */
  public Choice with(Class<?> type, Shape shape, int since) {
    Choice more = new Choice();
    byName.values().forEach(kind -> more.add(kind.type(), kind.shape(), kind.since()));
    more.add(type, shape, since);
    return more;
  }

  void add(Class<?> type, Shape shape, int since) {
    Kind kind = new Kind(type, shape, since);
    Kind before = byName.put(type.getSimpleName(), kind);
    if (before != null) {
      throw new IllegalArgumentException(before.type().getName() + " and " + type.getName() + " are stored under the"
        + " same name: add a class only once, or rename one");
    }
    byType.put(type, kind);
  }

  private Kind kindOf(Object value) {
    return kindOfClass(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
  }

  private Kind kindOfClass(Class<?> type) {
    Kind kind = byType.get(type);
    if (kind == null) {
      throw new IllegalArgumentException(type.getName() + " is not among " + byName.keySet()
        + ": add it to the service");
    }
    return kind;
  }

  /** The shape of one of the classes, without its name around it. */
  public Shape of(Class<?> type) {
    return kindOfClass(type).shape();
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    Kind kind = kindOf(value);
    if (kind.since() > rules.version()) {
      throw new UnknownKindException(kind.type().getSimpleName(), kind.since(), rules.version());
    }
    out.writeStartObject();
    out.writeFieldName(kind.type().getSimpleName());
    kind.shape().write(out, value, rules);
    out.writeEndObject();
  }

  @Override
  public @Nullable Object readValue(JsonParser in, Rules rules) throws IOException {
    Shape.expect(in, JsonToken.START_OBJECT, "an object");
    in.nextToken();
    Shape.expect(in, JsonToken.FIELD_NAME, "an object with the name of its type");
    Kind kind = byName.get(in.currentName());
    if (kind == null || kind.since() > rules.version()) {
      throw new UnknownKindException(in.currentName(), kind == null ? 0 : kind.since(), rules.version());
    }
    in.nextToken();
    Object value = kind.shape().read(in, rules);
    in.nextToken();
    Shape.expect(in, JsonToken.END_OBJECT, "an object with one field");
    return value;
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<Shape, Object> action) {
    kindOf(value).shape().forEachContainer(value, action);
  }

  @Override
  public Object reconstruct(Object value) {
    return kindOf(value).shape().reconstruct(value);
  }

  @Override
  public Object copyValue(Object value, Copy copy) {
    return Objects.requireNonNull(copy.of(kindOf(value).shape(), value));
  }
}
