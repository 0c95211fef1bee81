package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.RandomValues.Everything;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which commands the leader lets into the log. */
class InputTest {

  private static final int SEEDS_PER_PART = Depth.of(2000, 6000, 30_000);

  record State(List<String> all) {
  }

  record Line(String article, int pieces, List<String> labels, Map<Integer, BigDecimal> discounts) {
  }

  record Order(List<Line> lines, Optional<Double> weight, Optional<JsonObject> more, @Since(1) int priority)
    implements Command<String> {
  }

  record Any(Everything value) implements Command<String> {
  }

  private static final String LINE = "'article':'a','pieces':1,'labels':[],'discounts':";

  private static final Service<State, Void> SERVICE = Service.create("a", State.class)
    .command(Order.class, (state, order, step) -> order.toString())
    .command(Any.class, (state, any, step) -> "");

  private final StateMachine machine = newMachine();

  private static StateMachine newMachine() {
    StateMachine machine = new Replica<>(SERVICE).machine;
    machine.versionReached(1);
    return machine;
  }

  private static Buffer order(String fields) {
    return Buffer.buffer(("{'Order':{" + fields + "}}").replace('\'', '"'));
  }

  private static String verdict(StateMachine machine, Buffer command) {
    try {
      machine.commandCodec().orElseThrow().command(command);
      return "accepted";
    } catch (CommandFailedException refusal) {
      return refusal.status() + " " + refusal.getMessage().replace("the command cannot be read: ", "");
    }
  }

  @Test
  void anUnknownQueryIsNotCalledACommand() {
    CommandFailedException unknown = (CommandFailedException) machine.query(Buffer.buffer("{\"New\":{}}")).cause();
    assertEquals(Service.UNKNOWN_COMMAND, unknown.code());
    assertTrue(unknown.getMessage().startsWith("the query cannot be read: 'New'"), unknown::getMessage);
    assertTrue(machine.query(Buffer.buffer("[")).cause().getMessage().startsWith("the query cannot be read: "));
  }

  private void assertVerdict(String fields, String expected) {
    String verdict = verdict(machine, order(fields));
    assertTrue(verdict.startsWith(expected), verdict);
  }

  @Test
  void fieldsThatAreNeitherOptionalNorNewAreRequired() {
    assertVerdict("'lines':[]", "accepted");
    assertVerdict("'lines':[],'weight':null,'priority':null", "accepted");
    assertVerdict("", "400 '/Order/lines' is missing");
    assertVerdict("'lines':[{'article':'a'}]", "400 '/Order/lines/0/pieces' is missing");
    assertVerdict("'lines':[{'pieces':null}]", "400 '/Order/lines/0/pieces' must be a value");
    assertVerdict("'lines':[{'labels':['a',null]}]", "400 '/Order/lines/0/labels/1' must be a value");
    assertVerdict("'lines':[{'pieces':1.0}]", "400 '/Order/lines/0/pieces' must be a whole number");
  }

  /** Five values surround the elements. */
  private static String withValues(String element, int count) {
    return "'lines':[],'more':{'a':[" + String.join(",", Collections.nCopies(count - 5, element)) + "]}";
  }

  @Test
  void aRequestHasAtMostAHundredThousandValuesForEachMebibyte() {
    for (String element : List.of("[]", "{}", "1", "null", "'[,'")) {
      assertVerdict(withValues(element, 100_000), "accepted");
      assertVerdict(withValues(element, 100_001), "413 the request has more than 100000 JSON values");
    }
    assertVerdict(withValues("'eleven bytes'", 200_000), "accepted");
    Buffer query = Buffer.buffer("[" + "0,".repeat(100_000) + "0]");
    assertEquals(413, ((CommandFailedException) machine.query(query).cause()).status());
  }

