package io.rafty.vertx.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.internal.options.OptionKind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Checks properties of options that must hold for all values. The test uses random values from a fixed seed. */
class WrittenOptionsTest {

  private static final Map<String, Long> DURATIONS = new TreeMap<>(Map.of("", 1L, "ms", 1L, "s", 1000L, "m", 60_000L,
    "h", 3_600_000L, "d", 86_400_000L));
  private static final Map<String, Long> SIZES = new TreeMap<>(Map.of("", 1L, "B", 1L, "KB", 1L << 10, "KiB", 1L << 10,
    "MB", 1L << 20, "MiB", 1L << 20, "GB", 1L << 30, "GiB", 1L << 30));

  private final RandomGenerator random = new SplittableRandom(1);

  @Test
  void optionsSurviveTheWayThroughAFile() {
    survives(json -> new RaftOptions(json).toJson());
    survives(json -> new RaftClientOptions(json).toJson());
    survives(json -> new RaftClusterOptions(json).toJson());
  }

  private void survives(UnaryOperator<JsonObject> readAndWrite) {
    for (int i = 0; i < 100; i++) {
      JsonObject written = readAndWrite.apply(new JsonObject());
      vary(written);
      byte[] file = written.encodePrettily().getBytes(StandardCharsets.UTF_8);
      assertEquals(written, readAndWrite.apply(WrittenJson.ofFile("options.json", file)));
    }
  }

  /** Changes the options at random. The Vert.x options in {@code http} and {@code ssl} follow different rules. */
  private void vary(JsonObject options) {
    for (String name : List.copyOf(options.fieldNames())) {
      Object value = options.getValue(name);
      if (value instanceof JsonObject inner && !List.of("http", "ssl").contains(name)) {
        vary(inner);
      } else if (value instanceof Integer || value instanceof Long) {
        options.put(name, 1 + random.nextInt(60_000));
      } else if (value instanceof Boolean) {
        options.put(name, random.nextBoolean());
      } else if (value instanceof String && name.matches(".*(Id|Folder|Path|Name)")) {
        options.put(name, "é \"\\/" + random.nextInt(100));
      }
    }
  }

  /** Gson, Protobuf's Struct and arithmetic give whole numbers as {@code Double}. */
  @Test
  void everyWholeNumberMayBeADouble() {
    for (UnaryOperator<JsonObject> readAndWrite : List.<UnaryOperator<JsonObject>>of(
      json -> new RaftOptions(json).toJson(), json -> new RaftClientOptions(json).toJson(),
      json -> new RaftClusterOptions(json).toJson())) {
      JsonObject defaults = readAndWrite.apply(new JsonObject());
      assertEquals(defaults.encode(), readAndWrite.apply(withDoubles(defaults)).encode());
    }
    assertEquals(3, new RaftOptions(JsonObject.of("maxVoters", 3f)).getMaxVoters());
  }

  private static JsonObject withDoubles(JsonObject options) {
    JsonObject changed = new JsonObject();
    for (String name : options.fieldNames()) {
      Object value = options.getValue(name);
      changed.put(name, value instanceof JsonObject inner ? withDoubles(inner)
        : value instanceof Number number ? (Object) number.doubleValue() : value);
    }
    return changed;
  }

  @Test
  void aDoubleThatIsNotWholeOrTooLargeIsRefused() {
    for (double value : List.of(2.5, 1e-10, 1e19, Double.NaN, Double.POSITIVE_INFINITY)) {
      assertEquals(Optional.empty(), OptionKind.MILLIS.read(value), String.valueOf(value));
    }
  }

  @Test
  void aParsedNumberThatMayHaveHadThreeZerosIsNoWholeNumberAtAnyDepth() {
    Map<String, Object> options = Map.of("sessionTimeout", 600.0);
    JsonObject parsed = WrittenJson.ofParsed("a.yaml", Map.of("map", options, "object", new JsonObject(options),
      "list", List.of(options), "array", JsonArray.of(new JsonObject(options))));

    for (JsonObject each : List.of(WrittenJson.ofParsed("a.yaml", options),
      WrittenJson.ofParsed("a.yaml", new JsonObject(options)), parsed.getJsonObject("map").copy(),
      parsed.getJsonObject("object"), parsed.getJsonArray("list").getJsonObject(0),
      parsed.getJsonArray("array").getJsonObject(0))) {
      String message = assertThrows(IllegalArgumentException.class, () -> new RaftOptions(each)).getMessage();
      assertTrue(message.startsWith("option 'sessionTimeout' is 600.000, with a decimal point"), message);
    }
  }

  @Test
  void otherParsedNumbersWithAPointKeepTheirValues() {
    JsonObject parsed = WrittenJson.ofParsed("a.yaml",
      Map.of("joinTimeout", 5000.0, "expectedNodes", 0.0, "sharedData", Map.of("maxHeapShare", 1.0)));

    RaftClusterOptions options = new RaftClusterOptions(parsed).validate();

    assertEquals(List.of(5000L, 0, 1.0),
      List.of(options.getJoinTimeout(), options.getExpectedNodes(), options.getSharedData().getMaxHeapShare()));
    assertEquals(2.0, WrittenJson.ofParsed("a.yaml", Map.of("weight", 2.0)).getDouble("weight"));
  }

  @Test
  void anAmountMeansTheSameHoweverItIsSpaced() {
    for (int i = 0; i < 500; i++) {
      DURATIONS.forEach((unit, factor) -> means(OptionKind.MILLIS, unit, factor));
      SIZES.forEach((unit, factor) -> means(OptionKind.BYTES, unit, factor));
    }
  }

  private void means(OptionKind kind, String unit, long factor) {
    long number = random.nextLong(1_000_000);
    String written = " ".repeat(random.nextInt(2)) + number + " ".repeat(random.nextInt(2))
      + (random.nextBoolean() ? unit : unit.toUpperCase(Locale.ROOT)) + "\r".repeat(random.nextInt(2));
    assertEquals(Optional.of(number * factor), kind.read(written), written);
  }

  @Test
  void aSeparatorOfThousandsIsNotTakenForADecimalPoint() {
    for (String written : List.of("5.000", "5.000ms", "5,000", "5 000", "1.000.000")) {
      String message = assertThrows(IllegalArgumentException.class,
        () -> new RaftOptions(new JsonObject().put("requestTimeout", written))).getMessage();
      assertTrue(message.startsWith("option 'requestTimeout' is '" + written + "'"), message);
    }
    assertEquals(2000, new RaftOptions(new JsonObject().put("requestTimeout", "2.000s")).getRequestTimeout());
  }
}
