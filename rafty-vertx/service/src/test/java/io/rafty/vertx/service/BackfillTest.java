package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.loop.BacklogLimit;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.MigrationState;
import io.rafty.vertx.service.internal.loop.WorkKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the steps of a backfill, and what happens between those steps. */
class BackfillTest {

  record User(String name, Set<String> tags, @Since(1) Optional<String> login, @Since(1) List<String> notes) {

    static User named(String name) {
      return new User(name, new HashSet<>(), Optional.empty(), new ArrayList<>());
    }

    User filled() {
      return new User(name, tags, Optional.of(name), notes);
    }
  }

  record Db(NavigableMap<Long, User> users, List<String> names, @Since(1) List<Long> visited) {
  }

  record Run() implements Command<Void> {
  }

  record Announce() implements Command<Void> {
  }

  record Ended(int version) implements Query<Boolean> {
  }

  private static final Index<Db, String, Long, User> BY_LOGIN =
    Index.onOptional("login", Db::users, User::login).unique();

  private Consumer<Db> action = db -> { };
  private final Service<Db, String> plain = Service.create("users", Db.class, String.class)
    .command(Run.class, (db, run, step) -> {
      action.accept(db);
      return null;
    })
    .command(Announce.class, (db, announce, step) -> {
      step.emit("announced");
      return null;
    })
    .query(Ended.class, (db, ended, now) -> Service.isBackfilled(db.users, ended.version));
  private final Service<Db, String> filling = plain.backfill(1, Db::users, BackfillTest::fill);
  private final Service<Db, String> emitting = plain.keepChanges(10_000)
    .consumer("mail", (event, key) -> Future.succeededFuture())
    .backfill(1, Db::users, (db, entry, step) -> step.emit("visited"));

  private static void fill(Db db, Map.Entry<Long, User> entry, Step<String> step) {
    db.visited.add(entry.getKey());
    entry.setValue(entry.getValue().filled());
  }

  private void run(Replica<Db> replica, Consumer<Db> once) {
    action = once;
    replica.request(new Run());
  }

  /** Returns a replica whose users have the keys 0, 10, 20 and so on, and whose version is not reached. */
  private Replica<Db> withUsers(Service<Db, String> service, int users) {
    Replica<Db> replica = new Replica<>(service);
    run(replica, db -> LongStream.range(0, users).forEach(n -> db.users.put(10 * n, User.named("user " + n))));
    return replica;
  }

  private static <S> Replica<S> upgrade(Replica<S> replica) {
    replica.machine.applyUpgradeRecord(replica.machine.schema());
    replica.machine.versionReached(replica.machine.machineVersion());
    return replica;
  }

  private Replica<Db> upgraded(Service<Db, String> service, int users) {
    return upgrade(withUsers(service, users));
  }

  /** Commits background entries until none is needed, and returns their outcomes. */
  private static List<CommandHandlerOutcome> runUntilIdle(Replica<?> replica) {
    List<CommandHandlerOutcome> outcomes = new ArrayList<>();
    while (replica.work().needsEntry()) {
      assertTrue(outcomes.size() < 1000, "the backfill does not end");
      outcomes.add(replica.commitBackground(Integer.MAX_VALUE));
    }
    return outcomes;
  }

  private static MigrationState status(Replica<?> replica) {
    return replica.work().migration().orElseThrow();
  }

  private static void assertFails(Replica<?> replica, String part) {
    assertTrue(runUntilIdle(replica).stream().anyMatch(outcome -> outcome.bug().isPresent()));
    assertTrue(status(replica).failure().orElseThrow().contains(part), status(replica)::toString);
  }

  private static void assertPauses(Replica<?> replica, String part) {
    assertTrue(runUntilIdle(replica).stream().allMatch(outcome -> outcome.bug().isEmpty()));
    assertEquals(Optional.empty(), status(replica).failure());
    assertTrue(status(replica).pause().orElseThrow().contains(part),
      status(replica)::toString);
  }

  private static void assertEnds(Replica<?> replica) {
    replica.pass(10_000);
    runUntilIdle(replica);
    assertEquals(Optional.empty(), replica.work().migration());
  }

