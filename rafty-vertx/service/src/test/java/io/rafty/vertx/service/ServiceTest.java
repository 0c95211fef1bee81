package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A service's state machine, without a node. */
class ServiceTest {

  enum Size { SMALL, @Since(2) HUGE }

  sealed interface Tree permits Leaf, Fork {
  }

  record Leaf(double weight) implements Tree {
  }

  record Fork(List<Tree> below) implements Tree {
  }

  record Shelf(Cell<Long> count, Map<String, List<Put>> puts, Cell<Optional<Tree>> tree) {
  }

  record Put(String key, Size size, Set<Integer> marks, @Since(2) Optional<String> note) implements Command<Long> {

    Put {
      if (note.filter(String::isBlank).isPresent()) {
        throw new CommandFailedException("BLANK", "a note must say something");
      }
    }

    Put(String key) {
      this(key, Size.SMALL, Set.of(), Optional.empty());
    }
  }

  record Plant(Tree tree) implements Command<Void> {
  }

  record Later(String key, long millis, boolean refused) implements Command<Void> {
  }

  @Since(2)
  record Clear() implements Command<Void> {
  }

  record All() implements Query<Shelf> {
  }

  private static final Service<Shelf, Put> SHELF = Service.create("shelf", Shelf.class, Put.class)
    .command(Put.class, (shelf, put, step) -> {
      shelf.puts.computeIfAbsent(put.key(), key -> new ArrayList<>()).add(put);
      step.emit(put);
      shelf.count.set(shelf.count.get() + 1);
      return shelf.count.get();
    })
    .command(Plant.class, (shelf, plant, step) -> {
      shelf.tree.set(Optional.of(plant.tree()));
      return null;
    })
    .command(Later.class, (shelf, later, step) -> {
      step.schedule(later.key(), Duration.ofMillis(later.millis()), new Put(later.key()));
      if (later.refused()) {
        step.emit(new Put("never"));
        throw new CommandFailedException("NO", "not now");
      }
      return null;
    })
    .command(Clear.class, (shelf, clear, step) -> null)
    .query(All.class, (shelf, all, now) -> shelf);

  private static final String SNAPSHOT = """
    {"changeHash":-867699833712168126,"changes":{},"format":3,"lastChange":1,"lastId":0,"time":5,"timers":{},\
    "version":0} 8 [0,"b",15,"{\\"Put\\":{\\"key\\":\\"b\\",\\"size\\":\\"SMALL\\",\\"marks\\":[]}}"] \
    [0,1,"{\\"key\\":\\"a\\",\\"size\\":\\"SMALL\\",\\"marks\\":[]}"] {"consumers":{},"migrated":[],"running":null} \
    {"count":[2,1],"puts":[3,"a",[4,{"key":"a","size":"SMALL","marks":[5]}]],\
    "tree":[6,{"Fork":{"below":[7,{"Leaf":{"weight":2.0E23}}]}}]}""";

  /** A snapshot that {@code Service.of} has written. Its state was a class with plain fields in place of the cells. */
  private static final String SNAPSHOT_OF_SERVICE_OF = """
    {"changeHash":-867699833712168126,\
    "changes":{"1":"{\\"key\\":\\"a\\",\\"size\\":\\"SMALL\\",\\"marks\\":[]}"},\
    "format":1,"lastChange":1,"lastId":0,"time":5,\
    "timers":{"b":{"due":15,"command":"{\\"Put\\":{\\"key\\":\\"b\\",\\"size\\":\\"SMALL\\",\\"marks\\":[]}}"}},\
    "version":0} {"count":8,"puts":{"a":[{"key":"a","size":"SMALL","marks":[]}]},\
    "tree":{"Fork":{"below":[{"Leaf":{"weight":2.0E23}},{"Leaf":{"weight":"NaN"}}]}}}""";

  private final Replica<Shelf> replica = new Replica<>(SHELF);
  private final StateMachine machine = replica.machine;
  private long now;

  /** Commits the timers that are due at that time, and then the command. */
  private <R> R apply(long time, Command<R> command) {
    replica.pass(time - now);
    now = time;
    while (replica.machine.hasOwnWork(time, time)) {
      replica.commitTimer();
    }
    return replica.request(command);
  }

  private static Shelf state(StateMachine of) {
    return SHELF.answerTo(new All()).decode(of.query(SHELF.queries().encode(new All())).await());
  }

  private static String text(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    chunks.forEach(all::appendBuffer).await();
    return all.toString();
  }

