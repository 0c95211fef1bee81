package io.rafty.vertx.scenario.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.scenario.service.TimerHistory.Execution;
import io.rafty.vertx.scenario.service.TimerHistory.Operation;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Random commands and timers use a few collections, and set, replace and cancel timers under a few keys. The consumer
 * is often down, so that timers wait for the backlog. Leaders are cut off with entries in flight, serve local reads,
 * and lead again. {@link TimerHistory} checks what was committed.
 */
final class TimerRun {

  private static final List<String> IDS = List.of("a", "b", "c");
  /** Slow commits keep several entries in flight. */
  private static final Network.Weather SLOW = new Network.Weather(0, 0, 5_000, 30_000, 0);
  private static final int ROUNDS = 1500;
  private static final int COLLECTIONS = 6;
  private static final int KEYS = 24;
  /** One event of the largest size fills the backlog, even for timers. */
  private static final int KEPT_BYTES = 200;
  private static final int MAX_EVENT_LETTERS = 3200;

  /** Each execution is recorded in the only collection that it changes, so that recording adds no conflicts. */
  record State(List<Execution> a, List<Execution> b, List<Execution> c, List<Execution> d, List<Execution> e,
               List<Execution> f) {

    List<Execution> collection(int index) {
      return List.of(a, b, c, d, e, f).get(index);
    }
  }

  record History() implements Query<List<Execution>> {
  }

  record Size() implements Query<Integer> {
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Service<State, String> service;
  private boolean receiverWorks = true;
  private long lastOperation;
  private int rejectedBehindTimers;

  private TimerRun(long seed) {
    cluster = SimCluster.of(seed).unwrapped();
    random = cluster.world().split("timers");
    service = Service.create("timers", State.class, String.class).keepChanges(KEPT_BYTES)
      .consumer("mail", (event, key) -> receiverWorks ? Future.succeededFuture() : Future.failedFuture("down"))
      .command(Operation.class, TimerRun::execute)
      .query(Size.class, (state, size, now) -> state.a.size())
      .query(History.class, (state, history, now) -> Stream.of(state.a, state.b, state.c, state.d, state.e, state.f)
        .flatMap(List::stream).sorted(Comparator.comparingLong(Execution::order)).toList());
  }

  /** Plays a seed; throws a {@link Violation} if a promise is broken. */
  static void run(long seed) {
    new TimerRun(seed).play();
  }

  private static Void execute(State state, Operation operation, Step<String> step) {
    state.collection(operation.reads()).size();
    state.collection(operation.writes()).add(new Execution(step.newId(), step.clusterMillis(), operation));
    operation.timerKey().ifPresent(key -> operation.scheduled().ifPresentOrElse(
      timer -> step.schedule(key, Duration.ofMillis(timer.delayMillis()), timer), () -> step.cancel(key)));
    if (operation.eventLetters() > 0) {
      step.emit("x".repeat(operation.eventLetters()));
    }
    return null;
  }

  private void play() {
    cluster.machines(service::newMachine).start("a", "b", "c").run(5_000);
    cluster.network().weather(SLOW);
    for (int round = 0; round < ROUNDS; round++) {
      if (random.nextInt(receiverWorks ? 120 : 40) == 0) {
        receiverWorks = !receiverWorks;
      }
      sendCommands(any());
      if (random.nextInt(100) == 0) {
        cluster.leader().ifPresent(this::disturb);
      }
    }
    receiverWorks = true;
    cluster.run(60_000);
    TimerHistory.check(cluster.await(service.on(any().node()).read(new History())));
    if (rejectedBehindTimers == 0) {
      throw new Violation("liveness", "no command has met a waiting timer");
    }
  }

  private SimServer any() {
    return cluster.server(IDS.get(random.nextInt(IDS.size())));
  }

  /** Several commands in a row change the same timer. */
  private void sendCommands(SimServer server) {
    String key = anyKey();
    for (int left = random.nextInt(3); left > 0; left--) {
      send(server, key);
    }
    cluster.run(random.nextInt(40));
  }

  private void send(SimServer server, String key) {
    service.on(server.node()).request(operation(key, 0)).onFailure(failure -> {
      if (failure instanceof RejectedException rejected && rejected.overloadCause().equals(OverloadCause.TIMERS)) {
        rejectedBehindTimers++;
      }
    });
    cluster.run(random.nextInt(20));
  }

  private String anyKey() {
    return "t" + random.nextInt(KEYS);
  }

  /** Returns a random operation: a command if the delay is 0, and a timer otherwise. */
  private Operation operation(String key, int delayMillis) {
    boolean isTimer = delayMillis > 0;
    int writes = random.nextInt(COLLECTIONS);
    int reads = random.nextInt(3) == 0 ? random.nextInt(COLLECTIONS) : writes;
    int eventLetters = random.nextInt(isTimer ? 3 : 30) == 0 ? random.nextInt(MAX_EVENT_LETTERS) : 0;
    Optional<String> timerKey = Optional.of(key).filter(any -> !isTimer || random.nextInt(4) == 0);
    return new Operation(++lastOperation, delayMillis, reads, writes, eventLetters, timerKey,
      timerKey.filter(any -> random.nextInt(4) > 0).map(any -> operation(anyKey(), 1 + random.nextInt(1500))));
  }

  private void disturb(SimServer leader) {
    if (random.nextInt(4) == 0) {
      if (random.nextBoolean()) {
        leader.node().snapshot().onSuccess(snapshot -> snapshot.close());
        cluster.run(200);
      }
      leader.kill();
      leader.start();
      cluster.run(1_000);
      return;
    }
    // some of these changes are committed, and the others are replaced by the entries of the next leader
    String key = anyKey();
    for (int left = 2 + random.nextInt(6); left > 0; left--) {
      send(leader, key);
    }
    cluster.isolate(leader.id());
    send(leader, key);
    if (random.nextBoolean()) {
      // a read undoes the uncommitted writes early, but not their changes of timers
      service.on(leader.node()).readLocal(new Size());
    }
    cluster.run(3_000);
    cluster.heal();
    cluster.run(1_000);
    cluster.leader().ifPresent(next -> next.node().transferLeadership(leader.id()));
  }
}
