package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a value that has one of several classes. It is written as an object with a single field, whose name
 * is the simple name of the class.
 */
public final class PolymorphicSerializer implements TypeSerializer {

  /** One of the classes, which was added in version {@code since}. */
  record Kind(Class<?> type, JsonNames names, TypeSerializer serializer, int since) {
  }

  private final JsonNames.Index<Kind> byName = new JsonNames.Index<>();
  private final Map<Class<?>, Kind> byType = new LinkedHashMap<>();

  /** Returns a copy of this serializer that also has the given class. */
  public PolymorphicSerializer with(Class<?> type, TypeSerializers serializers) {
    PolymorphicSerializer more = new PolymorphicSerializer();
    byType.values().forEach(more::add);
    more.add(serializers.kind(type));
    return more;
  }

  void add(Kind kind) {
    byName.add(kind.names, kind).ifPresent(before -> {
      throw new IllegalArgumentException(before.type.getName() + " and " + kind.type.getName() + " are stored under the"
        + " same name: add a class only once, or rename one");
    });
    byType.put(kind.type, kind);
  }

  private Kind kindOf(Object value) {
    return kindOfClass(value instanceof Enum<?> constant ? constant.getDeclaringClass()
      : value instanceof UnreadableValue unreadable ? unreadable.type() : value.getClass());
  }

  Collection<Kind> kinds() {
    return byType.values();
  }

  /** Returns the serializer for the value's actual class. */
  TypeSerializer ofValue(Object value) {
    return kindOf(value).serializer;
  }

  private Kind kindOfClass(Class<?> type) {
    Kind kind = byType.get(type);
    if (kind == null) {
      throw new IllegalArgumentException(type.getName() + " is not among " + byName.httpNames()
        + ": add it to the service");
    }
    return kind;
  }

  /** The serializer of one of the classes, without the wrapper object that names the class. */
  public TypeSerializer of(Class<?> type) {
    return kindOfClass(type).serializer;
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    Kind kind = kindOf(value);
    if (kind.since > rules.version()) {
      throw new UnknownJsonNameException(kind.names.stored(), kind.since, rules.version());
    }
    out.writeStartObject();
    out.writeFieldName(kind.names.in(rules));
    kind.serializer.write(out, value, rules);
    out.writeEndObject();
  }

  @Override
  public @Nullable Object readValue(JsonParser in, Rules rules) throws IOException {
    TypeSerializer.expect(in, JsonToken.START_OBJECT, "an object");
    in.nextToken();
    TypeSerializer.expect(in, JsonToken.FIELD_NAME, "an object with the name of its type");
    Kind kind = byName.find(in.currentName(), rules);
    if (kind == null && rules.view() == View.HTTP) {
      throw TypeSerializer.wrong(in, "one of " + byName.httpNames());
    } else if (kind == null || kind.since > rules.version()) {
      throw new UnknownJsonNameException(in.currentName(), kind == null ? 0 : kind.since, rules.version());
    }
    in.nextToken();
    Object value = kind.serializer.read(in, rules);
    in.nextToken();
    TypeSerializer.expect(in, JsonToken.END_OBJECT, "an object with one field");
    return value;
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<TypeSerializer, Object> action) {
    kindOf(value).serializer.forEachContainer(value, action);
  }

  @Override
  public Object reconstruct(Object value) {
    return kindOf(value).serializer.reconstruct(value);
  }

  @Override
  public boolean isUnchangedByJson(Object value, int version) {
    Kind kind = kindOf(value);
    return kind.since <= version && kind.serializer.isUnchangedByJson(value, version);
  }

  @Override
  public Object isolate(Object value) {
    return kindOf(value).serializer.isolate(value);
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    return Objects.requireNonNull(copy.of(kindOf(value).serializer, value));
  }

  @Override
  public int compare(Object one, Object other) {
    Kind kind = kindOf(one);
    int byKind = kind.names.stored().compareTo(kindOf(other).names.stored());
    return byKind != 0 ? byKind : kind.serializer.compare(one, other);
  }

  @Override
  public List<TypeSerializer> children() {
    return byType.values().stream().map(Kind::serializer).toList();
  }

  @Override
  public boolean differsInHttp() {
    return byType.values().stream().anyMatch(kind -> kind.names.differInHttp());
  }
}
