package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.scenario.BackgroundRun;
import io.rafty.vertx.scenario.ServiceRun;
import io.rafty.vertx.scenario.TransactionRun;
import io.rafty.vertx.scenario.service.ExhaustionRun;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.stream.Stream;

/** Planted bugs in alarms, in the streams of changes, and in transactions, consumers and migrations. */
final class ServiceMutations {

  private static final String MACHINE = "service/TransactionalServiceStateMachine";
  private static final String DISPATCHER = "service/loop/EventConsumerDispatcher";
  private static final String TRACKER = "service/EventConsumerTracker";
  private static final Trial BACKGROUND = withMutatedService(BackgroundRun.class);
  private static final Trial EXHAUSTION = withMutatedService(ExhaustionRun.class);
  private static final UnitTestTrial MODEL =
    new UnitTestTrial("service/RandomTransactionsTest", "allServersEqualTheModel", "all servers equal the model");
  private static final UnitTestTrial QUOTA = new UnitTestTrial("scenario/overload/ProgressAtLimitsTest",
    "eachKindOfWorkEndsAtEachLimit", "work ends at each limit", List.of("COMMAND", "QUOTA"));
  private static final UnitTestTrial OUTAGES = new UnitTestTrial("scenario/deploys/ServiceMigrationCrashTest",
    "anInterruptedMigrationConvertsEachElementOnce", "each element is converted once");
  private static final UnitTestTrial LOCKS = new UnitTestTrial("scenario/service/ServiceDaysTest",
    "aMigrationLocksWhatItHasModifiedAndANewConsumerGetsItsEvents",
    "a migration locks its source, its new fields and what it has modified");
  private static final UnitTestTrial VERSIONS = new UnitTestTrial("scenario/machines/VersionsTest",
    "theVersionRisesWithTheLastServerAndIsKnownWhileAServerIsDown", "all members have a reached version");
  private static final UnitTestTrial ROLLBACKS =
    new UnitTestTrial("scenario/deploys/SchemaDaysTest", "aChangedTypeCanAlwaysBeRolledBack",
      "a rollback finds its data");
  private static final UnitTestTrial MESSAGES = new UnitTestTrial("scenario/deploys/RandomMigrationDeploysTest",
    "playMistake", "each message has a way out", List.of("a key gains a field during a migration"));
  private static final UnitTestTrial BACKFILLS = new UnitTestTrial("scenario/deploys/BackfillDaysTest",
    "eachEntryThatExistsThroughoutIsVisitedOnce", "all entries are filled once a backfill has ended");
  private static final UnitTestTrial GUARDS = new UnitTestTrial("scenario/deploys/WholeCommandsTest",
    "theStateIsThatOfAModelWhichRunsEachCommandWhole", "commands are whole");

  private ServiceMutations() {
  }

  static List<Mutation> all() {
    return Stream.of(ofTransactions(), ofHandlers(), ofConsumers(), ofDeployments()).flatMap(List::stream).toList();
  }

  private static List<Mutation> ofHandlers() {
    return List.of(
      MODEL.catches("A handler that throws keeps its writes", "service/LeaderCommandExecutor",
        "store.abort(transaction.mark());", "store.abort(store.mark());"),
      QUOTA.catches("A full state rejects deletions", "service/TransactionAdmission",
        "store.grows(transaction.mark, otherBytes, exhausted)", "true"));
  }

  private static List<Mutation> ofDeployments() {
    return List.of(
      OUTAGES.catches("A new leader begins a migration again", "service/StateMigrationRunner",
        "= open(store, version, running);", "= open(store, version, running.filter(any -> lastCursor.isPresent()));"),
      LOCKS.catches("A migration does not lock what it has changed", "service/StateMigrationRunner",
        "locked.addAll(store.locks().writtenSince(mark));", ""),
      VERSIONS.catches("A version is reached without a silent member", "node/machine/StateMachineUpgradeDetector",
        ".orElse(!ignoresSilent)", ".orElse(false)"),
      ROLLBACKS.catches("A changed type is accepted", "service/json/SchemaComparison",
        "conflict(place, changedType(field), CHANGE_OF_TYPE);", ""),
      MESSAGES.catches("A migration cannot continue once its keys have gained a field",
        "service/state/CollectionTraversal", " && !isExtensionOf(parse(json), parse(current))", ""),
      BACKFILLS.catches("A backfill skips its last entry", "service/state/CollectionTraversal",
        "compare(key, lastKey) <= 0 ?", "compare(key, lastKey) < 0 ?"),
      GUARDS.catches("A value in a new field is dropped until its version is reached", "service/json/ObjectSerializer",
        "throw new UnreachedVersionException(\"stores \" + part.label, part.since);", ""));
  }

  private static List<Mutation> ofConsumers() {
    return Stream.of(
      edit("A failed call of a consumer counts as handled", "Consumers", DISPATCHER,
        "if (cause == null) {", "if (true) {", BackgroundRun.CONSUMED),
      edit("A run goes on although its call has not completed", "Consumers", TRACKER,
        "while (call.succeeded() &&", "while (!call.failed() &&", BackgroundRun.CONSUMED, BackgroundRun.ONE_CALL),
      edit("The current event of a run counts as handled", "Consumers", TRACKER,
        "run.event() - 1);", "run.event());", BackgroundRun.CONSUMED),
      edit("A run that fails begins again at its first event", "Consumers", TRACKER,
        "run.event() - 1);", "0);", BackgroundRun.NO_REPEAT))
      .map(bug -> bug.by(BACKGROUND)).toList();
  }

