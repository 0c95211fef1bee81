package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A backfill after a rolling deployment, while commands add, change, remove and clear entries, and under crashes,
 * partitions, leader changes and snapshots. Each command and each visit appends to a journal in the state. At the end,
 * a model replays that journal, and checks the visits.
 */
final class BackfillRun {

  private static final String ONCE = "a backfill visits each entry that exists throughout exactly once";
  private static final String CURRENT = "a backfill visits an entry in its current form";
  private static final String END = "a backfill ends at the largest key that existed at its start";
  private static final String FILLED = "all entries are filled once a backfill has ended";
  private static final String NO_LOCKS = "a backfill locks nothing";
  private static final String EFFECTS = "the events and timers of each visit take effect once";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Network.Weather STORM = new Network.Weather(0.05, 0, 200, 8000, 0.01);
  /** The map begins with the even keys below this number. Commands also use larger keys. */
  private static final int KEYS = 1600;
  private static final int MAX_ROUNDS = 5_000;
  /**
   * The backfill removes the keys that are multiples of this number. The next two numbers select the keys for which it
   * emits an event or schedules a command.
   */
  private static final int REMOVED = 23;
  private static final int EMITTING = 7;
  private static final int SCHEDULING = 11;

  enum Kind { PUT, NOTE, REMOVE, CLEAR, VISIT, TIMER }

  /**
   * One line of the journal.
   *
   * @param revision the entry's revision after a command, or the revision that a visit has seen
   * @param ended whether the backfill had already ended
   */
  record Line(Kind kind, int key, long revision, boolean ended) {
  }

  /** The revision of an item is its stamp, plus the number of its notes. */
  record OldItem(long stamp, List<Integer> notes) {
  }

  record OldState(Map<Integer, OldItem> items, List<Line> journal) {
  }

  record Item(long stamp, List<Integer> notes, @Since(1) Optional<Integer> copyOfKey) {
  }

  record State(Map<Integer, Item> items, List<Line> journal) {
  }

  record Fill() implements Command<Void> {
  }

  record Change(Kind kind, int key) implements Command<Void> {
  }

  record Audit() implements Query<Progress> {
  }

  record Progress(boolean ended, long unfilled) {
  }

  record Journal() implements Query<List<Line>> {
  }

  private static final Index<State, Integer, Integer, Item> BY_COPY =
    Index.onOptional("copy", State::items, Item::copyOfKey).unique();

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Service<State, Integer> service;
  /**
   * On average, the backfill function throws once in this many calls. That makes the steps small, and sometimes pauses
   * the backfill.
   */
  private final int callsPerFailure;
  private final boolean clears;
  private final List<Violation> violations = new ArrayList<>();
  private final Set<String> consumedKeys = new HashSet<>();
  private final List<Integer> consumed = new ArrayList<>();
  private int endOfKeys = KEYS;
  private long calls;
  private int lastCalledKey;
  private boolean hasEnded;

