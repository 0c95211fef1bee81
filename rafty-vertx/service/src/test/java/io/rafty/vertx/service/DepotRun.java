package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.DepotLimits.Quota;
import io.rafty.vertx.service.ServiceStates.Activity;
import io.rafty.vertx.service.ServiceStates.Observation;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork.ConsumerState;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * One seed of {@link RandomFeatureMixTest}. It drives the state machines of a leader and a follower as their nodes
 * would, in any order that a node allows.
 */
final class DepotRun {

  /** An uncommitted entry, and the model after it. */
  private record Entry(long time, byte[] writes, DepotModel after) {
  }

  /** A snapshot of the first {@code entries} of the log. {@code chunks} is open until all of them are read. */
  private record Snapshot(ChunkSource chunks, Buffer bytes, int entries, DepotModel model, boolean isErased) {
  }

  /** What may happen next, with its average weight. Each phase of a run draws its own weights. */
  private enum Event {
    REQUEST(36), BACKGROUND(10), COMMIT(26), WAIT(8), QUERY(4), CONSUME(4), UPKEEP(2), SNAPSHOT(5), ERASE(1), ELECT(1),
    RESTART(1), RESTORE(1), DEPLOY(3), OPERATE(2);

    private final int weight;

    Event(int weight) {
      this.weight = weight;
    }
  }

  private static final int PHASES = 16;
  private static final int PHASES_BEFORE_FIRST_VERSION = 2;
  private static final int EVENTS_PER_PHASE = 50;
  private static final int MAX_OWN_WORK = 100;
  private static final int MAX_FINAL_ROUNDS = 2000;
  private static final Pattern STORED_TIMER = Pattern.compile(",\"(t\\d)\",(\\d+),");

  private final RandomGenerator random;
  private final StatePairs<Observation> pairs;
  private final DepotLimits limits;
  private final DepotServices services;
  private final List<Consumer<DepotServer>> log = new ArrayList<>();
  private final Deque<Entry> pipeline = new ArrayDeque<>();
  private final Map<DepotServer, Snapshot> snapshotsInProgress = new HashMap<>();
  /** The servers that only check snapshots. They are reused, because creating a state machine is slow. */
  private final Map<DepotRelease, DepotServer> spares = new HashMap<>();
  private DepotModel committed = new DepotModel();
  /** The release to which a server can be rolled back, and the release that is being deployed, if that differs. */
  private DepotRelease recorded;
  private DepotRelease deploying;
  private DepotServer leader;
  private DepotServer follower;
  private Snapshot stored;
  private long now;

  DepotRun(long seed, StatePairs<Observation> pairs) {
    this.random = new SplittableRandom(seed);
    this.pairs = pairs;
    this.limits = new DepotLimits(random);
    this.services = new DepotServices(limits, random.nextBoolean(),
      (activity, fails) -> pairs.observe(new Observation(leader.machine, activity, fails)));
    this.recorded = DepotRelease.first(random);
    this.deploying = recorded;
    this.leader = new DepotServer(services, recorded, limits);
    this.follower = new DepotServer(services, recorded, limits);
    this.stored = new Snapshot(null, leader.replica.snapshot(), 0, committed, false);
  }

