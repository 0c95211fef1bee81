package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers restart with one of two releases at random, among crashes and partitions. Afterwards, a full deployment or a
 * rollback must give a working cluster that has every acknowledged command. Run more seeds with
 * {@code -Drafty.seeds=500}. Each {@link DeployMistake} in types, indexes, timers and events must also have
 * a way out ({@code -Drafty.seeds=N}).
 */
@Simulated
class SchemaDaysTest {

  record Users(List<String> active) {
  }

  record Indexed(List<String> active, @Since(1) Set<String> known, @Since(1) Map<String, Long> archive) {
  }

  record Register(String name) implements Command<Boolean> {
  }

  record Archive(String name, boolean later) implements Command<Void> {
  }

  record Names() implements Query<List<String>> {
  }

  private static final Service<Users, Void> SCANNING = Service.create("users", Users.class)
    .command(Register.class, (users, register, step) ->
      !users.active.contains(register.name) && users.active.add(register.name))
    .command(Archive.class, (users, archive, step) -> null)
    .query(Names.class, (users, names, now) -> users.active);

  /** A release that uses its new fields without checking the version. */
  private static final Service<Indexed, Void> INDEXING = Service.create("users", Indexed.class)
    .migration(1, Indexed::active, (users, name, step) -> users.known.add(name))
    .command(Register.class, (users, register, step) ->
      !users.known.contains(register.name) && users.known.add(register.name) && users.active.add(register.name))
    .command(Archive.class, (users, archive, step) -> {
      if (archive.later) {
        step.schedule(archive.name, Duration.ofMillis(300), new Archive(archive.name, false));
      } else if (users.active.remove(archive.name)) {
        users.archive.put(archive.name, step.newId());
      }
      return null;
    })
    .query(Names.class, (users, names, now) ->
      Stream.concat(users.active.stream(), users.archive.keySet().stream()).toList());

  private static final int STEPS = 25;

