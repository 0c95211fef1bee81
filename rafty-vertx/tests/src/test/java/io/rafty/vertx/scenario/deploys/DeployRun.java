package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An operator deploys a faulty release while commands go on, servers crash or are cut off, and the leadership moves.
 * The operator reads the conditions, the notes and the log output of the servers, and follows one of their messages at
 * a time, or rolls back. In the end, no server may report a problem, and each must have every acknowledged item once.
 */
final class DeployRun {

  /** Begins the items that provoke a mistake. They may be removed. */
  static final String SCRAP = "scrap";

  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int FIRST_ITEMS = 20;
  private static final int MAX_REMEDIES = 5;
  private static final long SETTLE_MILLIS = 12_000;

  private final SimCluster cluster;
  private final SplittableRandom dice;
  private final boolean rollsBack;
  private final NoAlarm noAlarm = new NoAlarm();
  private final List<String> log = new ArrayList<>();
  /** Why each server that is down has not started. */
  private final Map<String, String> lastWords = new HashMap<>();
  private final Map<String, Service<?, ?>> releases = new HashMap<>();
  private final Map<DeployMessage, Runnable> remedies = new EnumMap<>(DeployMessage.class);
  private final Set<DeployMessage> followed = EnumSet.noneOf(DeployMessage.class);
  private final List<String> actions = new ArrayList<>();
  private final Set<String> sent = new HashSet<>();
  private final Set<String> acknowledged = new TreeSet<>();
  private Service<?, ?> current;
  private boolean hasThreeVoters;
  private boolean hasActed;