  @Test
  void commandsChangeTheMapMeanwhileAndTheBackfillEndsAtItsLastKey() {
    Replica<Db> first = upgraded(filling, 6);
    first.commitBackground(1);
    run(first, db -> {
      assertFalse(Service.isBackfilled(db.users, 1));
      assertEquals(List.of(0L, 10L), db.visited);
      // remove the last visited key and the key at which the backfill ends, and add keys before, between and after them
      db.users.keySet().removeAll(Set.of(10L, 30L, 50L));
      Stream.of(5L, 20L, 45L, 51L).forEach(key -> db.users.put(key, User.named("new " + key)));
    });

    Replica<Db> second = first.restored();
    assertFalse(second.read(new Ended(1)));
    runUntilIdle(second);
    assertEquals(List.of(0L, 10L, 20L, 40L, 45L), second.state().visited);
    assertEquals(Optional.of("new 20"), second.state().users.get(20L).login);
    assertTrue(second.restored().read(new Ended(1)));
    assertEquals(List.of(), runUntilIdle(second.restored()));
  }

  @Test
  void nothingIsRejectedBeforeItsVersionIsReached() {
    Replica<Db> replica = withUsers(filling, 3);
    run(replica, db -> assertEquals(0, db.visited.size()));
    assertFalse(replica.read(new Ended(1)));
    assertEquals(Optional.empty(), replica.work().migration());
  }

  @Test
  void anEmptyOrClearedMapEndsTheBackfill() {
    assertEquals(1, runUntilIdle(upgraded(filling, 0)).size());

    Replica<Db> replica = upgraded(filling, 10);
    replica.commitBackground(0);
    run(replica, db -> db.users.clear());
    assertEnds(replica);
    assertEquals(List.of(0L), replica.state().visited);
  }

  @Test
  void theProgressIsTheSameOnEachServerWhateverCommandsDo() {
    Replica<Db> replica = upgraded(filling, 100);
    replica.commitBackground(9);
    run(replica, db -> db.users.headMap(50L).clear());
    replica.commitBackground(19);
    assertEquals(List.of(70L, 100L), List.of(status(replica).left(), status(replica).total()));
    assertEquals(status(replica), status(replica.restored()));
  }

  @Test
  void onlyABatchWithAStepMakesTheNextBatchWait() {
    Replica<Db> replica = upgraded(filling, 1000);
    replica.commitBackground(0);
    action = db -> db.names.add("name");
    replica.evaluate(new Run());
    replica.machine.endBatch();
    assertTrue(replica.machine.hasUncommittedWrites());

    replica.machine.evaluate(0, Optional.of(TransactionalServiceStateMachine.NOTHING), Replica.MAX_BYTES, () -> false);
    replica.machine.endBatch();
    assertFalse(replica.machine.hasUncommittedWrites());
  }

  @Test
  void aQueryDoesNotSeeAnUncommittedEnd() {
    Replica<Db> replica = upgraded(filling, 3);
    replica.machine.evaluate(0, Optional.of(TransactionalServiceStateMachine.NOTHING), Replica.MAX_BYTES, () -> true);
    action = db -> assertTrue(Service.isBackfilled(db.users, 1), "a later command of the batch sees the end");
    assertEquals(Optional.empty(), replica.evaluate(new Run()).bug());
    replica.machine.endBatch();
    assertFalse(replica.read(new Ended(1)));

    replica.machine.discardUncommitted();
    assertEnds(replica);
    assertEquals(List.of(0L, 10L, 20L), replica.state().visited);
  }

  @Test
  void theFunctionMayChangeNestedCollectionsOrRemoveItsEntry() {
    Replica<Db> replica = upgraded(plain.backfill(1, Db::users, (db, entry, step) -> {
      entry.getValue().tags.add("tag");
      entry.getValue().notes.add("note");
      db.users.remove(entry.getKey() == 10 ? 10L : -1L);
    }), 3);
    replica.commitBackground(0);
    assertEnds(replica);
    assertEquals(Map.of(0L, new User("user 0", Set.of("tag"), Optional.empty(), List.of("note")),
      20L, new User("user 2", Set.of("tag"), Optional.empty(), List.of("note"))), replica.restored().state().users);
  }

