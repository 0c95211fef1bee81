package io.rafty.vertx.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Strictly parses JSON that people write, in files and in requests. Vert.x alone would let a duplicate field replace
 * the earlier field. Invalid input causes an {@link IllegalArgumentException}.
 */
public final class WrittenJson {

  private static final JsonFactory STRICT = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
  private static final int SHORT_NAME_CHARS = 2;

  private WrittenJson() {
  }

  /** Parses the JSON object in a file. The exception names the file, the line and the mistake. */
  public static JsonObject ofFile(String name, byte[] content) {
    String subject = "file '" + name + "'";
    try {
      return parse(subject, WrittenText.ofFile(name, content));
    } catch (IOException e) {
      throw new IllegalArgumentException(subject + " has a mistake" + (e instanceof JsonProcessingException at
        && at.getLocation() != null ? " in line " + at.getLocation().getLineNr() + ": " + at.getOriginalMessage()
        : ": " + e.getMessage()), e);
    }
  }

  /**
   * Parses the JSON object in an environment variable, which may be in single quotes. The exception has the position of
   * a syntax error, but does not quote the text, which may contain a secret.
   */
  public static JsonObject ofVariable(String name, String value) {
    try {
      return parse(name, WrittenText.visible(value).replaceFirst("(?s)^'(.*)'$", "$1"));
    } catch (IOException e) {
      throw new IllegalArgumentException(name + " is not valid JSON" + (e instanceof JsonProcessingException at
        && at.getLocation() != null ? " near line " + at.getLocation().getLineNr() + ", column "
        + at.getLocation().getColumnNr() : "") + ": put names and texts in double quotes, give each name only once, and"
        + " in a shell, put the whole value in single quotes");
    }
  }