  static Stream<Arguments> unsafe() {
    return Stream.of(Arguments.of("'lines':[],'lines':[]", "400 '/Order/lines' is given twice"),
      Arguments.of("'lines':[{" + LINE + "{'1':1,'01':2}}]", "400 '/Order/lines/0/discounts/01' is given twice"),
      Arguments.of("'lines':[],'more':{'a':1,'a':2}", "400 '/Order/more/a' is given twice"),
      Arguments.of("'lines':[],'weight':'NaN'", "400 '/Order/weight' must be a finite number"),
      Arguments.of("'lines':[],'weight':1e999", "400 '/Order/weight' must be a finite number"),
      Arguments.of("'lines':[],'more':{'a':[1e999]}", "400 '/Order/more/a/0' must be a finite number"),
      Arguments.of("'lines':[{" + LINE + "{'1':1e999999999}}]", "400 '/Order/lines/0/discounts/1' must have at most"),
      Arguments.of("'lines':[{" + LINE + "{'1':1e-1001}}]", "400 '/Order/lines/0/discounts/1' must have at most"),
      Arguments.of("'lines':[{" + LINE + "{'1':'" + "9".repeat(1001) + "'}}]", "400 '/Order/lines/0/discounts/1'"),
      Arguments.of("'lines':[],'more':{'a':" + "[".repeat(200) + "]".repeat(200) + "}", "413 the value is nested"));
  }

  @ParameterizedTest
  @MethodSource("unsafe")
  void unsafeInputIsRejectedButAStoredCommandWithItIsRead(String fields, String verdict) {
    assertVerdict(fields, verdict);
    if (!verdict.startsWith("413")) {
      assertInstanceOf(Order.class, SERVICE.commands().decode(order(fields)));
    }
  }

  @Test
  void missingFieldsCannotFillTheHeap() {
    assertVerdict("'lines':[" + "{},".repeat(3000) + "{}]", "400");
    assertVerdict("'lines':[" + "{},".repeat(99_000) + "{}]", "400");
  }

  @Test
  void anUnknownNameOfInvisibleCharactersGetsAShortErrorWithItsAdvice() {
    String verdict = verdict(machine, Buffer.buffer("{\"" + "\\u0001".repeat(1000) + "\":{}}"));
    assertTrue(verdict.length() < 300 && verdict.endsWith("@StoredAs"), verdict);
  }

  /** The long search runs in ten parts, so that each part stays far below the time limit of a test. */
  static IntStream firstSeeds() {
    return IntStream.range(0, Depth.of(1, 1, 10)).map(part -> Depth.firstSeed() + part * SEEDS_PER_PART);
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  @Tag("full")
  void noInputExhaustsASmallHeapOrFailsInAnotherWay(int firstSeed) throws IOException, InterruptedException {
    Process fuzzer = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx96m",
      "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError", "-cp", System.getProperty("java.class.path"),
      InputTest.class.getName(), String.valueOf(firstSeed), String.valueOf(SEEDS_PER_PART))
      .redirectErrorStream(true).start();
    String output = new String(fuzzer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, fuzzer.waitFor(), output);
  }

  /**
   * Mutates valid commands at random. Each command that the leader accepts must be readable from the log, and writable
   * again.
   */
  public static void main(String[] args) {
    int firstSeed = Integer.parseInt(args[0]);
    int count = Integer.parseInt(args[1]);
    StateMachine machine = newMachine();
    int accepted = 0;
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      Buffer valid = seed % 2 == 0 ? SERVICE.commands().encode(new Any(new RandomValues(seed).everything()))
        : order("'lines':[{" + LINE + "{'1':2.5}}],'weight':1.5,'more':{'a':[1,{}]}");
      Buffer input = Buffer.buffer(mutated(valid.toString(), random));
      String verdict = verdict(machine, input);
      assertTrue(verdict.matches("(?s)accepted|(400|413|422) .{1,600}"), "seed " + seed + ": " + verdict);
      if (verdict.equals("accepted")) {
        accepted++;
        SERVICE.commands().encode(SERVICE.commands().decode(input));
      }
    }
    assertTrue(accepted > count / 100, "only " + accepted + " inputs were accepted");
  }

  private static String mutated(String json, RandomGenerator random) {
    List<String> pieces = List.of("{},", "[],", "[", "{\"a\":", "9", "0,", "\"\",", "e9", "null", "\"NaN\"", "-", ".",
      "\"a\":1,", "\\ud800", "\0", "]", "}", "");
    int at = random.nextInt(json.length());
    // often insert after an opening bracket, where repeated elements are valid JSON
    at = random.nextBoolean() ? json.indexOf('[', at) + 1 : at;
    String piece = pieces.get(random.nextInt(pieces.size()));
    int times = random.nextInt(25) == 0 ? (1 << 20) / Math.max(1, piece.length()) : 1 + random.nextInt(2);
    return json.substring(0, at) + piece.repeat(times)
      + json.substring(Math.min(json.length(), at + random.nextInt(2) * random.nextInt(8)));
  }
}