  private CommandFailedException refusal(String json) {
    return assertThrows(CommandFailedException.class,
      () -> machine.commandCodec().orElseThrow().command(Buffer.buffer(json)), json);
  }

  @Test
  void aSnapshotKeepsItsFormatAndLacksLaterCommands() {
    apply(0, new Put("a"));
    apply(0, new Plant(new Fork(List.of(new Leaf(2e23)))));
    apply(5, new Later("b", 10, false));
    ChunkSource chunks = machine.snapshot().await().orElseThrow();
    apply(6, new Put("a"));
    assertEquals(SNAPSHOT, text(chunks));

    StateMachine other = new Replica<>(SHELF).machine;
    other.restore(3, ChunkSource.of(Buffer.buffer(SNAPSHOT))).await();
    assertEquals(SNAPSHOT, text(other.snapshot().await().orElseThrow()));
    assertEquals(15, other.nextAlarm().orElseThrow().clusterMillis());
  }

  @Test
  void aSnapshotOfServiceOfIsConvertedOnlyIfThatIsAllowed() {
    Buffer old = Buffer.buffer(SNAPSHOT_OF_SERVICE_OF);
    Throwable refusal = machine.restore(3, ChunkSource.of(old)).cause();
    assertTrue(assertInstanceOf(WrongStateMachineKindException.class, refusal).getMessage()
      .endsWith(WrongStateMachineKindException.MIGRATION), refusal::toString);

    replica.machine.allowConversion(true);
    StateMachine converted = replica.restore(old).restored().machine;
    assertEquals(8, state(converted).count.get());
    assertEquals(Map.of("a", List.of(new Put("a"))), state(converted).puts);
    assertEquals(Optional.of(new Fork(List.of(new Leaf(2e23), new Leaf(Double.NaN)))), state(converted).tree.get());
    assertEquals(new ChangePage(1, List.of(HttpForm.json("{'key':'a','size':'SMALL','marks':[]}")), 1),
      converted.changesAfter(0).await());
    assertEquals(15, converted.nextAlarm().orElseThrow().clusterMillis());
  }

  @Test
  void aSnapshotOfANewerFormatIsRefused() {
    Buffer newer = Buffer.buffer(SNAPSHOT.replace("\"format\":3", "\"format\":7"));
    assertTrue(machine.restore(3, ChunkSource.of(newer)).cause().getMessage().contains("upgrade"));
  }

  @Test
  void aSnapshotOfANewerVersionLeavesNoStateThatCouldBeUsed() {
    machine.restore(3, ChunkSource.of(Buffer.buffer(SNAPSHOT.replace("\"version\":0", "\"version\":3")))).await();
    assertTrue(machine.snapshot().cause().getMessage().contains("upgrade"));
    assertTrue(machine.stateDigest().failed());
    assertThrows(IllegalStateException.class, () -> state(machine));
    assertThrows(IllegalStateException.class, () -> replica.machine.applyWrites(0, new byte[0], true));
    assertThrows(IllegalStateException.class, () -> machine.versionReached(3));
  }

  @Test
  void anyTextSurvivesASnapshotEvenAsAKey() {
    List<String> keys = List.of("x".repeat(100_000), "\ud800 alone", "\"\n\u0000", "\ud83d\ude00 é", "\uffffd800");
    keys.forEach(key -> apply(0, new Put(key)));
    StateMachine other = new Replica<>(SHELF).machine;
    other.restore(4, machine.snapshot().await().orElseThrow()).await();
    assertEquals(Set.copyOf(keys), state(other).puts.keySet());
    assertEquals(machine.changesAfter(1).await(), other.changesAfter(1).await());
    assertEquals(new Put(keys.get(1)), SHELF.events().decode(other.changesAfter(1).await().events().get(0)));
  }

  @Test
  void equalValuesHaveEqualBytes() {
    assertEquals("{\"Put\":{\"key\":\"a\",\"size\":\"SMALL\",\"marks\":[1,2,30]}}", SHELF.commands()
      .encode(new Put("a", Size.SMALL, new LinkedHashSet<>(List.of(30, 1, 2)), Optional.empty())).toString());
  }

  @Test
  void missingFieldsDoNoHarmButAnUnknownFieldMakesAnEventUnreadable() {
    assertEquals(new Put(""), SHELF.commands()
      .decode(Buffer.buffer("{\"Put\":{\"size\":\"SMALL\",\"more\":null,\"key\":null}}")));
    assertEquals(new Put(""), SHELF.events().decode(Buffer.buffer("{\"size\":\"SMALL\",\"more\":null}")));
    assertThrows(IllegalArgumentException.class, () -> SHELF.events()
      .decode(Buffer.buffer("{\"@class\":\"java.io.File\",\"size\":\"SMALL\",\"more\":[{}]}")));
    assertEquals(0, state(machine).count.get());
  }

