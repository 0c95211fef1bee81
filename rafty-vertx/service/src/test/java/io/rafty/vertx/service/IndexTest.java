package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IndexTest {

  record User(String email, int score) {
  }

  record State(Map<Integer, User> users, Map<Integer, Map<Integer, User>> nested, List<String> notes) {
  }

  /** A key whose comparison throws if the other key has a different length. */
  record Code(String text) implements Comparable<Code> {

    @Override
    public int compareTo(Code other) {
      if (text.length() != other.text.length()) {
        throw new IllegalArgumentException("these codes cannot be compared");
      }
      return text.compareTo(other.text);
    }
  }

  record Tagged(Map<Integer, List<String>> tags) {
  }

  private static final Index<Tagged, String, Integer, List<String>> BY_TAG =
    Index.onEach("tag", Tagged::tags, tags -> tags);
  private static final Index<State, String, Integer, User> BY_EMAIL = Index.on("email", State::users, User::email)
    .unique();
  private static final Index<State, Integer, Integer, User> BY_SCORE = Index.on("score", State::users,
    user -> Math.floorDiv(user.score * (user.score + 1), user.score + 1));
  private static final Service<State, Void> WITHOUT = Service.create("users", State.class);

  private final ScriptedService<State, Void> service = new ScriptedService<>(WITHOUT.index(BY_EMAIL).index(BY_SCORE));
  private final ScriptedService<Tagged, Void> tagged =
    new ScriptedService<>(Service.create("tags", Tagged.class).index(BY_TAG));

  /** Starts with the data that code without indexes has stored. */
  private void restore(int parts, BiConsumer<State, Integer> part) {
    ScriptedService<State, Void> old = new ScriptedService<>(WITHOUT);
    IntStream.range(0, parts).forEach(each -> old.run(state -> part.accept(state, each)));
    service.leader.restore(old.leader.snapshot());
    service.follower.restore(old.leader.snapshot());
  }

  private String failureOf(Function<State, ?> query) {
    return assertThrows(RaftException.class, () -> service.read(service.leader, query)).getMessage();
  }

  private String problem() {
    return service.follower.machine.maintainIndexes(() -> true).problem().map(Throwable::getMessage).orElse("");
  }

  @Test
  void aUniqueIndexIsCheckedAtTheEndOfACommand() {
    service.run(state -> state.users.putAll(Map.of(1, new User("a", 0), 2, new User("b", 0))));
    service.run(state -> state.users.put(2, state.users.put(1, state.users.get(2))));
    for (boolean looksUp : List.of(false, true)) {
      CommandFailedException conflict = service.attempt((state, step) -> {
        state.users.put(3, new User("a", 0));
        assertFalse(looksUp && BY_EMAIL.find(state, "a").count() < 0);
      }).refusal().orElseThrow();
      assertEquals("409 DUPLICATE:email", conflict.status() + " " + conflict.code());
    }
    service.assertEverywhere("[2]", state -> BY_EMAIL.find(state, "a").entries().map(IndexRange.Entry::key).toList());
  }

  @Test
  void duplicatesOfOlderCodeBlockOnlyTheirKey() {
    restore(3, (state, each) -> state.users.put(each, new User(each < 2 ? "twin" : "c", 0)));
    assertTrue(problem().contains("'email' has the same key for the entries 0 and 1"), problem());
    assertTrue(failureOf(state -> BY_EMAIL.find(state, "twin").first()).contains("entries 0 and 1"));
    service.assertEverywhere("3", state -> BY_EMAIL.all(state).count());
    service.run(state -> state.users.put(0, new User("twin", 7)));
    service.assertFails((state, step) -> state.users.put(2, new User("twin", 0)), "unique index 'email'");
    service.run(state -> state.users.remove(1));
    assertEquals("", problem());
    service.assertEverywhere("7", state -> BY_EMAIL.find(state, "twin").first().orElseThrow().score);
  }

  @Test
  void aFunctionThatThrowsFailsOnlyItsIndexUntilTheEntryIsReplaced() {
    restore(2, (state, each) -> state.users.put(each, new User("u" + each, each - 1)));
    assertTrue(problem().contains("'score' fails for the entry 0 of"), problem());
    assertTrue(failureOf(state -> BY_SCORE.find(state, 0).first()).contains("ArithmeticException"));
    service.assertEverywhere("2", state -> BY_EMAIL.all(state).count());
    service.assertFails((state, step) -> state.users.put(5, new User("u5", -1)), "'score' fails for the entry 5");
    service.run(state -> state.users.put(0, new User("u0", 3)));
    assertEquals("", problem());
    service.assertEverywhere("[0, 3]", state -> BY_SCORE.all(state).keys().toList());
  }

  @Test
  void anEndlessLoopInAFunctionIsReportedWithItsEntryAndTheWayOut() {
    ScriptedService<Tagged, Void> old = new ScriptedService<>(Service.create("tags", Tagged.class));
    old.run(state -> state.tags.putAll(Map.of(1, List.of(), 7, List.of("a"))));
    TestLimits limits = new TestLimits();
    ScriptedService<Tagged, Void> looping = new ScriptedService<>(Service.create("tags", Tagged.class)
      .index(Index.on("size", Tagged::tags, (List<String> tags) -> {
        while (!tags.isEmpty()) {
          limits.now++;
        }
        return 0;
      }).unique()));
    looping.leader.machine.useLimits(limits);
    looping.leader.restore(old.leader.snapshot());

    // the second round reports the same problem without running the index function again
    for (int i = 0; i < 2; i++) {
      String problem = looping.leader.machine.maintainIndexes(() -> true).problem().orElseThrow().getMessage();
      assertTrue(problem.contains("'size' was stopped at the entry 7 of") && problem.contains("Deploy"), problem);
    }
    tagged.leader.restore(looping.leader.snapshot());
    assertEquals("1", tagged.read(tagged.leader, state -> BY_TAG.find(state, "a").count()));

    looping.script((state, step) -> state.tags.remove(7));
    assertTrue(looping.leader.commit(new ScriptedService.Run()).refusal().isEmpty());
    assertEquals(IndexStatus.READY, looping.leader.machine.maintainIndexes(() -> true));
  }

  @Test
  void whileAnIndexIsBuiltOnlyRequestsThatNeedItWait() {
    restore(4, (state, part) -> IntStream.range(5000 * part, 5000 * part + 5000)
      .forEach(each -> state.users.put(each, new User("u" + each, 1))));
    int[] steps = {10};
    assertEquals(List.of("email", "score"), service.leader.machine.maintainIndexes(() -> steps[0]-- > 0).building());
    assertTrue(failureOf(state -> BY_SCORE.find(state, 1).count()).contains("still building the index 'score'"));
    service.run(state -> state.users.remove(0));
    service.run(state -> state.users.remove(19_999));
    service.run((state, step) -> step.schedule("later", Duration.ZERO, new ScriptedService.Run()));
    List<Consumer<State>> waiting = List.of(state -> state.users.put(-1, new User("u19998", 1)),
      state -> assertThrows(RuntimeException.class, () -> BY_SCORE.all(state).first()));
    for (Consumer<State> handler : waiting) {
      service.script((state, step) -> handler.accept(state));
      assertEquals(OverloadCause.INDEX,
        service.leader.commit(new ScriptedService.Run()).rejection().orElseThrow().overloadCause());
    }
    assertTrue(service.leader.commitTimer().rejection().isPresent());

    long before = service.leader.machine.heapBytes();
    assertEquals(IndexStatus.READY, service.leader.machine.maintainIndexes(() -> true));
    assertTrue(service.leader.machine.heapBytes() > before + 19_000 * 4 * 20, "the quota counts the indexes");
    assertTrue(service.leader.machine.hasOwnWork(0, 0));
    assertEquals("19998", service.read(service.leader, state -> BY_SCORE.find(state, 1).count()));
  }

  @Test
  void anEntryWhoseKeyAHandlerRaisesIsNotVisitedAgain() {
    service.run(state -> IntStream.range(0, 5).forEach(each -> state.users.put(each, new User("u" + each, each))));
    service.run(state -> BY_SCORE.all(state).entries()
      .forEach(entry -> state.users.put(entry.key(), new User(entry.value().email, entry.indexKey() + 2))));
    service.assertEverywhere("[2, 3, 4, 5, 6]", state -> BY_SCORE.all(state).keys().toList());
  }

  @Test
  void aMigrationIsNotHeldToAUniqueIndex() {
    service.run(state -> state.users.putAll(Map.of(1, new User("A", 0), 2, new User("a", 0))));
    Replica<State> server = new Replica<>(service.service.migration(1, state -> state.users.entrySet(),
      (state, entry, step) -> entry.setValue(new User("a", 0)))).restore(service.leader.snapshot());
    server.machine.versionReached(1);
    server.commitBackground(10);
    assertEquals(Optional.empty(), server.work().migration());
    assertTrue(server.machine.maintainIndexes(() -> true).problem().isPresent());
  }

  @Test
  void aStreamStillVisitsTheOtherKeysOfAChangedEntry() {
    tagged.run(state -> state.tags.putAll(Map.of(1, List.of("a", "b"), 2, List.of("b", "c"))));
    tagged.run(state -> BY_TAG.all(state).entries().forEach(entry -> {
      entry.value().remove(entry.indexKey());
      entry.value().add(entry.indexKey() + "2");
    }));
    tagged.assertEverywhere("{1=[a2, b2], 2=[b2, c2]}", Tagged::tags);
  }

  @Test
  void aStreamLeavesOutAKeyThatWasRemovedFromAPlainList() {
    tagged.run(state -> {
      List<String> plain = new ArrayList<>(List.of("a", "b"));
      state.tags.put(1, plain);
      Stream<String> keys = BY_TAG.all(state).keys();
      plain.remove("b");
      assertEquals(List.of("a"), keys.toList());
    });
  }

  @Test
  void aUniqueIndexTakesNoNewKeyWhileTheKeyOfAStoredEntryIsUnknown() {
    ScriptedService<State, Void> old = new ScriptedService<>(WITHOUT);
    old.run(state -> state.users.putAll(Map.of(1, new User("a", -1), 2, new User("b", -1), 3, new User("c", 0))));
    ScriptedService<State, Void> strict = new ScriptedService<>(WITHOUT.index(
      Index.on("email", State::users, (User user) -> user.email + " ".repeat(user.score).strip()).unique()));
    List.of(strict.leader, strict.follower).forEach(server -> server.restore(old.leader.snapshot()));

    strict.assertFails((state, step) -> state.users.put(4, new User("a", 0)), "'email' fails for the entry 1");
    strict.run(state -> state.users.put(3, new User("c", 1)));
    strict.run(state -> state.users.put(1, new User("a", 0)));
    strict.run(state -> state.users.remove(2));
    strict.run(state -> state.users.put(4, new User("d", 0)));
  }

  @Test
  void aComparisonThatThrowsFailsOnlyItsEntry() {
    Index<State, Code, Integer, User> byCode = Index.on("code", State::users, user -> new Code(user.email));
    ScriptedService<State, Void> old = new ScriptedService<>(WITHOUT);
    old.run(state -> state.users.putAll(Map.of(1, new User("a", 0), 2, new User("bb", 0), 3, new User("a", 0))));
    ScriptedService<State, Void> coded = new ScriptedService<>(WITHOUT.index(byCode));
    List.of(coded.leader, coded.follower).forEach(server -> server.restore(old.leader.snapshot()));

    String problem = coded.leader.machine.maintainIndexes(() -> true).problem().orElseThrow().getMessage();
    assertTrue(problem.contains("'code' fails for the entry 2"), problem);
    coded.run(state -> state.users.put(2, new User("b", 0)));
    for (int key : List.of(1, 2, 4)) {
      coded.assertFails((state, step) -> state.users.put(key, new User("cc", 0)), "'code' fails for the entry " + key);
    }
    coded.assertEverywhere("[1, 3, 2]", state -> byCode.all(state).entries().map(IndexRange.Entry::key).toList());
    assertEquals(coded.follower.settledHeapBytes(), coded.leader.settledHeapBytes());
  }

  @Test
  @Tag("full")
  void aBuildIsSlicedByKeysAndNotByEntries() {
    int[] calls = {0};
    Index<State, Integer, Integer, User> byMany = Index.onEach("many", State::users, user -> {
      calls[0]++;
      return IntStream.range(0, 1000).boxed().toList();
    });
    ScriptedService<State, Void> old = new ScriptedService<>(WITHOUT);
    old.run(state -> IntStream.range(0, 200).forEach(each -> state.users.put(each, new User("u", 0))));
    ScriptedService<State, Void> many = new ScriptedService<>(WITHOUT.index(byMany));
    many.leader.restore(old.leader.snapshot());

    int[] steps = {1};
    many.leader.machine.maintainIndexes(() -> steps[0]-- > 0);
    assertEquals(1, calls[0]);
    assertThrows(RaftException.class, () -> many.read(many.leader, state -> byMany.find(state, 0).count()));
    assertTrue(calls[0] < 50, calls[0] + " calls");
    many.leader.machine.maintainIndexes(() -> true);
    assertEquals("200", many.read(many.leader, state -> byMany.find(state, 0).count()));
  }

  @Test
  void aFullServiceRejectsAReplacementThatOnlyEnlargesAnIndex() {
    Index<State, Integer, Integer, User> byLetter =
      Index.onEach("letter", State::users, user -> user.email.chars().boxed().toList());
    ScriptedService<State, Void> full = new ScriptedService<>(WITHOUT.index(byLetter));
    full.run(state -> state.users.putAll(Map.of(1, new User("aaaaaaaaaa", 0), 2, new User("bbbbbbbbbb", 0))));
    TestLimits.of(full.leader).headroom = 0;

    full.script((state, step) -> state.users.put(1, new User("cdefghijkl", 0)));
    assertEquals(OverloadCause.QUOTA,
      full.leader.commit(new ScriptedService.Run()).rejection().orElseThrow().overloadCause());
    full.run(state -> state.users.put(1, new User("bbbbbbbbbb", 0)));
    full.run(state -> state.users.remove(2));
  }

  @Test
  void mistakesInTheDefinitionAreNamed() {
    assertThrows(IllegalArgumentException.class, () -> Index.on("a b", State::users, User::email));
    assertThrows(IllegalArgumentException.class, () -> WITHOUT.index(BY_EMAIL).index(BY_EMAIL));
    assertThrows(IllegalArgumentException.class,
      () -> WITHOUT.index(Index.on("copy", (State state) -> Map.copyOf(state.users), User::email)));
    service.assertFails((state, step) -> BY_EMAIL.unique().all(state), "pass that constant to Service.index");
    assertThrows(IllegalStateException.class, () -> BY_EMAIL.all(service.leader.state()));
    new ScriptedService<>(WITHOUT.index(Index.on("list", State::users, user -> List.of(user.email))))
      .assertFails((state, step) -> state.users.put(1, new User("a", 0)), "use Index.onEach");
  }

  @Test
  void aFunctionCannotChangeTheState() {
    new ScriptedService<>(WITHOUT.index(Index.on("writes", State::nested, inner -> inner.remove(1))))
      .assertFails((state, step) -> state.nested.put(1, Map.of(1, new User("a", 0))), "IllegalStateException");
  }

  @Test
  @Tag("full")
  void anEntryThatIsUndoneDuringTheBuildIsNotFound() {
    restore(4, (state, part) -> IntStream.range(5000 * part, 5000 * part + 5000)
      .forEach(each -> state.users.put(each, new User("u" + each, 1))));
    ScriptedService<State, Void> building = new ScriptedService<>(WITHOUT.index(BY_SCORE));
    building.leader.restore(service.leader.snapshot());
    int[] steps = {10};
    building.leader.machine.maintainIndexes(() -> steps[0]-- > 0);
    building.script((state, step) -> state.users.put(30_000, new User("uncommitted", 7)));
    building.leader.evaluate(new ScriptedService.Run());
    building.leader.machine.discardUncommitted();

    building.leader.machine.maintainIndexes(() -> true);

    assertEquals("0", building.read(building.leader, state -> BY_SCORE.find(state, 7).count()));
  }
}