  void play() {
    for (int phase = 0; phase < PHASES; phase++) {
      List<Event> events = beginPhase();
      if (phase < PHASES_BEFORE_FIRST_VERSION) {
        events.removeIf(Event.DEPLOY::equals);
      } else if (phase == PHASES_BEFORE_FIRST_VERSION) {
        recordSchema();
      }
      for (int i = 0; i < EVENTS_PER_PHASE; i++) {
        play(any(events));
      }
    }
    finishAllWork();
    checkAgainstRestored(leader);
    checkAgainstRestored(follower);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Draws the faults of a phase, and returns each event as often as its weight says. */
  private List<Event> beginPhase() {
    limits.quota = random.nextInt(5) < 3 ? Quota.FREE : any(List.of(Quota.ONLY_RESERVE, Quota.EXHAUSTED));
    limits.fullShares = random.nextInt(5) > 0 ? 0 : random.nextInt(1, 4);
    services.tasksFail = random.nextInt(5) == 0;
    List<Event> events = new ArrayList<>(List.of(Event.REQUEST, Event.COMMIT));
    for (Event event : Event.values()) {
      events.addAll(Collections.nCopies(event.weight * any(List.of(0, 1, 1, 1, 3)), event));
    }
    return events;
  }

  private void play(Event event) {
    DepotServer server = random.nextInt(3) == 0 ? follower : leader;
    switch (event) {
      case REQUEST, BACKGROUND -> evaluateBatch(event);
      case COMMIT -> commit(random.nextInt(4) == 0 ? pipeline.size() : 1);
      case WAIT -> now += random.nextInt(12) == 0 ? DepotJudge.MAX_PAUSE_MILLIS : random.nextInt(600);
      case QUERY -> query(server);
      case CONSUME -> consume(random.nextInt(30));
      case UPKEEP -> maintain(server);
      case SNAPSHOT -> continueSnapshot(server);
      case ERASE -> server.erase(committed);
      case ELECT -> elect();
      case RESTART -> restart(server, random.nextInt(4) == 0 ? recorded : server.code);
      case RESTORE -> restore(server);
      case DEPLOY -> deploy(server);
      case OPERATE -> operate();
    }
    leader.retainTimersOf(head());
    follower.retainTimersOf(committed);
    for (DepotServer each : List.of(leader, follower)) {
      observe(each, Activity.IDLE);
      each.checkStatus(committed);
    }
  }

  private void observe(DepotServer server, Activity activity) {
    pairs.observe(new Observation(server.machine, activity, false));
  }

  // Transactions

  private DepotModel head() {
    return pipeline.isEmpty() ? committed : pipeline.getLast().after;
  }

  private DepotJudge judge() {
    leader.retainTimersOf(head());
    return new DepotJudge(services, limits, leader, head(), head().bytesAfter(committed.handledByAll()), now);
  }

  /** No batch may follow transactions whose writes were withdrawn. */
  private void awaitWithdrawn() {
    if (!leader.machine.hasUncommittedWrites()) {
      commit(pipeline.size());
    }
  }

  /** Evaluates a command of an operator, which raises the ids, skips an event, or removes a former consumer. */
  private void operate() {
    awaitWithdrawn();
    evaluateOwnWork();
    DepotModel next = head().copy();
    String consumer = random.nextBoolean() ? "audit" : "mail";
    int event = leader.nextEvent(consumer, committed);
    BuiltInCommand command;
    if (!leader.code.consumers().contains(consumer)) {
      command = new BuiltInCommand.RemoveConsumer(consumer);
      next.positions.remove(consumer);
    } else if (random.nextBoolean() && event <= committed.events.size()) {
      command = new BuiltInCommand.SkipEvent(consumer, event);
      next.positions.computeIfPresent(consumer, (name, handled) -> Math.max(handled, event));
    } else {
      int floor = random.nextInt((int) next.lastId + 20);
      command = new BuiltInCommand.RaiseIds(floor);
      next.lastId = Math.max(next.lastId, floor);
    }
    CommandHandlerOutcome outcome =
      leader.machine.evaluate(now, Optional.of(command.encode()), Replica.MAX_BYTES, () -> true);
    assertEquals(Optional.empty(), outcome.refusal(), command::toString);
    pipeline.add(new Entry(now, outcome.writes(), next));
    leader.machine.endBatch();
  }

  private void evaluateBatch(Event first) {
    awaitWithdrawn();
    for (Event event = first; event != null; ) {
      evaluateOwnWork();
      evaluate(Optional.of(event == Event.BACKGROUND ? TransactionalServiceStateMachine.NOTHING
        : leader.service.commands().encode(Depot.draw(random, ""))));
      event = random.nextInt(3) > 0 ? null : random.nextInt(4) == 0 ? Event.BACKGROUND : Event.REQUEST;
    }
    leader.machine.endBatch();
  }

  private void evaluateOwnWork() {
    for (int count = 0; leader.machine.hasOwnWork(now, now); count++) {
      assertTrue(count < MAX_OWN_WORK, "the leader's own work leaves no time for a command");
      evaluate(Optional.empty());
    }
    judge().checkNoOwnWork();
  }

  private void evaluate(Optional<Buffer> command) {
    DepotJudge judge = judge();
    services.lastWork = null;
    services.visitedKeys.clear();
    int[] elementsLeft = {random.nextInt(8) == 0 ? Integer.MAX_VALUE : random.nextInt(30)};
    CommandHandlerOutcome outcome =
      leader.machine.evaluate(now, command, Replica.MAX_BYTES, () -> elementsLeft[0]-- > 0);
    Optional<DepotModel> after = services.lastWork == null ? Optional.of(judge.judgeBackground(outcome))
      : judge.judge(services.lastWork, outcome);
    if (after.filter(model -> model.finished.size() > head().finished.size()).isPresent()) {
      // the leader resumes the postponed timers when it evaluates the last step of a task, and again at its commit
      leader.postponed.clear();
    }
    after.ifPresent(model -> pipeline.add(new Entry(now, outcome.writes(), model)));
    observe(leader, Activity.IDLE);
  }

  private void commit(int entries) {
    for (int i = 0; i < entries && !pipeline.isEmpty(); i++) {
      Entry entry = pipeline.remove();
      boolean endsTask = entry.after.finished.size() > committed.finished.size();
      long time = entry.time;
      byte[] writes = entry.writes;
      committed = entry.after;
      append(server -> {
        server.machine.applyWrites(time, writes, true);
        server.postponed.removeIf(any -> endsTask);
      });
      follower.retainTimersOf(committed);
      observe(leader, Activity.IDLE);
    }
  }

  private void append(Consumer<DepotServer> entry) {
    log.add(entry);
    List.of(leader, follower).forEach(entry);
  }

  /** Ends the leader's term. Its oldest uncommitted entries may be committed before or after it learns of that. */
  private void endTerm() {
    commit(random.nextInt(pipeline.size() + 1) / 2);
    leader.machine.discardUncommitted();
    // a discard forgets why the timers of the undone transactions were waiting
    leader.retainTimersOf(committed);
    leader.checkEverything(committed);
    commit(random.nextInt(pipeline.size() + 1));
    pipeline.clear();
  }

  private void elect() {
    endTerm();
    if (random.nextInt(4) > 0) {
      DepotServer former = leader;
      leader = follower;
      follower = former;
    }
  }

  // Reads and upkeep

  private void query(DepotServer server) {
    server.checkQuery(Depot.drawQuery(random), committed);
    if (random.nextBoolean()) {
      server.checkEverything(committed);
    }
  }

  private void consume(int maxEvents) {
    for (int i = 0; i < maxEvents; i++) {
      List<ConsumerState> ready = leader.replica.work().consumers().stream().filter(each -> each.next() > 0).toList();
      if (ready.isEmpty()) {
        return;
      }
      ConsumerState consumer = any(ready);
      int event = leader.nextEvent(consumer.name(), committed);
      services.delivered.clear();
      Replica.done(leader.replica.consume(consumer.name(), consumer.next()));
      assertEquals(List.of(committed.events.get(event - 1)), services.delivered, consumer::toString);
      leader.machine.consumed(consumer.name(), consumer.next());
      leader.handled.put(consumer.name(), event);
    }
  }

  private void maintain(DepotServer server) {
    int[] stepsLeft = {random.nextInt(3)};
    assertEquals(Optional.empty(), server.machine.maintainIndexes(() -> stepsLeft[0]-- > 0).problem());
    if (random.nextInt(4) == 0) {
      server.machine.releaseDeleted();
    }
  }

  // Snapshots, restores and restarts

  private void continueSnapshot(DepotServer server) {
    Snapshot snapshot = snapshotsInProgress.get(server);
    if (snapshot == null) {
      snapshotsInProgress.put(server,
        new Snapshot(server.replica.beginSnapshot(), Buffer.buffer(), log.size(), committed, server.erases));
    } else if (Replica.done(snapshot.chunks.next()).map(snapshot.bytes::appendBuffer).isEmpty()) {
      closeSnapshot(server);
      DepotServer restored = restoreSpare(server.code, snapshot.bytes);
      restored.checkEverything(snapshot.model);
      checkTimers(snapshot);
      assertTrue(!snapshot.isErased || restored.firstEvent() > snapshot.model.handledByAll(),
        "the snapshot has an event that must be erased");
      replay(restored, snapshot);
      assertEquals(digest(follower.code.equals(server.code) ? follower : server), digest(restored));
      stored = snapshot;
    }
  }

  /** A server does not show its timers, so they are read in the snapshot's text. */
  private static void checkTimers(Snapshot snapshot) {
    assertEquals(snapshot.model.timers.entrySet().stream().filter(timer -> timer.getKey().startsWith("t"))
      .map(timer -> timer.getKey() + " " + timer.getValue().due()).toList(),
      STORED_TIMER.matcher(snapshot.bytes.toString()).results().map(timer -> timer.group(1) + " " + timer.group(2))
        .toList(), "the timers of a snapshot");
  }

  /** Finishes a snapshot in progress, because only a complete snapshot can be checked. */
  private void finishSnapshot(DepotServer server) {
    while (snapshotsInProgress.containsKey(server)) {
      continueSnapshot(server);
    }
  }

  private DepotServer restoreSpare(DepotRelease code, Buffer snapshot) {
    DepotServer spare = spares.computeIfAbsent(code, first -> new DepotServer(services, code, limits));
    spare.restore(snapshot);
    return spare;
  }

  private static Object digest(DepotServer server) {
    return Replica.done(server.machine.stateDigest());
  }

  private void closeSnapshot(DepotServer server) {
    Optional.ofNullable(snapshotsInProgress.remove(server)).ifPresent(snapshot -> snapshot.chunks.close());
  }

  private void replay(DepotServer server, Snapshot restored) {
    log.subList(restored.entries, log.size()).forEach(entry -> entry.accept(server));
    server.machine.caughtUp();
    server.checkEverything(committed);
  }

  /** Installs a snapshot in a running server, which may still have uncommitted transactions of its last term. */
  private void restore(DepotServer server) {
    if (random.nextBoolean()) {
      finishSnapshot(server);
    }
    observe(server, Activity.RESTORE);
    server.restore(stored.bytes);
    closeSnapshot(server);
    replay(server, stored);
    if (server.equals(leader)) {
      endTerm();
    }
  }

  private void restart(DepotServer server, DepotRelease code) {
    if (server.equals(leader)) {
      endTerm();
    }
    if (random.nextInt(3) == 0) {
      checkAgainstRestored(server);
    }
    finishSnapshot(server);
    DepotServer started = new DepotServer(services, code, limits);
    started.restore(stored.bytes);
    replay(started, stored);
    leader = server.equals(leader) ? started : leader;
    follower = server.equals(follower) ? started : follower;
  }

  /** Checks that no estimate of a server has drifted. This ends its snapshot and its upkeep. */
  private void checkAgainstRestored(DepotServer server) {
    finishSnapshot(server);
    server.checkEverything(committed);
    DepotServer restored = restoreSpare(server.code, server.replica.snapshot());
    assertEquals(restored.settledFigures(), server.settledFigures(), "the heap, the backlog and the digest");
  }

  // Deployments

  /** Takes the next step of a deployment. A restart may roll a server back until the schema is recorded. */
  private void deploy(DepotServer first) {
    if (deploying.equals(recorded)) {
      deploying = recorded.next(random, committed.finished);
    }
    List.of(first, leader, follower).stream().filter(server -> !server.code.equals(deploying)).findFirst()
      .ifPresentOrElse(server -> restart(server, deploying), this::recordSchema);
  }

  /** Applies the entry of an upgrade. A new version voids the transactions that were evaluated behind that entry. */
  private void recordSchema() {
    JsonObject schema = leader.machine.schema();
    int version = deploying.version();
    boolean raisesVersion = version > committed.version;
    recorded = deploying;
    append(server -> {
      server.machine.applyUpgradeRecord(schema);
      if (raisesVersion) {
        server.machine.versionReached(version);
        server.postponed.clear();
      }
    });
    if (raisesVersion) {
      pipeline.clear();
      committed = committed.copy();
      committed.reach(recorded);
    }
  }

  /** Without faults, each migration must end, and each consumer must catch up. */
  private void finishAllWork() {
    limits.quota = Quota.FREE;
    limits.fullShares = 0;
    services.tasksFail = false;
    while (!deploying.equals(recorded)) {
      play(Event.DEPLOY);
    }
    for (int round = 0; committed.runnable(recorded).isPresent() || committed.handledByAll() < committed.events.size()
      || !pipeline.isEmpty(); round++) {
      assertTrue(round < MAX_FINAL_ROUNDS, "the background work does not end");
      now += DepotJudge.MAX_PAUSE_MILLIS;
      if (!recorded.consumers().containsAll(committed.positions.keySet())) {
        operate();
      }
      commit(pipeline.size());
      consume(Integer.MAX_VALUE);
      evaluateOwnWork();
      evaluate(Optional.of(TransactionalServiceStateMachine.NOTHING));
      leader.machine.endBatch();
      commit(pipeline.size());
    }
  }
}