  @Test
  void theFunctionMustNotChangeAnotherEntry() {
    List<Consumer<Db>> changes = List.of(db -> db.users.remove(20L), db -> db.users.put(5L, User.named("new")),
      db -> db.users.clear(), db -> db.users.get(20L).tags.add("tag"), db -> db.users.get(20L).notes.add("note"));
    for (Consumer<Db> change : changes) {
      Replica<Db> replica = upgraded(plain.backfill(1, Db::users, (db, entry, step) -> change.accept(db)), 3);
      assertFails(replica, "at the entry 0: in Db.users, a backfill may only");
      assertEquals(withUsers(plain, 3).state().users, replica.state().users);
    }
  }

  @Test
  void aStepThatWouldDuplicateAUniqueKeyFailsUntilTheDataIsCorrected() {
    Replica<Db> replica = upgraded(filling.index(BY_LOGIN), 500);
    run(replica, db -> db.users.put(3000L, User.named("user 7")));
    assertFails(replica, "at the entry 3000: another entry has the same key in the unique index 'login'");
    assertEquals(300, replica.state().visited.size());
    assertEquals(Optional.empty(), replica.machine.maintainIndexes(() -> true).problem());

    run(replica, db -> db.users.put(3000L, User.named("another name")));
    assertEnds(replica);
    assertEquals(500, replica.state().visited.size());
  }

  @Test
  void aStepFailsIfAnIndexFailsForWhatItWrites() {
    Index<Db, Integer, Long, User> broken = Index.onOptional("number", Db::users,
      user -> user.login.map(Integer::valueOf));
    assertFails(upgraded(filling.index(broken), 3), "the index 'number' fails for the entry 0");
  }

  @Test
  @Tag("full")
  void aBackfillWaitsForAUniqueIndexThatIsBeingBuilt() {
    Replica<Db> writer = new Replica<>(filling);
    for (long first = 0; first < 17_000; first += 8500) {
      LongStream keys = LongStream.range(first, first + 8500);
      run(writer, db -> keys.forEach(key -> db.users.put(key, User.named("user " + key))));
    }
    Replica<Db> replica = new Replica<>(filling.index(BY_LOGIN)).restore(upgrade(writer).snapshot());
    assertPauses(replica, "still building the index 'login'");
    assertFalse(replica.machine.hasOwnWork(0, 0), "commands go on");

    replica.machine.maintainIndexes(() -> true);
    replica.pass(1000);
    assertTrue(replica.work().needsEntry());
    replica.commitBackground(4);
    assertEquals(5, replica.state().visited.size());
  }

  @Test
  void aBackfillLeavesTheReserveOfTheQuotaToOthers() {
    Replica<Db> replica = upgraded(filling, 10);
    TestLimits limits = TestLimits.of(replica);
    limits.headroom = 0;
    assertPauses(replica, "");
    assertEquals(List.of(), replica.state().visited);

    limits.headroom = 1;
    assertEnds(replica);
  }

  @Test
  void aBackfillLeavesMostOfTheBacklogToCommands() {
    Replica<Db> replica = upgraded(emitting, 1000);
    assertPauses(replica, "consumers");
    long quarter = 2 * 10_000;
    assertEquals(quarter / ServiceMetadata.weight("\"visited\"") + 1, replica.work().consumers().get(0).lag());
    replica.request(new Announce());

    for (int round = 0; round < 10; round++) {
      replica.machine.consumed("mail", replica.machine.metadata.lastChange());
      replica.pass(1000);
      runUntilIdle(replica);
    }
    assertTrue(replica.read(new Ended(1)));
    assertEquals(1001, replica.machine.metadata.lastChange());
  }

  @Test
  @Tag("full")
  void aBackfillLeavesMostOfTheShareOfAllGroupsToCommands() {
    Replica<Db> replica = upgraded(emitting, 1000);
    replica.machine.useLimits(new HandlerLimits() {
      @Override
      public BacklogLimit backlog() {
        return new Share(replica, 8000);
      }
    });
    assertPauses(replica, "consumers");
    long backlog = replica.machine.backlogBytes();
    assertTrue(backlog >= 2000 && backlog < 3000, () -> "the backlog has " + backlog + " bytes");
  }

  /** The part of the heap that other groups leave to the backlog of a replica. */
  private record Share(Replica<?> replica, long bytes) implements BacklogLimit {

    @Override
    public long headroom(WorkKind kind) {
      return bytes - replica.machine.backlogBytes();
    }

    @Override
    public long minimum() {
      return 1000;
    }

    @Override
    public boolean isNeededElsewhere(String command) {
      return false;
    }

    @Override
    public String whyFull() {
      return "";
    }
  }