  private final NoAlarm noAlarm = new NoAlarm();
  private final List<String> acknowledged = new ArrayList<>();
  private final Map<String, Service<?, ?>> releases = new HashMap<>();
  private SplittableRandom dice;
  private SimCluster cluster;
  private List<String> ids;
  private int sent;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(4, 60));
  }

  /** The last server may be a witness or a read replica, and each server may have a priority. */
  private void begin(int seed, Service<?, ?> first) {
    dice = new SplittableRandom(seed);
    cluster = SimCluster.of(seed).unwrapped().withUnfitCode().watch(noAlarm).machines(first::newMachine)
      .limits(options -> options.setSessionTimeout(3_600_000).setPriority(dice.nextInt(3))
        .setSnapshots(options.getSnapshots().setLogBytes(dice.nextInt(3) * 1_000L)));
    ids = List.of("a", "b", "c", "d", "e").subList(0, seed % 4 == 3 ? 5 : 3);
    ids.forEach(id -> cluster.add(id, ids));
    cluster.server(ids.get(ids.size() - 1)).options(options -> seed % 4 == 1 ? options.setPriority(0).setWitness(true)
      : seed % 4 == 2 ? options.setPriority(0).setReadReplica(true) : options);
    ids.forEach(id -> start(cluster.server(id), first));
    cluster.run(5_000);
  }

  private void start(SimServer server, Service<?, ?> release) {
    if (server.running()) {
      server.kill();
    }
    releases.put(server.id(), release);
    cluster.machines(release::newMachine);
    server.start();
  }

  private SimServer any() {
    return cluster.server(ids.get(dice.nextInt(ids.size())));
  }

  private void play(Supplier<Service<?, ?>> release, Runnable request) {
    for (int step = 0; step < STEPS; step++) {
      cluster.servers().stream().filter(server -> !server.running()).forEach(server -> start(server, release.get()));
      cluster.run(dice.nextInt(2_000));
      for (int i = dice.nextInt(5); i >= 0; i--) {
        request.run();
      }
      cluster.run(dice.nextInt(200));
      SimServer victim = dice.nextBoolean() ? any() : cluster.leader().orElseGet(this::any);
      switch (victim.running() ? dice.nextInt(6) : -1) {
        case 0, 1 -> victim.kill();
        case 2 -> victim.crash();
        case 3 -> cluster.isolate(victim.id());
        default -> cluster.heal();
      }
    }
    cluster.heal();
  }

  private void add() {
    String item = "item " + sent++ % 7;
    Shops.FIRST.on(any().node()).request(new Shops.Add(item)).onSuccess(done -> acknowledged.add(item));
  }

  /**
   * Restarts the servers that do not run the release yet one by one, and returns the values that all servers then have.
   */
  private List<String> finish(Service<?, ?> release, Query<List<String>> query) {
    for (SimServer server : cluster.servers()) {
      if (!server.running() || !release.equals(releases.get(server.id()))) {
        start(server, release);
        cluster.run(dice.nextInt(3_000));
      }
    }
    cluster.run(15_000);
    List<SimServer> replicas = cluster.servers().stream().filter(server -> !server.witness()).toList();
    List<List<String>> values = replicas.stream()
      .map(server -> cluster.await(release.on(server.node()).read(query))).distinct().toList();
    assertEquals(1, values.size(), values::toString);
    replicas.forEach(server -> assertTrue(server.node().conditions().stream()
      .noneMatch(each -> each.kind().equals("schema-changed")), cluster::describe));
    noAlarm.check();
    List<String> unclaimed = new ArrayList<>(values.get(0));
    acknowledged.forEach(item -> assertTrue(unclaimed.remove(item), () -> item + " is missing in " + values));
    return values.get(0);
  }

  private Service<?, ?> either(Service<?, ?> one, Service<?, ?> other) {
    return dice.nextBoolean() ? one : other;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void aForgottenSinceCanAlwaysBeDeployedToTheEnd(int seed) {
    begin(seed, Shops.FIRST);
    play(() -> either(Shops.FIRST, Shops.FORGOTTEN_SINCE), this::add);
    finish(Shops.FORGOTTEN_SINCE, new Shops.Items());
    cluster.await(Shops.FIRST.on(cluster.server("a").node()).request(new Shops.Add("last")));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void theFirstUpgradedServerCanBeRolledBackIfAnOldVoterWasAlwaysThere(int seed) {
    begin(seed * 4, Shops.FIRST);
    start(cluster.server("c"), Shops.FORGOTTEN_SINCE);
    for (int step = 0; step < STEPS; step++) {
      cluster.run(3_000 + dice.nextInt(2_000));
      IntStream.range(0, 3).forEach(i -> add());
      cluster.run(dice.nextInt(20));
      SimServer victim = dice.nextBoolean() ? any() : cluster.leader().orElseGet(this::any);
      victim.crash();
      cluster.run(dice.nextInt(3_000));
      start(victim, releases.get(victim.id()));
    }
    finish(Shops.FIRST, new Shops.Items());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aChangedTypeCanAlwaysBeRolledBack(int seed) {
    begin(seed, Shops.FIRST);
    play(() -> either(Shops.FIRST, Shops.CHANGED_TYPE), this::add);
    finish(Shops.FIRST, new Shops.Items());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void reorderedFieldsAreNoDifference(int seed) {
    begin(seed, Shops.FIRST);
    play(() -> either(Shops.FIRST, Shops.REORDERED), this::add);
    finish(either(Shops.FIRST, Shops.REORDERED), new Shops.Items());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anUpgradeNeitherRepeatsNorLosesAName(int seed) {
    begin(seed, SCANNING);
    play(() -> dice.nextInt(4) == 0 ? SCANNING : INDEXING, () -> {
      String name = "name " + dice.nextInt(1 + sent++ / 2);
      if (dice.nextInt(3) == 0) {
        SCANNING.on(any().node()).request(new Archive(name, dice.nextBoolean()));
      } else {
        SCANNING.on(any().node()).request(new Register(name)).onSuccess(added -> {
          if (added) {
            acknowledged.add(name);
          }
        });
      }
    });
    List<String> names = finish(INDEXING, new Names());
    assertEquals(Set.copyOf(names).size(), names.size(), names::toString);
  }

  static Stream<DeployMistake> mistakes() {
    return Stream.of(FieldMistakes.all(), KeyMistakes.all(), StoredValueMistakes.all(), PendingWorkMistakes.all())
      .flatMap(List::stream);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @Tag("full")
  void anOperatorWhoFollowsTheMessagesGetsAWorkingCluster(DeployMistake mistake) {
    mistake.assertAdviceHelps();
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @Tag("full")
  void aDeploymentThatHasReachedNoNewVersionCanBeRolledBack(DeployMistake mistake) {
    mistake.assertRollbackHelps();
  }

  @Test
  void eachMessageHasAMistakeThatProvokesIt() {
    Set<DeployMessage> missing = EnumSet.allOf(DeployMessage.class);
    Stream.concat(mistakes(), RandomMigrationDeploysTest.mistakes())
      .forEach(each -> missing.removeAll(each.messages()));
    assertEquals(DeployMessage.OF_KOTLIN, missing);
  }
}
