package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Collections, maps and optional values. Sets and maps are written in their natural order, and read as trees. */
final class Containers {

  /**
   * Jackson writes a key with half of a surrogate pair, but refuses to read it, and a snapshot must always be readable.
   * So such a half is written as U+FFFF, which is no character, and four digits. So is U+FFFF itself.
   */
  private static final char ESCAPE = 0xFFFF;
  private static final Pattern UNREADABLE = Pattern.compile("[\\p{Cs}\\x{FFFF}]");
  private static final Pattern ESCAPED = Pattern.compile("\\x{FFFF}([0-9a-f]{4})");

  private Containers() {
  }

  private static String escaped(String key) {
    return UNREADABLE.matcher(key).replaceAll(found -> ESCAPE + Integer.toHexString(found.group().charAt(0)));
  }

  private static String unescaped(String key) {
    return key.indexOf(ESCAPE) < 0 ? key : ESCAPED.matcher(key)
      .replaceAll(found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
  }

  /** A list, a queue or, if {@code sorted}, a set. */
  record Many(Shape element, Supplier<Collection<Object>> create, boolean sorted) implements Shape {

    @Override
    public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
      boolean inOrder = !sorted || (value instanceof SortedSet<?> set && set.comparator() == null);
      out.writeStartArray();
      for (Object each : inOrder ? (Collection<?>) value : new TreeSet<>((Collection<?>) value)) {
        element.write(out, each, rules);
      }
      out.writeEndArray();
    }

    @Override
    public Object readValue(JsonParser in, Rules rules) throws IOException {
      Shape.expect(in, JsonToken.START_ARRAY, "an array");
      Collection<Object> all = create.get();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        all.add(element.read(in, rules));
      }
      return all;
    }

    @Override
    public Object empty() {
      return create.get();
    }

    @Override
    public Object copyValue(Object value, Copy copy) {
      Collection<Object> all = create.get();
      if (element.needsCopy(copy)) {
        copy.elementsOf((Collection<?>) value).forEach(each -> all.add(copy.element(element, each)));
      } else {
        all.addAll(copy.elementsOf((Collection<?>) value));
      }
      return all;
    }
  }

  /** A map. */
  record Keyed(Scalar key, Shape element) implements Shape {

    @Override
    public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
      boolean inOrder = value instanceof SortedMap<?, ?> map && map.comparator() == null;
      out.writeStartObject();
      for (Map.Entry<?, ?> each : (inOrder ? (Map<?, ?>) value : new TreeMap<>((Map<?, ?>) value)).entrySet()) {
        out.writeFieldName(escaped(key.text(each.getKey(), rules)));
        element.write(out, each.getValue(), rules);
      }
      out.writeEndObject();
    }

    @Override
    public Object readValue(JsonParser in, Rules rules) throws IOException {
      Shape.expect(in, JsonToken.START_OBJECT, "an object");
      Map<Object, @Nullable Object> all = new TreeMap<>();
      while (in.nextToken() != JsonToken.END_OBJECT) {
        Object name = key.parse().of(unescaped(in.currentName()), rules.version());
        in.nextToken();
        all.put(name, element.read(in, rules));
      }
      return all;
    }

    @Override
    public Object empty() {
      return new TreeMap<>();
    }

    @Override
    public Object copyValue(Object value, Copy copy) {
      Map<Object, @Nullable Object> all = new TreeMap<>(copy.entriesOf((Map<?, ?>) value));
      if (element.needsCopy(copy)) {
        all.replaceAll((name, each) -> copy.element(element, each));
      }
      return all;
    }
  }

  /** An {@code Optional}, which is its content or null. */
  record Maybe(Shape element) implements Shape {

    @Override
    public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
      if (((Optional<?>) value).isPresent()) {
        element.write(out, ((Optional<?>) value).get(), rules);
      } else {
        out.writeNull();
      }
    }

    @Override
    public Object read(JsonParser in, Rules rules) throws IOException {
      return in.currentToken() == JsonToken.VALUE_NULL ? empty() : readValue(in, rules);
    }

    @Override
    public Object readValue(JsonParser in, Rules rules) throws IOException {
      return Optional.ofNullable(element.readValue(in, rules));
    }

    @Override
    public Object empty() {
      return Optional.empty();
    }

    @Override
    public boolean isMutable() {
      return element.isMutable();
    }

    @Override
    public void forEachContainer(Object value, BiConsumer<Shape, Object> action) {
      ((Optional<?>) value).ifPresent(content -> element.forEachContainer(content, action));
    }

    @Override
    public Object reconstruct(Object value) {
      return ((Optional<?>) value).map(element::reconstruct);
    }

    @Override
    public int newest() {
      return element.newest();
    }

    @Override
    public Object copyValue(Object value, Copy copy) {
      return ((Optional<?>) value).map(content -> Objects.requireNonNull(copy.element(element, content)));
    }
  }
}