  @Test
  void theLeaderRefusesWhatIsNoCommand() {
    Stream.of("", "null", "[]", "{\"Put\":null}", "{\"Put\":{}}", "{\"Later\":{\"millis\":1.5}}", "{\"Later\":{}} 1",
      "{\"Later\":{},\"Later\":{}}", "{\"Later\":{\"key\":[]}}", "{\"Later\":{\"refused\":1}}", "{\"Later\":{",
      "{\"Plant\":{\"tree\":" + "{\"Fork\":{\"below\":[".repeat(5000)).forEach(this::refusal);
    assertEquals(Service.UNKNOWN_COMMAND, refusal("{\"java.io.File\":{}}").code());
    assertEquals(Service.UNKNOWN_COMMAND, refusal("{\"Later\":{\"unmarked\":1}}").code());
    machine.versionReached(2);
    assertEquals("BLANK",
      refusal("{\"Put\":{\"key\":\"a\",\"size\":\"SMALL\",\"marks\":[],\"note\":\" \"}}").code());
  }

  @Test
  void theLeaderRefusesANestingThatASnapshotCouldNotHold() {
    refusal("{\"Plant\":{\"tree\":" + "{\"Fork\":{\"below\":[".repeat(332) + "]}}".repeat(332) + "}}");
  }

  @Test
  void aNullNeverLeavesItsCaller() {
    String message = assertThrows(IllegalArgumentException.class, () -> SHELF.commands().encode(new Put(null)))
      .getMessage();
    assertTrue(message.startsWith("'/Put/key' is null"), message);
  }

  @Test
  void whatIsNewWaitsForItsVersion() {
    Put noted = new Put("a", Size.SMALL, Set.of(), Optional.of("fragile"));
    assertEquals(2, machine.machineVersion());
    assertEquals(Service.UNKNOWN_COMMAND, refusal("{\"Clear\":{}}").code());
    assertEquals(Service.UNKNOWN_COMMAND, refusal("{\"Put\":{\"size\":\"HUGE\"}}").code());
    assertEquals(Service.UNKNOWN_COMMAND, refusal(SHELF.commands().encode(noted).toString()).code());
    apply(0, new Put("a"));

    machine.versionReached(2);
    machine.commandCodec().orElseThrow().command(Buffer.buffer("{\"Clear\":{}}"));
    apply(0, noted);
    assertEquals(List.of(new Put("a"), noted), state(machine).puts.get("a"));
    assertThrows(IllegalStateException.class, () -> machine.versionReached(3));
  }

  @Test
  void aScheduledCommandComesBeforeTheFirstOneAtItsTimeAndIsReplacedByItsKey() {
    apply(0, new Later("a", 10, false));
    apply(1, new Later("a", 20, false));
    assertEquals(1, apply(20, new Put("early")));
    assertEquals(3, apply(21, new Put("late")));
    assertEquals(Optional.empty(), machine.nextAlarm());
  }

  @Test
  void aRefusedCommandHasScheduledAndEmittedNothing() {
    assertEquals("NO", assertThrows(CommandFailedException.class, () -> apply(0, new Later("a", 1, true))).code());
    assertEquals(Optional.empty(), machine.nextAlarm());
    assertEquals(new ChangePage(1, List.of(), 0), machine.changesAfter(0).await());
  }

  @Test
  void aCommandComesAfterAllThatIsDue() {
    IntStream.range(0, 2500).forEach(each -> apply(0, new Later("k" + each, 1, false)));
    assertEquals(2500 + 1, apply(1, new Put("last")));
  }

  record Hashed(HashMap<String, String> byName) {
  }

  record Open(List<Object> any) {
  }

  record Fixed(int number) {
  }

  record NoDefault(List<String> names, @Since(2) Size size) {
  }

  @Test
  void aTypeThatCannotBeStoredIsRefusedAtOnce() {
    Map.of(Hashed.class, "HashMap", Open.class, "java.lang.Object cannot", Fixed.class, "Cell",
      NoDefault.class, "Optional").forEach((type, words) -> {
        String message = assertThrows(IllegalArgumentException.class, () -> Service.create("x", type)).getMessage();
        assertTrue(message.contains(words), message);
      });
    assertThrows(IllegalArgumentException.class, () -> SHELF.command(Clear.class, (shelf, clear, step) -> null));
  }
}
