package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a {@code JsonObject} or a {@code JsonArray}. In the state, such a value is stored as a string,
 * because every JSON array there represents a collection with an id.
 */
record VertxJsonSerializer(boolean isArray) implements TypeSerializer {

  /**
   * The nesting limit of a JSON value. It leaves room for the records around the value, wherever a handler stores it.
   */
  private static final int MAX_DEPTH = 200;
  private static final int FIRST_COMPARED_BYTES = 64;
  private static final Rules COMPARED = new Rules(Integer.MAX_VALUE, Use.STATE).in(View.DIGEST);

  static Optional<TypeSerializer> of(Class<?> type) {
    return type == JsonObject.class || type == JsonArray.class
      ? Optional.of(new VertxJsonSerializer(type == JsonArray.class)) : Optional.empty();
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    if (rules.use() == Use.STATE) {
      byte[] text = prefix(value, rules.hooks().sortsJsonFields(), rules, Integer.MAX_VALUE);
      out.writeString(new String(text, StandardCharsets.UTF_8));
    } else {
      writeNode(out, value, false, rules, 1, () -> Integer.MAX_VALUE);
    }
  }

  /** Returns the JSON of a value. It may end early, or be wrong, after {@code limit} bytes. */
  private byte[] prefix(Object value, boolean sorted, Rules rules, int limit) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Json.write(bytes, out -> writeNode(out, value, sorted, rules, 1,
      () -> Math.max(0, limit - bytes.size() - out.getOutputBuffered())));
    return bytes.toByteArray();
  }

  /** Keeps one character more than there is room for, which may complete a surrogate pair. */
  private static String cut(String text, int room) {
    return text.length() > room ? text.substring(0, room + 1) : text;
  }

  /**
   * Writes a JSON value recursively. Maps, lists, instants, bytes and enums need no case here, because the getters of
   * Vert.x convert them to JSON types. {@code room} gives the number of bytes that are still needed.
   */
  private void writeNode(JsonGenerator out, @Nullable Object node, boolean sorted, Rules rules, int depth,
                         IntSupplier room) throws IOException {
    if (depth > MAX_DEPTH) {
      throw StrictRequestValidator.tooDeep(MAX_DEPTH);
    } else if (node instanceof JsonObject object) {
      out.writeStartObject();
      Iterator<String> names = sorted ? Stream.generate(new PriorityQueue<>(object.fieldNames())::remove).iterator()
        : object.fieldNames().iterator();
      for (int i = 0; i < object.size() && room.getAsInt() > 0; i++) {
        String name = names.next();
        out.writeFieldName(MapSerializer.escaped(cut(name, room.getAsInt())));
        writeNode(out, object.getValue(name), sorted, rules, depth + 1, room);
      }
      out.writeEndObject();
    } else if (node instanceof JsonArray array) {
      out.writeStartArray();
      for (int i = 0; i < array.size() && room.getAsInt() > 0; i++) {
        writeNode(out, array.getValue(i), sorted, rules, depth + 1, room);
      }
      out.writeEndArray();
    } else if (node == null) {
      out.writeNull();
    } else if (node instanceof CharSequence) {
      out.writeString(cut(node.toString(), room.getAsInt()));
    } else if (node instanceof Boolean truth) {
      out.writeBoolean(truth);
    } else {
      String number = number(node);
      out.writeNumber(node instanceof BigDecimal decimal ? JsonFractions.text(decimal, rules) : number);
    }
  }

  private static String number(Object node) {
    String text = ScalarSerializer.of(node.getClass()).filter(any -> node instanceof Number)
      .orElseThrow(() -> new IllegalArgumentException("a JsonObject or JsonArray contains a "
        + node.getClass().getName() + ": convert it to JSON first")).text(node, Rules.LENIENT);
    // reject a number that is infinite, NaN or too long, because a parser could not read it back
    if (((node instanceof Double || node instanceof Float) && !Double.isFinite(((Number) node).doubleValue()))
      || text.length() > StreamReadConstraints.DEFAULT_MAX_NUM_LEN) {
      throw new InvalidInputException(InvalidInputException.Kind.UNSAFE, "a JsonObject or JsonArray contains a number"
        + " that is not finite, or has more than " + StreamReadConstraints.DEFAULT_MAX_NUM_LEN + " characters");
    }
    return text;
  }

  @Override
  public @Nullable Object readValue(JsonParser in, Rules rules) throws IOException {
    if (rules.use() == Use.STATE) {
      TypeSerializer.expect(in, JsonToken.VALUE_STRING, "a text");
      return Json.decode(Buffer.buffer(in.getText()), content -> {
        content.nextToken();
        return readRoot(content, rules);
      });
    }
    return readRoot(in, rules);
  }

  private @Nullable Object readRoot(JsonParser in, Rules rules) throws IOException {
    TypeSerializer.expect(in, isArray ? JsonToken.START_ARRAY : JsonToken.START_OBJECT, isArray
      ? "an array" : "an object");
    return readNode(in, rules);
  }

  private @Nullable Object readNode(JsonParser in, Rules rules) throws IOException {
    if (in.currentToken() == JsonToken.START_OBJECT) {
      JsonObject object = new JsonObject();
      while (in.nextToken() != JsonToken.END_OBJECT) {
        String name = MapSerializer.unescaped(in.currentName(), rules);
        if (object.containsKey(name)) {
          StrictRequestValidator.duplicate(in, rules);
        }
        in.nextToken();
        object.put(name, readNode(in, rules));
      }
      if (rules.input() != null) {
        rules.input().requireComparable(in, object.size());
      }
      return object;
    } else if (in.currentToken() == JsonToken.START_ARRAY) {
      JsonArray array = new JsonArray();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        array.add(readNode(in, rules));
      }
      return array;
    } else if (in.currentToken().isNumeric()) {
      return readNumber(in, rules);
    }
    return in.currentToken() == JsonToken.VALUE_NULL ? null
      : in.currentToken().isBoolean() ? (Object) in.getBooleanValue() : in.getText();
  }

  private Number readNumber(JsonParser in, Rules rules) throws IOException {
    if (in.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      return in.getNumberValue();
    }
    BigDecimal exact = (BigDecimal) ScalarSerializer.of(BigDecimal.class).orElseThrow().parse(in.getText(), in, rules);
    double rounded = Double.parseDouble(in.getText());
    if (rules.input() != null) {
      rules.input().requireSafe(in, rounded);
    }
    boolean keepsScale = JsonFractions.isDecimal(in.getText(), exact, rules);
    return keepsScale || !JsonFractions.fitsDouble(exact) ? exact : (Number) rounded;
  }

  @Override
  public Object empty() {
    return isArray ? new JsonArray() : new JsonObject();
  }

  /** Orders values by their JSON with sorted fields, and encodes little more of it than they have in common. */
  @Override
  public int compare(Object one, Object other) {
    for (long wanted = FIRST_COMPARED_BYTES; ; wanted *= 4) {
      int limit = (int) Math.min(wanted, Integer.MAX_VALUE);
      byte[] left = prefix(one, true, COMPARED, limit);
      byte[] right = prefix(other, true, COMPARED, limit);
      int order =
        Arrays.compareUnsigned(left, 0, Math.min(limit, left.length), right, 0, Math.min(limit, right.length));
      if (order != 0 || left.length < limit) {
        return order;
      }
    }
  }

  @Override
  public boolean isMutableValue() {
    return true;
  }

  @Override
  public Object isolate(Object value) {
    return isArray ? ((JsonArray) value).copy() : ((JsonObject) value).copy();
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    return isolate(value);
  }
}