  private BackfillRun(long seed) {
    cluster = SimCluster.of(seed).unwrapped()
      .limits(options -> options.setTailBytes(0).setSnapshots(options.getSnapshots().setLogBytes(20_000)));
    random = cluster.world().split("backfill");
    callsPerFailure = 8 + random.nextInt(30);
    clears = random.nextInt(4) == 0;
    service = Service.create("items", State.class, Integer.class).version(2).keepChanges(1000).index(BY_COPY)
      .backfill(1, State::items, this::visit)
      .command(Change.class, (state, change, step) -> {
        boolean ended = Service.isBackfilled(state.items, 1);
        Optional<Integer> copy = step.version() >= 1 ? Optional.of(change.key) : Optional.empty();
        return apply(change, state.items, new Item(newStamp(step), new ArrayList<>(), copy), state.journal, ended);
      })
      .query(Audit.class, (state, audit, now) -> new Progress(Service.isBackfilled(state.items, 1),
        state.items.values().stream().filter(item -> item.copyOfKey.isEmpty()).count()))
      .query(Journal.class, (state, journal, now) -> state.journal)
      .consumer("mail", (key, id) -> Future.succeededFuture(consumedKeys.add(id) && consumed.add(key)));
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  static void run(long seed) {
    new BackfillRun(seed).play();
  }

  /** Code without the backfill, whose handlers do not write the new value. This code may already have the new field. */
  private static Service<?, Integer> oldCode(boolean hasField) {
    if (hasField) {
      return Service.create("items", State.class, Integer.class)
        .command(Fill.class, (state, fill, step) -> fill(state.items, new Item(0, List.of(), Optional.empty())))
        .command(Change.class, (state, change, step) -> apply(change, state.items,
          new Item(newStamp(step), new ArrayList<>(), Optional.empty()), state.journal, false));
    }
    return Service.create("items", OldState.class, Integer.class)
      .command(Fill.class, (state, fill, step) -> fill(state.items, new OldItem(0, List.of())))
      .command(Change.class, (state, change, step) -> apply(change, state.items,
        new OldItem(newStamp(step), new ArrayList<>()), state.journal, false));
  }

  private static long newStamp(Step<Integer> step) {
    return 1000 * step.newId();
  }

  private static <T> Void fill(Map<Integer, T> items, T item) {
    IntStream.range(0, KEYS / 2).forEach(half -> items.put(2 * half, item));
    return null;
  }

  private static List<Integer> notes(Object item) {
    return item instanceof OldItem old ? old.notes : ((Item) item).notes;
  }

  private static long revision(Object item) {
    return (item instanceof OldItem old ? old.stamp : ((Item) item).stamp) + notes(item).size();
  }

  private static <T> Void apply(Change change, Map<Integer, T> items, T created, List<Line> journal, boolean ended) {
    switch (change.kind) {
      case PUT -> items.put(change.key, created);
      case NOTE -> notes(Optional.ofNullable(items.get(change.key))
        .orElseThrow(() -> new CommandFailedException("no such item"))).add(0);
      case REMOVE -> items.remove(change.key);
      case CLEAR -> items.clear();
      default -> { }
    }
    journal.add(new Line(change.kind, change.key,
      Optional.ofNullable(items.get(change.key)).map(BackfillRun::revision).orElse(0L), ended));
    return null;
  }

  private void visit(State state, Map.Entry<Integer, Item> entry, Step<Integer> step) {
    int key = entry.getKey();
    Item item = entry.getValue();
    lastCalledKey = key;
    calls++;
    state.journal.add(new Line(Kind.VISIT, key, revision(item), Service.isBackfilled(state.items, 1)));
    if (key % REMOVED == 0) {
      state.items.remove(key);
    } else if (item.copyOfKey.isEmpty()) {
      entry.setValue(new Item(item.stamp, item.notes, Optional.of(key)));
    }
    if (key % EMITTING == 0) {
      step.emit(key);
    }
    if (key % SCHEDULING == 0) {
      step.schedule("timer " + step.newId(), Duration.ofMillis(key), new Change(Kind.TIMER, key));
    }
    if (random.nextInt(callsPerFailure) == 0) {
      throw new IllegalStateException("a sporadic bug");
    }
  }

  private void play() {
    Service<?, Integer> old = oldCode(random.nextBoolean());
    cluster.machines(old::newMachine).start("a", "b", "c").run(5_000);
    cluster.await(old.on(cluster.server("a").node()).request(new Fill()));
    cluster.machines(service::newMachine);
    for (SimServer server : cluster.servers()) {
      // any server may lead for a while, with the old or the new code
      for (int round = 0; round < 20; round++) {
        any().filter(leader -> random.nextInt(5) == 0).ifPresent(next -> next.node().transferLeadership(next.id()));
        act();
      }
      server.kill();
      server.start();
    }
    for (int round = 0, faultAfterKey = 0; !hasEnded && round < MAX_ROUNDS; round++) {
      act();
      if (lastCalledKey > faultAfterKey) {
        faultAfterKey = lastCalledKey + random.nextInt(KEYS / 6);
        fault();
      }
    }
    cluster.run(30_000);
    judge();
  }

  private Optional<SimServer> any() {
    return Optional.of(cluster.server(IDS.get(random.nextInt(IDS.size())))).filter(SimServer::running);
  }

  /** Many changes are near the position of the backfill, or near the growing end of the map. */
  private Change randomChange() {
    int key = switch (random.nextInt(4)) {
      case 0 -> random.nextInt(KEYS);
      case 1 -> random.nextInt(endOfKeys - 5, ++endOfKeys);
      default -> Math.max(0, lastCalledKey + random.nextInt(-5, 30));
    };
    boolean isClear = clears && lastCalledKey > 0 && random.nextInt(600) == 0;
    return new Change(isClear ? Kind.CLEAR : Kind.values()[random.nextInt(Kind.CLEAR.ordinal())], key);
  }

  /** Sends a few requests, and lets time pass until the next step of the backfill at the latest. */
  private void act() {
    long callsBefore = calls;
    for (int burst = 1 + random.nextInt(3); burst > 0; burst--) {
      any().map(server -> service.on(server.node())).ifPresent(node -> {
        node.request(randomChange()).onFailure(this::checkFailure);
        // a query makes the leader undo its uncommitted writes, so queries are rare: the backfill must not rely on them
        if (random.nextInt(20) == 0) {
          node.readLocal(new Audit()).onSuccess(this::check).onFailure(this::checkFailure);
        }
      });
      cluster.runMicros(random.nextInt(300));
    }
    for (int slices = random.nextInt(1000); slices > 0 && calls == callsBefore; slices--) {
      cluster.runMicros(500);
    }
  }

  private void checkFailure(Throwable failure) {
    demand(NO_LOCKS, !(failure instanceof RejectedException rejected
      && Set.of(OverloadCause.MIGRATION, OverloadCause.UPGRADE).contains(rejected.overloadCause())), failure::toString);
  }

  private void check(Progress progress) {
    hasEnded |= progress.ended;
    demand(FILLED, !progress.ended || progress.unfilled == 0, () -> "a query has seen " + progress);
  }

  private void fault() {
    Optional<SimServer> victim = cluster.leader().filter(leader -> random.nextInt(4) > 0).or(this::any);
    switch (random.nextInt(6)) {
      case 0 -> victim.ifPresent(SimServer::kill);
      case 1 -> victim.ifPresent(SimServer::crash);
      case 2 -> victim.ifPresent(server -> cluster.isolate(server.id()));
      case 3 -> cluster.network().weather(STORM);
      case 4 -> victim.ifPresent(server -> server.node().snapshot().onSuccess(taken -> taken.close()));
      default -> victim.ifPresent(server -> server.node().transferLeadership(IDS.get(random.nextInt(IDS.size()))));
    }
    for (int wait = random.nextInt(10); wait > 0; wait--) {
      act();
    }
    cluster.heal();
    cluster.network().weather(Network.Weather.CALM);
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
  }

  private void judge() {
    Progress progress = cluster.await(service.on(cluster.server("a").node()).read(new Audit()));
    check(progress);
    demand("liveness", progress.ended, () -> "the run has ended with " + progress);
    List<Line> journal = cluster.await(service.on(cluster.server("a").node()).read(new Journal()));
    for (SimServer server : cluster.servers()) {
      demand(ONCE, cluster.await(service.on(server.node()).readLocal(new Journal())).equals(journal),
        () -> server.id() + " has another journal");
    }
    replay(journal);
    List<Integer> visited = keysOf(journal, Kind.VISIT);
    demand(EFFECTS, consumed.equals(visited.stream().filter(key -> key % EMITTING == 0).toList()),
      () -> "the consumer has got " + consumed);
    demand(EFFECTS, keysOf(journal, Kind.TIMER).stream().sorted().toList()
      .equals(visited.stream().filter(key -> key % SCHEDULING == 0).toList()),
      () -> "these timers have run: " + keysOf(journal, Kind.TIMER));
    if (!violations.isEmpty()) {
      throw violations.get(0);
    }
  }

  private static List<Integer> keysOf(List<Line> journal, Kind kind) {
    return journal.stream().filter(line -> line.kind == kind).map(Line::key).toList();
  }

  /**
   * The first visit marks the start, because the first step of a backfill visits at least one entry. The initial keys
   * are older than any start, so a backfill may end without a visit only if commands have removed all of them.
   */
  private void replay(List<Line> journal) {
    NavigableMap<Integer, Long> revisions = new TreeMap<>();
    IntStream.range(0, KEYS / 2).forEach(half -> revisions.put(2 * half, 0L));
    Set<Integer> visited = new HashSet<>();
    // the keys that have existed since the start, and have not been visited
    Set<Integer> owed = new TreeSet<>(revisions.keySet());
    int largestAtStart = -1;
    boolean ended = false;
    for (Line line : journal) {
      demand(END, line.ended ? line.kind != Kind.VISIT : !ended, () -> line + " follows the end");
      ended = line.ended;
      demand(ONCE, !ended || owed.isEmpty(), () -> "it has ended without " + owed);
      if (line.kind == Kind.VISIT && visited.isEmpty()) {
        owed.addAll(revisions.keySet());
        largestAtStart = revisions.lastKey();
      }
      switch (line.kind) {
        case PUT, NOTE -> revisions.put(line.key, line.revision);
        case REMOVE -> revisions.remove(line.key);
        case CLEAR -> revisions.clear();
        case VISIT -> {
          demand(ONCE, visited.add(line.key), () -> "it has visited " + line.key + " twice");
          demand(END, line.key <= largestAtStart, () -> "it has visited " + line.key);
          demand(CURRENT, revisions.getOrDefault(line.key, -1L) == line.revision,
            () -> line + " has not seen the revision " + revisions.get(line.key));
          owed.remove(line.key);
          revisions.remove(line.key % REMOVED == 0 ? line.key : -1);
        }
        default -> { }
      }
      if (line.kind == Kind.REMOVE || line.kind == Kind.CLEAR) {
        owed.retainAll(revisions.keySet());
      }
    }
    demand(ONCE, owed.isEmpty(), () -> "it has visited " + visited.size() + ", but not " + owed);
  }

  /**
   * Records a violation unless the promise holds. Does not throw, because an exception in the callback of a Future
   * would be lost.
   */
  private void demand(String promise, boolean holds, Supplier<String> otherwise) {
    if (!holds && violations.isEmpty()) {
      violations.add(new Violation(promise, otherwise.get()));
    }
  }
}
