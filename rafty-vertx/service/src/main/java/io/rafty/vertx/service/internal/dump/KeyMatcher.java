package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.rafty.vertx.service.internal.dump.Members.Member;
import io.rafty.vertx.service.internal.json.Schema;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the key of a map, or the element of a set, that a path names. Keys are compared by value, so spaces, the
 * order of fields, the order within a set, and the notation of a number do not matter.
 */
final class KeyMatcher {

  /** Accepts field names without quotes, because a shell removes them from an argument that is not quoted itself. */
  private static final JsonFactory LENIENT = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
    .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES,
      JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS).build();
  private static final Set<String> NUMBER_KINDS = Set.of("byte", "Byte", "short", "Short", "int", "Integer", "long",
    "Long", "float", "Float", "double", "Double", "BigInteger", "BigDecimal");

  private final StoredType type;
  private final String text;
  private final int segments;
  /** The value of the text; empty if only that exact text can match. */
  private final Optional<Object> value;

  private KeyMatcher(StoredType type, String text, int segments, Optional<Object> value) {
    this.type = type;
    this.text = text;
    this.segments = segments;
    this.value = value;
  }

  /** Matches only a member with exactly this name. */
  static KeyMatcher exact(String segment) {
    return new KeyMatcher(StoredType.Unknown.PLAIN, segment, 1, Optional.empty());
  }

  /**
   * Reads a key of this type from the beginning of the segments. The JSON of a key spans several segments if its
   * strings contain slashes that are not escaped.
   */
  static KeyMatcher of(StoredType type, List<String> segments) {
    String first = segments.get(0);
    if (NUMBER_KINDS.contains(type.kind())) {
      return new KeyMatcher(type, first, 1, parse(first, type));
    } else if (type.isComposite() && isComposite(first)) {
      for (int count = 1; count <= segments.size(); count++) {
        String text = String.join("/", segments.subList(0, count));
        Optional<Object> value = parse(text, type);
        if (value.isPresent()) {
          return new KeyMatcher(type, text, count, value);
        }
      }
    }
    return exact(first);
  }

  /** True if the segment begins like a JSON object or array. */
  static boolean isComposite(String segment) {
    return segment.strip().startsWith("{") || segment.strip().startsWith("[");
  }

  /** The key as the path has it. */
  String text() {
    return text;
  }

  /** The number of segments that the key takes in the path. */
  int segments() {
    return segments;
  }

  boolean matches(Member member) {
    String key = member.key();
    return member.segment().equals(text) || (key != null && value.isPresent() && value.equals(parse(key, type)));
  }

  private static Optional<Object> parse(String json, StoredType type) {
    try (JsonParser in = LENIENT.createParser(json)) {
      if (in.nextToken() == null) {
        return Optional.empty();
      }
      Object value = read(in, type);
      return in.nextToken() == null ? Optional.of(value) : Optional.empty();
    } catch (IOException | NumberFormatException | ArithmeticException notAKey) {
      return Optional.empty();
    }
  }

  /** Reads the JSON of a command into a value that equals every other notation of the same key. */
  private static Object read(JsonParser in, StoredType type) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.START_OBJECT) {
      return readFields(in, type);
    } else if (token == JsonToken.START_ARRAY) {
      return readItems(in, type);
    } else if (token.isNumeric() && isEmbeddedJson(type)) {
      // 1, 1.0 and 1.00 are different values in a JsonObject, so the literal must be the same
      return Map.entry(token, in.getText());
    } else if (token.isNumeric() || (token == JsonToken.VALUE_STRING && NUMBER_KINDS.contains(type.kind()))) {
      return number(in.getText());
    }
    return token == JsonToken.VALUE_STRING ? in.getText() : token;
  }

  private static Object number(String text) {
    if (text.equals("NaN") || text.endsWith("Infinity")) {
      return text;
    }
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    // a map can have both 0.0 and -0.0 as keys
    return number.signum() == 0 && text.startsWith("-") ? "-0.0" : number;
  }

  private static Map<String, Object> readFields(JsonParser in, StoredType type) throws IOException {
    boolean isMap = type.kind().equals(Schema.MAP);
    Map<String, Object> fields = new HashMap<>();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String name = in.currentName();
      boolean isNull = in.nextToken() == JsonToken.VALUE_NULL;
      if (isMap) {
        fields.put(name, read(in, !type.hasStringKeys() && name.equals("key") ? type.key() : type.element()));
      } else if (isEmbeddedJson(type)) {
        fields.put(name, read(in, type));
      } else if (!isNull) {
        // an empty Optional of a record may be left out
        fields.put(name, read(in, type.field(name)));
      }
    }
    return fields;
  }

  private static Collection<Object> readItems(JsonParser in, StoredType type) throws IOException {
    Collection<Object> items = type.kind().equals(Schema.SET) || type.kind().equals(Schema.MAP) ? new HashSet<>()
      : new ArrayList<>();
    StoredType itemType = switch (type.kind()) {
      case Schema.SET, Schema.LIST, Schema.DEQUE -> type.element();
      default -> type;
    };
    while (in.nextToken() != JsonToken.END_ARRAY) {
      items.add(read(in, itemType));
    }
    return items;
  }

  private static boolean isEmbeddedJson(StoredType type) {
    return type.kind().equals(Schema.JSON_OBJECT) || type.kind().equals(Schema.JSON_ARRAY);
  }
}