  private static JsonObject parse(String subject, String text) throws IOException {
    try (JsonParser parser = STRICT.createParser(text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException(subject + " "
          + (text.isBlank() ? "is empty" : "is not a JSON object") + ": write the options between { and }");
      }
      while (!parser.getParsingContext().inRoot()) {
        if (parser.nextToken() == JsonToken.VALUE_NUMBER_FLOAT && parser.getText().matches("\\d{1,3}\\.000")) {
          throw new IllegalArgumentException(subject + " has the number " + parser.getText() + " in line "
            + parser.currentLocation().getLineNr() + ", whose point may be a thousands separator: remove the point");
        }
      }
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException(subject + " has more text in line "
          + parser.currentLocation().getLineNr() + ", after its object has ended: check the braces");
      }
    }
    return new JsonObject(text);
  }

  /**
   * Converts the output of a parser for another format, such as YAML, to a JSON object. That output must be a
   * {@code Map} or a {@link JsonObject}. Null stands for an empty file.
   *
   * <p>Such a parser reads both {@code 600.0} and {@code 600.000}, which may mean 600000, as the same {@code Double}.
   * A number that could have been written in this way becomes the {@code BigDecimal} 600.000. Options that need a whole
   * number reject that. It is the same number, but has more zeros as text, so do not pass values that you read as text,
   * such as {@code version: 2.0}.
   */
  public static JsonObject ofParsed(String name, @Nullable Object parsed) {
    if (!(withAmbiguousPoints(Objects.requireNonNullElse(parsed, Map.of())) instanceof JsonObject json)) {
      throw new IllegalArgumentException("file '" + name + "' is not a mapping of option names to values: write each"
        + " option as 'name: value' at the top level of the file, not in a list");
    }
    return json;
  }

  private static @Nullable Object withAmbiguousPoints(@Nullable Object parsed) {
    if (parsed instanceof Map<?, ?> fields) {
      JsonObject json = new JsonObject();
      fields.forEach((key, value) -> json.put(String.valueOf(key), withAmbiguousPoints(value)));
      return json;
    } else if (parsed instanceof JsonObject json) {
      return withAmbiguousPoints(json.getMap());
    } else if (parsed instanceof List<?> items) {
      JsonArray json = new JsonArray();
      items.forEach(item -> json.add(withAmbiguousPoints(item)));
      return json;
    } else if (parsed instanceof JsonArray json) {
      return withAmbiguousPoints(json.getList());
    }
    boolean ambiguous = (parsed instanceof Double || parsed instanceof Float)
      && parsed.toString().matches("-?[1-9]\\d{0,2}\\.0");
    return ambiguous ? new BigDecimal(parsed + "00") : parsed;
  }

  /**
   * Parses the JSON object in a request body. An empty body has no fields. An unknown field is left out of the result.
   * But it is rejected if it looks like a misspelling of a known field, if it asks for a dry run, or if all known
   * fields of its object are missing or empty strings.
   *
   * @param example  JSON with all known fields, each with a value of the right type. A number stands for an integer,
   *                 and an object in a list must have all its fields
   * @param required the fields that must be present
   */
  public static JsonObject ofBody(Buffer body, String example, String... required) {
    try (JsonParser parser = STRICT.createParser(body.getBytes())) {
      parser.nextToken();
      parser.skipChildren();
      return (JsonObject) validated("the body", body.length() == 0 ? new JsonObject() : Json.decodeValue(body),
        new JsonObject(example), List.of(required));
    } catch (IOException | DecodeException | IllegalArgumentException e) {
      throw new IllegalArgumentException("write the body as in " + example + ": "
        + (e instanceof JsonProcessingException wrong ? wrong.getOriginalMessage() : e.getMessage()), e);
    }
  }

  private static Object validated(String what, @Nullable Object value, Object model, Collection<String> required) {
    if (model instanceof JsonObject known && value instanceof JsonObject given) {
      refuseMistakenFields(given, known.fieldNames());
      JsonObject json = new JsonObject();
      Stream.concat(given.fieldNames().stream().filter(known::containsKey), required.stream()).distinct().forEach(
        name -> json.put(name, validated("'" + name + "'", given.getValue(name), known.getValue(name), List.of())));
      return json;
    } else if (model instanceof JsonArray known && value instanceof JsonArray given) {
      return new JsonArray(given.stream().map(item -> validated("an item of " + what, item, known.getValue(0),
        known.getValue(0) instanceof JsonObject each ? each.fieldNames() : List.of())).toList());
    } else if (model instanceof String && (value instanceof Integer || value instanceof Long)) {
      return value.toString();
    } else if (value != null && (value instanceof Number number
      ? model instanceof Number && number.doubleValue() == (double) number.longValue()
      : model.getClass().isInstance(value))) {
      return value;
    }
    throw new IllegalArgumentException(what + (value == null ? " is missing" : " has the wrong type"));
  }

  private static void refuseMistakenFields(JsonObject given, Set<String> known) {
    List<String> unknown = given.fieldNames().stream().filter(name -> !known.contains(name)).toList();
    for (String name : unknown) {
      if (plain(name).equals("dryrun") && !Boolean.FALSE.equals(given.getValue(name))) {
        throw new IllegalArgumentException("unknown field '" + name + "': this request has no dry run");
      }
      for (String meant : known) {
        if (isMisspelling(name, meant, given.containsKey(meant))) {
          throw new IllegalArgumentException("unknown field '" + name + "': did you mean '" + meant + "'?");
        }
      }
    }
    if (!unknown.isEmpty() && known.stream().allMatch(name -> !given.containsKey(name)
      || "".equals(given.getValue(name)))) {
      throw new IllegalArgumentException("unknown field '" + unknown.get(0) + "', and no known field");
    }
  }

  /**
   * True if a written field name looks like a mistake for a known name. Many words are one letter away from a name as
   * short as 'id', so such words count as misspellings only if the known field is missing.
   */
  private static boolean isMisspelling(String written, String meant, boolean meantIsGiven) {
    return (meantIsGiven && meant.length() <= SHORT_NAME_CHARS) ? plain(written).equals(plain(meant))
      : Settings.nearly(plain(written), plain(meant)) || isFormOf(plain(written), plain(meant));
  }

  /**
   * True if the written name is another form of the same word, such as 'added' for 'add', or 'removals' for 'remove'.
   */
  private static boolean isFormOf(String written, String meant) {
    return written.matches(Pattern.quote(meant.replaceFirst("e$", "")) + "e?(d|s|ing|als?|itions?|ids?)");
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[-_\\s]", "");
  }
}