  private static List<Mutation> ofTransactions() {
    return List.of(
      edit("A leader brings the time only once", "Alarms", "node/machine/AlarmScheduler",
        "underway = false;", "", ServiceRun.DEADLINES).by(ServiceRun::run),
      edit("The cluster time runs ahead with each command", "Alarms", "node/commands/CommandRouter",
        "return clusterTime.of(clock, machine.time());", "return clusterTime.of(clock, machine.time() + 100);",
        ServiceRun.DEADLINES).by(ServiceRun::run),
      edit("A paused reader loses an event", "Changes", "node/reads/EventReadStream",
        "left - 1) == 0) {", "left - 1) == 0) { page.next(); after = nextNumber++;", ServiceRun.EVENTS)
        .by(ServiceRun::run),
      edit("A server that is behind takes its reader for lost", "Changes", "node/reads/WaitingEventReaders",
        "group.ahead ? confirmed :", "group.ahead ? true :", ServiceRun.EVENTS).by(ServiceRun::run),
      Mutation.edits("Transactions have counted ids, and a leader does not wait for earlier entries", "Transactions",
        List.of(new MutatedSources.Edit("session/ManagedStateMachine", "lastTransaction = index;",
          "lastTransaction++;"),
          new MutatedSources.Edit("node/commands/UncommittedTransactions", "machine.newest = batch.nextIndex();",
            "machine.newest = predecessor + 1;"),
          new MutatedSources.Edit("node/commands/UncommittedTransactions", "return core.appliedState().failedAt() > 0",
            "return core.appliedState().failedAt() >= 0")), TransactionRun.OUTCOMES).by(TransactionRun::run),
      edit("A transaction takes effect although the sessions have dropped its predecessor", "Transactions",
        "session/SessionMachine", "entry.predecessor() != slot.lastTransaction()", "false", TransactionRun.OUTCOMES)
        .by(TransactionRun::run),
      withoutWithdrawal("A query sees the writes of entries in flight",
        new MutatedSources.Edit(MACHINE, "uncommitted.stateForQuery().state();", "uncommitted.anyState().state();"),
        new MutatedSources.Edit(MACHINE, "uncommitted.stateForQuery().locks()", "uncommitted.anyState().locks()"),
        new MutatedSources.Edit("service/LeaderCommandExecutor", "reads\n    uncommitted.stateForQuery();", "reads")),
      withoutWithdrawal("A snapshot has the writes of entries in flight",
        new MutatedSources.Edit(MACHINE, "(metadata, uncommitted.committedState(),",
          "(metadata, uncommitted.anyState(),")),
      edit("A query hides only the newest writes of entries in flight", "Transactions", "service/state/UndoLog",
        "for (; hidden < mark(); hidden++)", "for (; hidden < Math.min(3, mark()); hidden++)",
        TransactionRun.ISOLATION, TransactionRun.OUTCOMES).by(withMutatedService(TransactionRun.class)),
      edit("A hidden write to a map is lost", "Transactions", "service/state/StoredMap",
        "entries.put(write.key(), write.value());", "", TransactionRun.OUTCOMES)
        .by(withMutatedService(TransactionRun.class)),
      edit("A command waits for the timers that timers schedule", "Timers", "service/TimerQueue",
        "first(chained, arrivedAt)", "first(chained, now)", ExhaustionRun.COMMANDS).by(EXHAUSTION),
      edit("A timer that the code cannot read is deleted", "Timers", MACHINE,
        ".orElseGet(() -> evaluator.retryLater(timer,", ".or(() -> Optional.of(evaluator.command(() -> {"
          + " throw new io.rafty.vertx.CommandFailedException(\"\", \"unreadable\"); },"
          + " Buffer::buffer, timer, maxBytes, handlerTimer))).orElseGet(() -> evaluator.retryLater(timer,",
        ExhaustionRun.TIMERS).by(EXHAUSTION),
      edit("A command uses data whose timers are postponed", "Timers", "service/TimerQueue",
        "outdated.addAll(later.footprint().orElseThrow().written());", "", ExhaustionRun.EXPIRY)
        .by(EXHAUSTION));
  }

  private static Mutation withoutWithdrawal(String name, MutatedSources.Edit... edits) {
    MutatedSources.Edit backDoor = new MutatedSources.Edit("service/UncommittedState", "boolean hasWritesInState() {",
      "StateStore anyState() { return store; } boolean hasWritesInState() {");
    return Mutation.edits(name, "Transactions", Stream.concat(Stream.of(backDoor), Stream.of(edits)).toList(),
      TransactionRun.ISOLATION, TransactionRun.OUTCOMES).by(withMutatedService(TransactionRun.class));
  }

  /** A run creates its own service, so it must be loaded together with the mutated package. */
  static Trial withMutatedService(Class<?> run) {
    return (seed, plant) -> {
      try {
        plant.nodes().getClass().getClassLoader().loadClass(run.getName()).getMethod("run", long.class, Plant.class)
          .invoke(null, seed, plant);
      } catch (ReflectiveOperationException e) {
        throw e.getCause() instanceof Violation caught ? caught : new AssertionError(e);
      }
    };
  }
}