  DeployRun(long seed, boolean rollsBack) {
    this.rollsBack = rollsBack;
    dice = new SplittableRandom(seed);
    cluster = SimCluster.of(seed).unwrapped().withUnfitCode().watch(noAlarm).plant(new LogOutput(log))
      .limits(options -> options.setSessionTimeout(3_600_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
  }

  /** Starts three servers, of which the last may be a witness or a read replica, and stores some items. */
  void begin(Service<?, ?> release) {
    cluster.machines(release::newMachine);
    IDS.forEach(id -> cluster.add(id, IDS));
    if (!hasThreeVoters && dice.nextBoolean()) {
      boolean isWitness = dice.nextBoolean();
      cluster.server("c").options(options -> options.setPriority(0).setWitness(isWitness).setReadReplica(!isWitness));
    }
    current = release;
    IDS.forEach(id -> restart(id, release));
    cluster.run(5_000);
    add(FIRST_ITEMS);
  }

  /** Stores so many new items. */
  void add(int count) {
    cluster.await(Future.all(IntStream.range(0, count).mapToObj(any -> tryAdd()).toList()));
  }

  private Future<Void> tryAdd() {
    String item = "item " + sent.size();
    sent.add(item);
    return Shops.FIRST.on(cluster.leader().orElse(cluster.server("a")).node()).request(new Add(item))
      .onSuccess(done -> acknowledged.add(item));
  }

  /** Sends a command of the current release, which must succeed. */
  void request(Command<?> command) {
    cluster.run(3_000);
    cluster.await(current.on(cluster.server("a").node()).request(command));
  }

  /** Changes the options with which the servers start next. */
  void options(UnaryOperator<RaftOptions> change) {
    cluster.servers().forEach(server -> server.options(change));
  }

  /** Makes {@link #begin} start three voters that can be repaired. Their log output is not collected. */
  void allowRepairs() {
    cluster.repairing();
    hasThreeVoters = true;
  }

  /** Runs {@code rafty repair} for each server that has stopped because its state differs. */
  void repairOutvotedServers() {
    for (SimServer server : replicas()) {
      if (server.node().conditions().stream().anyMatch(each -> each.kind().equals("outvoted"))) {
        cluster.await(server.node().repair(server.id()));
        cluster.run(SETTLE_MILLIS);
      }
    }
  }

  /** False until the operator responds to the faulty release. Work that must be unfinished by then can wait for it. */
  boolean hasActed() {
    return hasActed;
  }

  /** Chooses between the alternatives of a message. */
  void either(Runnable one, Runnable other) {
    (dice.nextBoolean() ? one : other).run();
  }

  /** Says what an operator does who follows a message literally. */
  void on(DeployMessage message, Runnable remedy) {
    remedies.put(message, remedy);
  }

  /** Says which releases an operator deploys, one after the other, who follows a message literally. */
  void on(DeployMessage message, Service<?, ?>... deployments) {
    on(message, () -> List.of(deployments).forEach(this::deploy));
  }

  /** Deploys a release to all servers, and waits for its migrations. */
  void deploy(Service<?, ?> release) {
    current = release;
    shuffledIds().forEach(id -> restartUnderFaults(id, release));
    cluster.run(SETTLE_MILLIS);
  }

  /** Deploys one release, runs {@code rafty snapshot}, and deploys another release. */
  void deployAfterSnapshot(Service<?, ?> first, Service<?, ?> second) {
    deploy(first);
    replicas().forEach(server -> cluster.await(server.node().snapshot()).close());
    deploy(second);
  }

  /** Deploys a faulty release. A careful operator stops at the first message, and any other at the last server. */
  void attempt(Service<?, ?> faulty) {
    boolean isCareful = dice.nextBoolean();
    attempt(() -> {
      current = faulty;
      shuffledIds().stream().takeWhile(id -> !isCareful || withRemedy().isEmpty())
        .forEach(id -> restartUnderFaults(id, faulty));
    });
  }

  /** Deploys these releases to the first servers, and makes the first server the leader if it is willing. */
  void attemptOnFirstServers(Service<?, ?>... faulty) {
    attempt(() -> {
      IntStream.range(0, faulty.length).forEach(i -> restartUnderFaults(IDS.get(i), faulty[i]));
      cluster.server("a").node().transferLeadership("a");
    });
  }

  private void attempt(Runnable deployment) {
    Service<?, ?> previous = current;
    int version = reachedVersion();
    replicas().stream().filter(any -> dice.nextInt(3) == 0).forEach(DeployRun::trySnapshot);
    log.clear();
    deployment.run();
    settle();
    if (rollsBack && !withRemedy().isEmpty() && reachedVersion() <= version) {
      act("a rollback", () -> deploy(previous));
    }
    for (List<DeployMessage> shown = withRemedy(); !shown.isEmpty(); shown = withRemedy()) {
      assertTrue(actions.size() < MAX_REMEDIES, this::describe);
      DeployMessage message = shown.get(dice.nextInt(shown.size()));
      followed.add(message);
      act(message.name(), remedies.get(message));
    }
    hasActed = true;
    assertRecovered();
  }

  private void act(String what, Runnable remedy) {
    actions.add(what);
    hasActed = true;
    remedy.run();
    log.clear();
    settle();
  }

  private void settle() {
    cluster.run(SETTLE_MILLIS / 2);
    tryAdd();
    cluster.run(SETTLE_MILLIS / 2);
  }

  private List<String> shuffledIds() {
    List<String> order = new ArrayList<>(IDS);
    Collections.shuffle(order, dice);
    return order;
  }

  private void restart(String id, Service<?, ?> release) {
    SimServer server = cluster.server(id);
    if (server.running()) {
      server.kill();
    }
    releases.put(id, release);
    cluster.machines(release::newMachine);
    lastWords.remove(id);
    server.start().onFailure(cause -> lastWords.put(id, id + " does not start: " + cause.getMessage()));
  }

  private void restartUnderFaults(String id, Service<?, ?> release) {
    restart(id, release);
    for (int events = dice.nextInt(5); events > 0; events--) {
      cluster.run(dice.nextInt(dice.nextBoolean() ? 50 : 2_000));
      disturb(cluster.server(IDS.get(dice.nextInt(IDS.size()))));
    }
    cluster.heal();
    cluster.run(3_000);
  }

  private void disturb(SimServer server) {
    switch (server.running() ? dice.nextInt(7) : -1) {
      case 0 -> trySnapshot(server);
      case 1 -> {
        server.crash();
        restart(server.id(), releases.get(server.id()));
      }
      case 2 -> server.node().transferLeadership(server.id());
      case 3 -> cluster.isolate(server.id());
      default -> tryAdd();
    }
  }

  private static void trySnapshot(SimServer server) {
    server.node().snapshot().onSuccess(SnapshotStore.Reader::close);
  }

  private List<SimServer> replicas() {
    return cluster.servers().stream().filter(server -> !server.witness()).toList();
  }

  /** The highest version that a server knows as reached. A server that has rejected its code knows none. */
  private int reachedVersion() {
    List<Future<Integer>> answers = replicas().stream().filter(SimServer::running)
      .map(server -> current.on(server.node()).reachedVersion()).toList();
    cluster.runUntil("the reached version", 30_000, () -> answers.stream().allMatch(Future::isComplete));
    return answers.stream().filter(Future::succeeded).mapToInt(Future::result).max().orElse(0);
  }

  /** All that the operator can read. */
  private List<String> texts() {
    Stream<String> status = cluster.servers().stream().filter(SimServer::running).flatMap(server ->
      Stream.concat(Stream.of(server.state().note()), server.node().conditions().stream().map(Object::toString))
        .filter(text -> !text.isEmpty()).map(text -> server.id() + ": " + text));
    return Stream.of(status, lastWords.values().stream(), log.stream()).flatMap(texts -> texts).distinct().toList();
  }

  private List<DeployMessage> withRemedy() {
    List<String> texts = texts();
    return remedies.keySet().stream().filter(message -> texts.stream().anyMatch(message::isIn)).toList();
  }

  private void assertRecovered() {
    cluster.run(2 * SETTLE_MILLIS);
    for (SimServer server : cluster.servers()) {
      assertTrue(server.running() && server.node().conditions().stream()
        .allMatch(each -> each.kind().equals("repaired")), this::describe);
    }
    Set<String> expected = Set.copyOf(acknowledged);
    add(1);
    for (SimServer server : replicas()) {
      List<String> items = cluster.await(Shops.FIRST.on(server.node()).read(new Items())).stream()
        .filter(item -> !item.startsWith(SCRAP)).toList();
      assertTrue(items.containsAll(expected) && sent.containsAll(items) && Set.copyOf(items).size() == items.size(),
        () -> "after " + actions + ", " + server.id() + " has " + items + " instead of " + acknowledged);
    }
    if (!remedies.containsKey(DeployMessage.OUTVOTED)) {
      noAlarm.check();
    }
  }

  private String describe() {
    return "the cluster has not recovered after " + actions + ":\n" + String.join("\n", texts()) + "\n"
      + cluster.describe();
  }

  /** The messages that the operator has followed. */
  Set<DeployMessage> followed() {
    return followed;
  }
}
