package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A record, or a class with fields and a constructor without arguments. */
final class Composite implements Shape {

  /** A field, which is new in version {@code since}. */
  record Part(String name, Field field, Shape shape, int since) {
  }

  /** Far less than Jackson allows, so that what a command brings still fits into a snapshot. */
  private static final int MAX_DEPTH = 100;

  private final Constructor<?> constructor;
  private final boolean isRecord;
  private final List<Part> parts = new ArrayList<>();
  private final Map<String, Integer> places = new HashMap<>();
  private final List<String> removed;
  private final Shapes.Extension extension;
  private boolean mutable = true;
  private int newest;

  /** Its parts follow, since they may contain this very type. */
  Composite(Constructor<?> constructor, List<String> removed, Shapes.Extension extension) {
    this.removed = removed;
    this.extension = extension;
    this.constructor = constructor;
    this.isRecord = constructor.getDeclaringClass().isRecord();
  }

  void complete(List<Part> all) {
    parts.addAll(all);
    all.forEach(part -> places.put(part.field().getName(), places.size()));
    mutable = !isRecord || all.stream().anyMatch(part -> part.shape().isMutable());
    newest = all.stream().mapToInt(part -> Math.max(part.since(), part.shape().newest())).max().orElse(0);
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    out.writeStartObject();
    requireDepth(out.getOutputContext().getNestingDepth(), rules);
    for (Part part : parts) {
      Object field = get(part, value);
      // a command that uses nothing new keeps its bytes, so that its idempotency key fits on a server of any version
      boolean unused = rules.strict() && part.since() > 0 && isBlank(part, field);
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
    requireDepth(in.getParsingContext().getNestingDepth(), rules);
    @Nullable Object[] values = new Object[parts.size()];
    boolean[] given = new boolean[parts.size()];
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      Integer place = places.get(name);
      in.nextToken();
      if (place == null || parts.get(place).since() > rules.version()) {
        passOver(in, name, place == null ? 0 : parts.get(place).since(), rules);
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

  private static void requireDepth(int depth, Rules rules) {
    if (rules.strict() && depth > MAX_DEPTH) {
      throw new IllegalArgumentException("the value is nested more than " + MAX_DEPTH + " levels deep");
    }
  }

  /** To drop a value from a command or the state would lose acknowledged data, perhaps on some servers only. */
  private void passOver(JsonParser in, String name, int since, Rules rules) throws IOException {
    if (rules.use() != Use.OUTPUT && in.currentToken() != JsonToken.VALUE_NULL && !removed.contains(name)) {
      throw new UnknownKindException(constructor.getDeclaringClass().getSimpleName() + "." + name, since,
        rules.version(), "check the name, and run a version that has this field. To discard its values, name it in"
        + " @Removed");
    }
    extension.skipRemoved(in);
  }

  private @Nullable Object blank(Part part) {
    return missing(part, isRecord ? null : construct(), Rules.LENIENT);
  }

  /** Whether a value is what its field would be if it were missing. Queues have no {@code equals}. */
  private boolean isBlank(Part part, @Nullable Object value) {
    Object blank = blank(part);
    return Objects.equals(value, blank) || (value instanceof Collection<?> some && some.isEmpty()
      && blank instanceof Collection<?> none && none.isEmpty());
  }

  /** The copy of an initial value has the collections that a snapshot would give, and so the same order. */
  private @Nullable Object missing(Part part, @Nullable Object fresh, Rules rules) {
    Object initial = fresh == null ? null : Copy.ofInitial(part.name(), part.shape(), get(part, fresh));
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
  public int newest() {
    return newest;
  }

  @Override
  public Object copyValue(Object value, Copy copy) {
    String outer = copy.at("");
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      Part part = parts.get(i);
      copy.at(part.name());
      if (part.since() <= copy.version()) {
        values[i] = copy.of(part.shape(), get(part, value));
      } else {
        values[i] = blank(part);
        if (!isBlank(part, get(part, value))) {
          copy.noteEmptied();
        }
      }
    }
    copy.at(outer);
    Object created = create(values);
    // only now, since the constructor of a record may put a collection of its own in place
    for (Part part : parts) {
      if (part.since() <= copy.version() && part.shape().isMutable()) {
        copy.at(part.name());
        copy.compare(get(part, value), get(part, created));
      }
    }
    copy.at(outer);
    return created;
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<Shape, Object> action) {
    for (int i = 0; mutable && i < parts.size(); i++) {
      Part part = parts.get(i);
      Object field = part.shape().isMutable() ? get(part, value) : null;
      if (field != null) {
        part.shape().forEachContainer(field, action);
      }
    }
  }

  @Override
  public Object reconstruct(Object value) {
    if (!mutable) {
      return value;
    }
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      Object field = get(parts.get(i), value);
      values[i] = field == null ? null : parts.get(i).shape().reconstruct(field);
    }
    Object created = create(values);
    for (int i = 0; i < values.length; i++) {
      if (!Objects.equals(values[i], get(parts.get(i), created))) {
        throw new IllegalArgumentException("a restore would change " + parts.get(i).name());
      }
    }
    return created;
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
