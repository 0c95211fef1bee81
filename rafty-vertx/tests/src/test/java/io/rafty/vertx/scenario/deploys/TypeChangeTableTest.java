package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.deploys.TypeChangeRun.Place;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.testkit.internal.World;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys each kind of change to each {@link Place} of a type, with the data in a snapshot and only in the log. Either
 * every value is kept, or the server refuses the change and the old code can start again. The types are compiled from
 * the table. Each change is also deployed to generated schemas that use its type in several places at once.
 */
@Simulated
@Tag("full")
class TypeChangeTableTest {

  /**
   * One row of the table. Each version ({@code before} and {@code after}) is a type, optionally followed by a semicolon
   * and the declarations that it needs.
   *
   * @param outcomes a letter for each place: K for kept, R for refused, and a dash if the place is not tried
   * @param values   expressions of the old type
   */
  record Change(String name, String outcomes, String before, String after, String values) {

    List<Place> placesWith(char outcome) {
      return Stream.of(Place.values()).filter(place -> outcomes.charAt(place.ordinal()) == outcome).toList();
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static final String PAIR = "T; record T(String a, int b) {}";
  private static final String PAIRS = "new T(\"x\", 2), new T(\"x\", 1), new T(\"y\", 0)";
  private static final String BOXED = "T; record T(Integer a) {}";
  private static final String PRIMITIVE = "T; record T(int a) {}";
  private static final String COLOR = "T; enum T {RED, GREEN}";
  private static final String COLORS = "T.GREEN, T.RED";
  private static final String SHAPE = "T; sealed interface T {} record A(int n) implements T {}";
  private static final String SHAPES = SHAPE + " record B(int n) implements T {}";
  private static final String BOTH_SHAPES = "new B(1), new A(1)";
  private static final String LISTS = "List.of(\"b\", \"a\", \"b\"), List.of(\"a\")";
  private static final String DEQUES = "new ArrayDeque<>(List.of(\"b\", \"a\", \"b\")), new ArrayDeque<>()";
  private static final String SETS = "Set.of(\"b\", \"a\"), Set.of(\"c\")";
  private static final String NAMES = "new T(\"a\"), new T(\"A\"), new T(\"b\"), new T(\"B\"), new T(\"c\")";
  private static final String NAME = "T; record T(String a) implements Comparable<T> {"
    + " public int compareTo(T o) { return %s; } %s}";
  private static final String EXACT = NAME.formatted("a.compareTo(o.a)", "");
  private static final String IGNORING_CASE = NAME.formatted("a.compareToIgnoreCase(o.a)", "");
  private static final String LISTED = "T; record T(List<String> a) {}";
  private static final String ONE_LISTED = "new T(List.of(\"x\"))";

  // The letters of the outcomes stand for these places, in order: state record, value record, nested collection, map
  // key, set element, sealed, cell, event, timer.
  private static final List<Change> CHANGES = List.of(
    new Change("nothing", "-KKKKKKKK", PAIR, PAIR, PAIRS),

    new Change("List to Set", "RRRRRRRRR", "List<String>", "Set<String>", LISTS),
    new Change("Set to List", "RRRRRRRKK", "Set<String>", "List<String>", "Set.of(\"a\")"),
    new Change("long to int", "-RRRRRRRR", "Long", "Integer", "1L, 1L << 40"),
    new Change("decimal to long", "-RRRRRRRR", "BigDecimal", "Long", "new BigDecimal(\"1.5\")"),
    new Change("decimal to double", "-RRRRRRRR", "BigDecimal", "Double", "new BigDecimal(\"1.00000000000000000001\")"),
    new Change("long to double", "-RRRRRRRR", "Long", "Double", "(1L << 53) + 1"),
    new Change("double to float", "-RRRRRRRR", "Double", "Float", "0.123456789012"),
    new Change("Integer to int", "-RRRRRRKK", BOXED, PRIMITIVE, "new T(1)"),
    new Change("null to int", "-RR--RRR-", BOXED, PRIMITIVE, "new T(null)"),
    new Change("Optional to plain", "-RRRRRRRR", "T; record T(Optional<Long> a) {}", "T; record T(long a) {}",
      "new T(Optional.of(1L)), new T(Optional.empty())"),
    new Change("text to number", "-RRRRRRRR", "String", "Long", "\"007\", \"7\""),
    new Change("text to record", "-RRRRRRRR", "String", PAIR, "\"x\""),
    new Change("enum to text", "-RRRRRRKK", COLOR, "String", COLORS),

    new Change("Set to SortedSet", "KKKKKKKKK", "Set<String>", "SortedSet<String>", SETS),
    new Change("Map to NavigableMap", "KKKKKKKKK", "Map<String, String>", "NavigableMap<String, String>",
      "Map.of(\"b\", \"1\", \"a\", \"2\")"),
    new Change("reordered fields", "-KKRRKKKK", PAIR, "T; record T(int b, String a) {}", PAIRS),
    new Change("reordered collections", "KKKRRKKKK", "T; record T(List<String> a, List<String> b) {}",
      "T; record T(List<String> b, List<String> a) {}", "new T(List.of(\"x\"), List.of(\"y\"))"),
    new Change("reordered constants", "-KKRRKKKK", COLOR, "T; enum T {GREEN, RED}", COLORS),
    new Change("reordered subtypes", "-KKKKKKKK", SHAPES,
      "T; sealed interface T permits B, A {} record B(int n) implements T {} record A(int n) implements T {}",
      BOTH_SHAPES),
    new Change("renamed class", "-KKKKKKKK", PAIR, "U; record U(String a, int b) {}", PAIRS),

    new Change("int to long", "-KKKKKKKK", "Integer", "Long", "7, Integer.MIN_VALUE"),
    new Change("int to double", "-KKKKKKKK", "Integer", "Double", "7, Integer.MAX_VALUE"),
    new Change("long to decimal", "-KKKKKKKK", "Long", "BigDecimal", "7L, Long.MAX_VALUE"),
    new Change("float to double", "-KKKKKKKK", "Float", "Double", "0.1f, 3e20f"),
    new Change("char to text", "-KKKKKKKK", "Character", "String", "'x', 'X'"),
    new Change("text to Optional", "-KKKKKKKK", "String", "Optional<String>", "\"x\", \"\""),
    new Change("List to Optional", "-KKKKKKKK", "List<String>", "Optional<List<String>>", LISTS),
    new Change("Deque to List", "KKKKKKKKK", "Deque<String>", "List<String>", DEQUES),
    new Change("new field", "-KKKKKKKK", PAIR, "T; record T(@Since(1) String added, String a, int b) {}", PAIRS),
    new Change("new field without @Since", "-KKKKKKKK", PAIR, "T; record T(String added, String a, int b) {}", PAIRS),
    new Change("new collection", "KKKKKKKKK", LISTED, "T; record T(@Since(1) List<String> added, List<String> a) {}",
      ONE_LISTED),
    new Change("new collection without @Since", "KKKKKKKKK", LISTED,
      "T; record T(List<String> added, List<String> a) {}", ONE_LISTED),
    new Change("new constant", "-KKKKKKKK", COLOR, "T; enum T {RED, @Since(1) BLUE, GREEN}", COLORS),
    new Change("new constant without @Since", "-KKKKKKKK", COLOR, "T; enum T {BLUE, RED, GREEN}", COLORS),
    new Change("new subtype without @Since", "-KKKKKKKK", SHAPE, SHAPES, "new A(1)"),
    new Change("@Since on an old field", "-RRRRRRKK", PAIR, "T; record T(String a, @Since(1) int b) {}", PAIRS),
    new Change("@Since on an old collection", "RRRRRRRKK", LISTED, "T; record T(@Since(1) List<String> a) {}",
      ONE_LISTED),
    new Change("@Since on an old constant", "-RRRRRRKK", COLOR, "T; enum T {RED, @Since(1) GREEN}", COLORS),

    new Change("missing field", "-RRRRRRRR", PAIR, "T; record T(String a) {}", PAIRS),
    new Change("missing collection", "RRRRRRRRR", "T; record T(List<String> a, List<String> b) {}", LISTED,
      "new T(List.of(\"x\"), List.of(\"y\"))"),
    new Change("renamed field", "-RRRRRRRR", PAIR, "T; record T(String a, int c) {}", PAIRS),
    new Change("removed field of a key", "---RR----", PAIR, "T; @Removed(\"b\") record T(String a) {}", PAIRS),
    new Change("missing constant", "-RRRRRRRR", COLOR, "T; enum T {GREEN}", COLORS),
    new Change("missing unused constant", "-KKKKKKKK", COLOR, "T; enum T {GREEN}", "T.GREEN"),
    new Change("missing subtype", "-RRRRRRRR", SHAPES, SHAPE, "new A(1), new B(1)"),
    new Change("missing unused subtype", "-KKKKKKKK", SHAPES, SHAPE, "new A(1)"),

    new Change("coarser compareTo", "-KKRRKKKK", EXACT, IGNORING_CASE, NAMES),
    new Change("finer compareTo", "-KKKKKKKK", IGNORING_CASE, EXACT, NAMES),
    new Change("reversed compareTo", "-KKKKKKKK", EXACT, NAME.formatted("o.a.compareTo(a)", ""), NAMES),
    new Change("new compareTo", "-KKRRKKKK", "T; record T(String a) {}", IGNORING_CASE, NAMES),
    new Change("normalizing constructor", "---RR----", "T; record T(String a) {}",
      "T; record T(String a) { T { a = a.toLowerCase(); } }", NAMES),
    new Change("rejecting constructor", "-RRRRRRRR", PAIR,
      "T; record T(String a, int b) { T { if (b == 0) throw new IllegalArgumentException(); } }", PAIRS));

  private static URLClassLoader compiled;

  /** A quick search takes every eighth row. */
  static List<Change> changes() {
    return CHANGES.stream().filter(change -> CHANGES.indexOf(change) % Depth.of(8, 1, 1) == 0).toList();
  }

  @BeforeAll
  static void compile(@TempDir Path folder) throws IOException, URISyntaxException {
    StringBuilder source =
      new StringBuilder("import io.rafty.vertx.service.*; import java.math.*; import java.util.*;");
    for (Change change : changes()) {
      int i = CHANGES.indexOf(change);
      String states = mixes(change).stream().map(TypeChangeTableTest::stateRecord).distinct()
        .collect(Collectors.joining());
      source.append(version("Before" + i, change.before + ";" + states, change.values))
        .append(version("After" + i, change.after + ";" + states, ""));
    }
    Path file = Files.writeString(folder.resolve("Versions.java"), source);
    Path library = Path.of(Service.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code = ToolProvider.getSystemJavaCompiler()
      .run(null, errors, errors, "-proc:none", "-cp", library.toString(), file.toString());
    assertTrue(code == 0, () -> errors.toString(StandardCharsets.UTF_8));
    compiled = new URLClassLoader(new URL[] {folder.toUri().toURL()}, TypeChangeTableTest.class.getClassLoader());
  }

  @AfterAll
  static void close() throws IOException {
    compiled.close();
  }

  /**
   * Draws lists of places, in the order of their fields. One list has all places that keep the change. Each other list
   * adds one place that refuses it, so that no other place can hide a missed refusal.
   */
  private static List<List<Place>> mixes(Change change) {
    RandomGenerator ofChange = new World(Depth.firstSeed()).split(change.name);
    Random random = new Random(ofChange.nextLong());
    List<Place> keeping = change.placesWith('K');
    List<Place> refusing = change.placesWith('R');
    Stream<List<Place>> mixes = keeping.isEmpty() ? Stream.of(refusing) : Stream.concat(Stream.of(keeping),
      refusing.stream().map(place -> Stream.concat(keeping.stream(), Stream.of(place)).toList()));
    return mixes.<List<Place>>map(places -> {
      List<Place> shuffled = new ArrayList<>(places);
      Collections.shuffle(shuffled, random);
      return shuffled;
    }).toList();
  }

  /** Declares the state for several places. Each single place has its record already. */
  private static String stateRecord(List<Place> places) {
    List<String> fields = places.stream().filter(Place::isInState).map(place -> place + " " + place).toList();
    return fields.size() < 2 ? ""
      : "record %s(%s) {}".formatted(TypeChangeRun.stateName(places), String.join(", ", fields));
  }

  private static String version(String name, String version, String values) {
    String[] parts = (version + ";").split(";", 2);
    return """
      class NAME {
        %s
        static final java.util.function.Supplier<List<TYPE>> VALUES = () -> List.of(%s);
        record Holder(TYPE value) implements Sealed, Command<Void> {}
        record Echo(TYPE value) implements Command<TYPE> {}
        sealed interface Sealed {}
        record STATE_RECORD(TYPE all) {}
        record VALUE_RECORD(Map<Integer, Holder> all) {}
        record NESTED_COLLECTION(List<List<TYPE>> all) {}
        record MAP_KEY(Map<TYPE, Integer> all) {}
        record SET_ELEMENT(Set<TYPE> all) {}
        record SEALED_INTERFACE(List<Sealed> all) {}
        record CELL(List<Cell<TYPE>> all) {}
      }
      """.replace("NAME", name).replace("TYPE", parts[0]).formatted(parts[1], values);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void everyValueIsKeptOrTheOldCodeStartsAgain(Change change) throws ClassNotFoundException {
    Class<?> before = compiled.loadClass("Before" + CHANGES.indexOf(change));
    Class<?> after = compiled.loadClass("After" + CHANGES.indexOf(change));
    List<String> outcomes = Stream.of(true, false).map(inSnapshot -> Stream.of(Place.values())
      .map(place -> change.outcomes.charAt(place.ordinal()) == '-' ? "-"
        : new TypeChangeRun(List.of(place), inSnapshot).keepsValues(before, after) ? "K" : "R")
      .collect(Collectors.joining())).toList();
    assertEquals(List.of(change.outcomes, change.outcomes), outcomes, change + ", in a snapshot and in the log");
  }

  @ParameterizedTest
  @MethodSource("changes")
  void aTypeInSeveralPlacesIsRefusedIfAnyPlaceRefusesIt(Change change) throws ClassNotFoundException {
    Class<?> before = compiled.loadClass("Before" + CHANGES.indexOf(change));
    Class<?> after = compiled.loadClass("After" + CHANGES.indexOf(change));
    for (List<Place> places : mixes(change)) {
      // the order is random, so this draws where the data is
      boolean inSnapshot = places.get(0).ordinal() < places.get(1).ordinal();
      assertEquals(change.placesWith('K').containsAll(places),
        new TypeChangeRun(places, inSnapshot).keepsValues(before, after),
        change + " in " + places + (inSnapshot ? ", in a snapshot" : ", in the log"));
    }
  }
}
