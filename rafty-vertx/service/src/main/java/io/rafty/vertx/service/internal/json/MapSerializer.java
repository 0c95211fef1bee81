package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a map, whose keys are ordered like the elements of a {@link SetSerializer}. The map is written as a
 * JSON object if its key serializer is a {@link StringFormSerializer}, and otherwise as an array of objects with a key
 * and a value. In HTTP, keys with a {@link KotlinStringForm} may be field names too.
 */
record MapSerializer(TypeSerializer key, TypeSerializer element, KeyOrder order, boolean sortedType)
    implements TypeSerializer {

  /**
   * Jackson writes a key with an unpaired surrogate, but cannot read it back, and a snapshot must always be readable.
   * An unpaired surrogate is therefore escaped as the noncharacter U+FFFF followed by four hex digits. U+FFFF itself is
   * escaped in the same way.
   */
  private static final char ESCAPE = 0xFFFF;
  private static final Pattern UNREADABLE = Pattern.compile("[\\p{Cs}\\x{FFFF}]");
  private static final Pattern ESCAPED = Pattern.compile("\\x{FFFF}([0-9a-f]{4})");
  private static final Pattern ESCAPED_IN_HTTP = Pattern.compile("\\x{FFFF}(ffff|d[89a-f][0-9a-f]{2})");
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String ENTRY = "an object with a key and a value";

  /** Escapes a key for use as a JSON field name. Responses use the same escapes. */
  static String escaped(String key) {
    return UNREADABLE.matcher(key).replaceAll(found -> ESCAPE + Integer.toHexString(found.group().charAt(0)));
  }

  /**
   * Reverses {@link #escaped}. In a request body, only the escape sequences that a response can contain are decoded.
   */
  static String unescaped(String key, Rules rules) {
    return key.indexOf(ESCAPE) < 0 ? key : (rules.view() == View.HTTP ? ESCAPED_IN_HTTP : ESCAPED).matcher(key)
      .replaceAll(found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
  }

  /** Returns the serializer that writes the keys as field names; null if the map is written as an array. */
  private @Nullable StringFormSerializer writtenNames(Rules rules) {
    return key instanceof StringFormSerializer always ? always
      : rules.view() == View.HTTP ? KotlinStringForm.of(key) : null;
  }

  private boolean keepsOrder(Rules rules) {
    return rules.use() == Use.OUTPUT;
  }

  private Map<?, ?> sorted(Object value) {
    return value instanceof SortedMap<?, ?> map && KeyOrder.isStandard(map.comparator()) ? map
      : tree(order.comparator(), (Map<?, ?>) value);
  }

  private static Map<Object, @Nullable Object> tree(@Nullable Comparator<Object> comparator, Map<?, ?> entries) {
    Map<Object, @Nullable Object> tree = new TreeMap<>(comparator);
    tree.putAll(entries);
    return tree;
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    Map<?, ?> all = keepsOrder(rules) ? (Map<?, ?>) value : sorted(value);
    MergedElements.checkWritten(((Map<?, ?>) value).size(), all.size(), out, rules);
    StringFormSerializer text = writtenNames(rules);
    if (text != null) {
      out.writeStartObject();
      for (Map.Entry<?, ?> each : all.entrySet()) {
        out.writeFieldName(escaped(text.text(each.getKey(), rules)));
        element.write(out, each.getValue(), rules);
      }
      out.writeEndObject();
      return;
    }
    out.writeStartArray();
    for (Map.Entry<?, ?> each : all.entrySet()) {
      out.writeStartObject();
      out.writeFieldName(KEY);
      key.writeValue(out, each.getKey(), rules);
      out.writeFieldName(VALUE);
      element.write(out, each.getValue(), rules);
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    Map<Object, @Nullable Object> all = keepsOrder(rules) ? order.newOrderedMap() : empty();
    StringFormSerializer text = key instanceof StringFormSerializer always ? always
      : rules.view() == View.HTTP && in.hasToken(JsonToken.START_OBJECT) ? KotlinStringForm.of(key) : null;
    if (text != null) {
      TypeSerializer.expect(in, JsonToken.START_OBJECT, "an object");
      while (in.nextToken() != JsonToken.END_OBJECT) {
        Object name = text.parse(unescaped(in.currentName(), rules), in, rules);
        put(all, name, Json.next(in, element, rules), in, rules);
      }
    } else {
      TypeSerializer.expect(in, JsonToken.START_ARRAY, "an array");
      while (in.nextToken() != JsonToken.END_ARRAY) {
        readEntry(in, all, rules);
      }
    }
    Map<Object, @Nullable Object> sorted = keepsOrder(rules) && sortedType
      ? tree(order.directionOf(all.keySet(), rules), all) : all;
    MergedElements.checkRead(all.size(), sorted.size(), in, rules);
    return sorted;
  }

  private void readEntry(JsonParser in, Map<Object, @Nullable Object> all, Rules rules) throws IOException {
    TypeSerializer.expect(in, JsonToken.START_OBJECT, ENTRY);
    Map<String, @Nullable Object> entry = new HashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      if (entry.containsKey(name) || !(name.equals(KEY) || name.equals(VALUE))) {
        throw TypeSerializer.wrong(in, "left out: an entry has one key and one value");
      }
      in.nextToken();
      entry.put(name, name.equals(KEY) ? StrictRequestValidator.readKey(in, key, rules) : element.read(in, rules));
    }
    Object name = entry.get(KEY);
    if (name == null || entry.size() < 2) {
      throw TypeSerializer.wrong(in, ENTRY);
    }
    put(all, name, entry.get(VALUE), in, rules);
  }

  private void put(Map<Object, @Nullable Object> all, Object name, @Nullable Object value, JsonParser in,
    Rules rules) {
    int size = all.size();
    all.put(name, value);
    if (all.size() == size) {
      StrictRequestValidator.duplicate(in, rules);
      MergedElements.checkRead(size + 1, size, in, rules);
    }
  }

  @Override
  public Map<Object, @Nullable Object> empty() {
    return new TreeMap<>(order.comparator());
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    Map<Object, @Nullable Object> all = empty();
    if (key.isMutable()) {
      ((Map<?, ?>) value).forEach((name, each) -> all.put(copy.element(key, name), each));
    } else {
      all.putAll((Map<?, ?>) value);
    }
    if (element.isMutable()) {
      all.replaceAll((name, each) -> copy.element(element, each));
    }
    return all;
  }

  @Override
  public int compare(Object one, Object other) {
    Map<?, ?> left = sorted(one);
    Map<?, ?> right = sorted(other);
    int byKeys = ListSerializer.compareAll(key, left.keySet(), right.keySet());
    return byKeys != 0 ? byKeys : ListSerializer.compareAll(element, left.values(), right.values());
  }

  @Override
  public List<TypeSerializer> children() {
    return List.of(key, element);
  }
}