  @Test
  void theLocksOfALaterMigrationLastThroughTheBackfill() {
    Replica<Db> replica = upgraded(filling.migration(2, Db::names, (db, name, step) -> { }), 10);
    replica.commitBackground(0);
    run(replica, db -> db.users.remove(20L));
    RejectedException locked = assertThrows(RejectedException.class, () -> run(replica, db -> db.names.add("name")));
    assertEquals(OverloadCause.MIGRATION, locked.overloadCause());
    assertTrue(locked.getMessage().contains("version 2"), locked::getMessage);
    assertEquals(2, status(replica).backfill().orElseThrow().lockingVersion());

    assertEnds(replica);
    run(replica, db -> db.names.add("name"));
  }

  @Test
  void aBackfillThatDelaysLocksWaitsNeitherForConsumersNorAtTheQuota() {
    Replica<Db> forConsumers = upgraded(emitting.migration(2, Db::names, (db, name, step) -> { }), 1000);
    assertEnds(forConsumers);

    Replica<Db> atQuota = upgraded(filling.migration(2, Db::names, (db, name, step) -> { }), 10);
    TestLimits.of(atQuota).headroom = 0;
    assertEnds(atQuota);
  }

  @Test
  void aBackfillFollowsAnEarlierMigrationAndReleasesItsLocks() {
    Replica<Db> replica = upgraded(plain.backfill(2, Db::users, BackfillTest::fill)
      .migration(1, db -> db.users.entrySet(), (db, entry, step) -> entry.setValue(User.named("migrated"))), 3);
    replica.commitBackground(0);
    assertThrows(RejectedException.class, () -> run(replica, db -> db.users.size()));
    replica.commitBackground(9);
    assertTrue(replica.machine.hasOwnWork(0, 0), "the backfill begins before the next command");
    replica.commitBackground(0);
    run(replica, db -> assertEquals(Optional.of("migrated"), db.users.get(0L).login));
    assertFalse(replica.read(new Ended(2)));
    assertEnds(replica);
    assertTrue(replica.read(new Ended(2)));
  }

  /** Returns a replica of the service, in a cluster that has reached version 1 without a backfill. */
  private Replica<Db> afterPlainVersion(Service<Db, String> service) {
    return new Replica<>(service).restore(upgraded(plain, 3).snapshot());
  }

  @Test
  void aBackfillDoesNotBeginWhileARollbackCouldRemoveIt() {
    Replica<Db> late = upgrade(afterPlainVersion(filling)).restored();
    assertTrue(late.machine.schemaStatus().isRecorded());
    assertEquals(List.of(), runUntilIdle(late));
    assertTrue(status(late).failure().orElseThrow().contains("Service.version(2)"), status(late)::toString);
    assertEquals(List.of(), runUntilIdle(upgrade(late)), "a second record changes nothing");

    Replica<Db> raised = new Replica<>(filling.version(2)).restore(late.snapshot());
    assertPauses(raised, "not all members");
    raised.machine.applyUpgradeRecord(raised.machine.schema());
    assertPauses(raised, "not all members");
    raised.machine.versionReached(2);
    assertEnds(raised);
  }

  @Test
  void aBackfillBeginsOnlyWhenAllMembersHaveIt() {
    Replica<Db> replica = afterPlainVersion(filling.version(2));
    assertFalse(replica.machine.schemaStatus().isRecorded());
    assertFalse(replica.machine.hasOwnWork(0, 0));
    assertPauses(replica.restored(), "not all members");

    assertTrue(upgrade(replica).restored().machine.schemaStatus().isRecorded());
    assertEnds(replica.restored());
  }

  @Test
  void codeWithoutTheBackfillReportsItAndLocksNothing() {
    Replica<Db> begun = upgraded(filling, 3);
    begun.commitBackground(0);
    Replica<Db> without = new Replica<>(plain).restore(begun.snapshot());
    assertFails(without, "no such backfill");
    run(without, db -> db.users.remove(10L));

    Service<Db, String> locking = plain.migration(1, db -> db.users.entrySet(), BackfillTest::fill);
    assertFails(new Replica<>(locking).restore(without.snapshot()), "no such backfill");
    Replica<Db> migrating = upgraded(locking, 3);
    migrating.commitBackground(0);
    assertFails(new Replica<>(filling).restore(migrating.snapshot()), "no such migration");

    Replica<Db> again = new Replica<>(filling).restore(without.snapshot());
    assertEnds(again);
    assertEquals(List.of(0L, 20L), again.state().visited);
  }

