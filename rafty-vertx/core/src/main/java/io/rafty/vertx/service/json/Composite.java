package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A record, or a class with fields and a constructor without arguments. Unknown fields are passed over. */
final class Composite implements Shape {

  /** A field, which is new in version {@code since}. */
  record Part(Field field, Shape shape, int since) {
  }

  /** Far less than Jackson allows, so that what a command brings still fits into a snapshot. */
  private static final int MAX_DEPTH = 100;

  private final Constructor<?> constructor;
  private final boolean isRecord;
  private final List<Part> parts = new ArrayList<>();
  private final Map<String, Integer> places = new HashMap<>();
  private boolean mutable = true;

  /** Its parts follow, since they may contain this very type. */
  Composite(Constructor<?> constructor) {
    this.constructor = constructor;
    this.isRecord = constructor.getDeclaringClass().isRecord();
  }

  void complete(List<Part> all) {
    parts.addAll(all);
    all.forEach(part -> places.put(part.field().getName(), places.size()));
    mutable = !isRecord || all.stream().anyMatch(part -> part.shape().isMutable());
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    out.writeStartObject();
    for (Part part : parts) {
      Object field = get(part, value);
      // a command that uses nothing new keeps its bytes, so that its idempotency key fits on a server of any version
      boolean unused = rules.strict() && part.since() > 0 && Objects.equals(field, part.shape().empty());
      if (part.since() <= rules.version() && !unused) {
        out.writeFieldName(part.field().getName());
        part.shape().write(out, field, rules);
      }
    }
    out.writeEndObject();
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    Shape.expect(in, JsonToken.START_OBJECT, "an object");
    if (rules.strict() && in.getParsingContext().getNestingDepth() > MAX_DEPTH) {
      throw new IllegalArgumentException("the value is nested more than " + MAX_DEPTH + " levels deep");
    }
    @Nullable Object[] values = new Object[parts.size()];
    boolean[] given = new boolean[parts.size()];
    while (in.nextToken() != JsonToken.END_OBJECT) {
      Integer place = places.get(in.currentName());
      in.nextToken();
      if (place == null || parts.get(place).since() > rules.version()) {
        in.skipChildren();
      } else {
        values[place] = parts.get(place).shape().read(in, rules);
        given[place] = true;
      }
    }
    Object fresh = isRecord ? null : construct();
    for (int i = 0; i < values.length; i++) {
      if (!given[i]) {
        values[i] = missing(parts.get(i), fresh, rules);
      }
    }
    return create(values);
  }

  /** The copy of an initial value has the collections that a snapshot would give, and so the same order. */
  private @Nullable Object missing(Part part, @Nullable Object fresh, Rules rules) {
    Object initial = fresh == null ? null : part.shape().copy(get(part, fresh));
    Object value = initial == null ? part.shape().empty() : initial;
    if (value == null && rules.strict()) {
      throw new IllegalArgumentException(constructor.getDeclaringClass().getSimpleName() + " lacks its field '"
        + part.field().getName() + "'");
    }
    return value;
  }

  @Override
  public boolean isMutable() {
    return mutable;
  }

  @Override
  public Object copyValue(Object value) {
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = parts.get(i).shape().copy(get(parts.get(i), value));
    }
    return create(values);
  }

  private static @Nullable Object get(Part part, Object owner) {
    try {
      return part.field().get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private Object create(@Nullable Object[] values) {
    if (isRecord) {
      return construct(values);
    }
    Object created = construct();
    try {
      for (int i = 0; i < values.length; i++) {
        parts.get(i).field().set(created, values[i]);
      }
      return created;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private Object construct(@Nullable Object... arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      Throwable thrown = Objects.requireNonNullElse(e.getCause(), e);
      throw thrown instanceof RuntimeException own ? own : new IllegalArgumentException(thrown.toString(), thrown);
    }
  }
}