  @Removed("users")
  record WithoutUsers(List<String> names, @Since(1) List<Long> visited) {
  }

  @Test
  void removingTheMapOfAnUnfinishedBackfillIsRejected() {
    Replica<Db> begun = upgraded(filling, 3);
    begun.commitBackground(0);
    Replica<WithoutUsers> replica =
      new Replica<>(Service.create("users", WithoutUsers.class, String.class).version(2)).restore(begun.snapshot());
    replica.machine.caughtUp();
    String why = replica.machine.incompatibility().orElseThrow().getMessage();
    assertTrue(why.contains("in version 1 has not finished, but the code lacks it"), why);
  }

  record Seat(int row) {
  }

  record Hall(Map<Seat, Integer> visits) {
  }

  record WiderSeat(int row, @Since(2) Optional<String> block) {
  }

  record WiderHall(Map<WiderSeat, Integer> visits) {
  }

  private static Replica<Hall> hallAfterTheFirstSeat() {
    Replica<Hall> begun = new Replica<>(Service.create("hall", Hall.class)
      .backfill(1, Hall::visits, (hall, entry, step) -> entry.setValue(entry.getValue() + 1))
      .command(Run.class, (hall, run, step) -> {
        Stream.of(1, 2, 3).forEach(row -> hall.visits.put(new Seat(row), 0));
        return null;
      }));
    begun.request(new Run());
    upgrade(begun).commitBackground(0);
    return begun;
  }

  @Test
  void theKeysMayGainAFieldMeanwhile() {
    Replica<Hall> begun = hallAfterTheFirstSeat();
    Replica<WiderHall> replica = upgrade(new Replica<>(Service.create("hall", WiderHall.class)
      .backfill(1, WiderHall::visits, (hall, entry, step) -> entry.setValue(entry.getValue() + 1)))
      .restore(begun.snapshot()));
    assertEnds(replica);
    assertEquals(List.of(1, 1, 1), List.copyOf(replica.state().visits.values()));
  }

  record ReversedSeat(int row) implements Comparable<ReversedSeat> {

    @Override
    public int compareTo(ReversedSeat other) {
      return Integer.compare(other.row, row);
    }
  }

  record ReversedHall(Map<ReversedSeat, Integer> visits) {
  }

  @Test
  void aReversedOrderOfTheKeysDoesNotEndTheBackfill() {
    Replica<Hall> begun = hallAfterTheFirstSeat();
    Replica<ReversedHall> reversed = new Replica<>(Service.create("hall", ReversedHall.class)
      .backfill(1, ReversedHall::visits, (hall, entry, step) -> entry.setValue(1))).restore(begun.snapshot());
    assertFails(reversed, "the order of the keys of ReversedHall.visits has changed");
  }

  @Test
  void anEntryThatIsTooLargeGetsAdviceForABackfill() {
    assertFails(upgraded(plain.backfill(1, Db::users,
      (db, entry, step) -> entry.setValue(User.named("x".repeat(Replica.MAX_BYTES)))), 1), "skip such an entry");
  }

  private List<String> warningsOfSecondCall(Service.Migrator<Db, Map.Entry<Long, User>, String> function) {
    Service<Db, String> service = plain.backfill(1, Db::users, function);
    Replica<Db> checked = upgraded(service, 200);
    checked.machine.detectLikelyMistakes();
    List<String> warnings = runUntilIdle(checked).stream().flatMap(outcome -> outcome.warnings().stream())
      .map(CommandHandlerOutcome.Warning::message).distinct().toList();
    Replica<Db> unchecked = upgraded(service, 200);
    runUntilIdle(unchecked);
    assertEquals(unchecked.snapshot().toString(), checked.snapshot().toString(), "the second call leaves no trace");
    return warnings;
  }

  @Test
  void aSecondCallThatChangesSomethingIsALikelyMistake() {
    List<Map.Entry<String, Service.Migrator<Db, Map.Entry<Long, User>, String>>> mistakes = List.of(
      Map.entry("changes Db.users", (db, entry, step) -> entry.setValue(User.named(entry.getValue().name + "!"))),
      Map.entry("changes Db.users", (db, entry, step) -> entry.setValue(User.named("id " + step.newId()))),
      Map.entry("changes User.notes", (db, entry, step) -> entry.getValue().notes.add("note")),
      Map.entry("changes Db.visited", BackfillTest::fill),
      Map.entry("emits", (db, entry, step) -> step.emit("event")),
      Map.entry("schedules", (db, entry, step) -> step.schedule("timer", Duration.ofDays(1), new Run())),
      Map.entry("throws java.lang.AssertionError", (db, entry, step) -> {
        if (!entry.getValue().tags.add("tag")) {
          throw new AssertionError();
        }
      }));
    for (Map.Entry<String, Service.Migrator<Db, Map.Entry<Long, User>, String>> mistake : mistakes) {
      List<String> warnings = warningsOfSecondCall(mistake.getValue());
      assertTrue(warnings.size() == 1 && warnings.get(0).contains(mistake.getKey()), mistake.getKey() + warnings);
    }
  }

  @Test
  @Tag("full")
  void aSecondCallMayWriteWhatIsAlreadyThere() {
    List<Service.Migrator<Db, Map.Entry<Long, User>, String>> harmless = List.of(
      (db, entry, step) -> entry.setValue(entry.getValue().filled()),
      (db, entry, step) -> entry.setValue(new User("", new HashSet<>(List.of("z", "ab", "B")), Optional.empty(),
        List.of("note"))),
      (db, entry, step) -> entry.getValue().tags.add("tag"),
      (db, entry, step) -> {
        entry.getValue().notes.clear();
        entry.getValue().notes.add("note");
      },
      (db, entry, step) -> db.users.remove(entry.getKey()),
      (db, entry, step) -> {
        if (entry.getValue().login.isEmpty()) {
          fill(db, entry, step);
          step.emit("filled " + step.newId());
        }
      });
    harmless.forEach(function -> assertEquals(List.of(), warningsOfSecondCall(function)));
  }

  private List<String> warningsOfCommand(Replica<Db> replica, Consumer<Db> once) {
    action = once;
    return replica.commit(new Run()).warnings().stream().map(CommandHandlerOutcome.Warning::message).toList();
  }

  @Test
  void aHandlerThatLeavesAnEntryUnfilledIsALikelyMistake() {
    Service<Db, String> service = plain.backfill(1, Db::users, (db, entry, step) -> {
      entry.setValue(entry.getValue().filled());
      entry.getValue().tags.add("tag");
    });
    Replica<Db> replica = withUsers(service, 3);
    replica.machine.detectLikelyMistakes();
    assertEquals(List.of(), warningsOfCommand(replica, db -> db.users.put(30L, User.named("before the start"))));
    assertEnds(upgrade(replica));

    List<Consumer<Db>> correct = List.of(db -> db.users.put(40L, db.users.remove(30L)), db -> db.names.add("name"),
      db -> db.users.get(0L).notes.add("note"));
    correct.forEach(command -> assertEquals(List.of(), warningsOfCommand(replica, command)));
    List<Consumer<Db>> wrong = List.of(db -> db.users.put(50L, User.named("new")), db -> db.users.get(0L).tags.clear());
    for (Consumer<Db> command : wrong) {
      List<String> warnings = warningsOfCommand(replica, command);
      assertTrue(warnings.size() == 1 && warnings.get(0).startsWith("the handler of Run has written an entry that the"
        + " backfill to version 1"), warnings::toString);
    }
    assertEquals(User.named("new"), replica.state().users.get(50L), "the check leaves no trace");
    assertEquals(List.of(), warningsOfCommand(replica, db -> db.users.clear()));
  }

  @Test
  void aWrongDefinitionOrQuestionIsRejected() {
    Stream.<Runnable>of(() -> plain.backfill(1, db -> new HashMap<>(db.users), BackfillTest::fill),
      () -> plain.backfill(1, db -> db.users.headMap(5L), BackfillTest::fill),
      () -> plain.backfill(1, db -> db.users.descendingMap(), BackfillTest::fill),
      () -> plain.backfill(0, Db::users, BackfillTest::fill),
      () -> filling.migration(1, Db::names, (db, name, step) -> { }),
      () -> Service.isBackfilled(Map.of(), 1),
      () -> upgraded(filling, 1).read(new Ended(2)))
      .forEach(definition -> assertThrows(IllegalArgumentException.class, definition::run));
  }
}
