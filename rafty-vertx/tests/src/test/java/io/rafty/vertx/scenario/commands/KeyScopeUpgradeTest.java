package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Users retry their keys on any server, while a cluster whose keys had no scopes begins to scope them. */
@Simulated
class KeyScopeUpgradeTest {

  private static final long TEN_MINUTES = 600_000;
  private static final List<String> THREE = List.of("1", "2", "3");
  private static final OptionalLong NO_INDEX = OptionalLong.empty();

  private final List<OptionalLong> sinceByKey = new ArrayList<>();
  private final Map<String, Set<Buffer>> results = new HashMap<>();
  private KeyScopeUpgrade upgrade;
  private SimCluster cluster;
  private Random random;

  static LongStream seeds() {
    return Depth.seeds(Depth.seedCount(8, 300)).asLongStream();
  }

  private void start(long seed, long sessionTimeout, List<String> ids) {
    upgrade = new KeyScopeUpgrade(seed, sessionTimeout, ids);
    cluster = upgrade.cluster();
    SplittableRandom seeds = new SplittableRandom(seed).split();
    random = new Random(seeds.nextLong());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noRetryIsAppliedTwice(long seed) {
    // keys expire in every third run, so its callers name an index
    boolean expires = seed % 3 == 0;
    start(seed, expires ? 2_000 : TEN_MINUTES, seed % 4 == 0 ? List.of("1", "2", "3", "4", "w") : THREE);
    List<SimServer> order = new ArrayList<>(cluster.servers());
    Collections.shuffle(order, random);
    retryUnderFaults(120, expires);
    assertFalse(upgrade.announcer().isComplete());
    upgrade.announcer().onSuccess(leader -> cluster.world().after(0, () -> raceWithAnnouncement(leader, expires)));
    for (SimServer server : order) {
      upgrade.upgrade(server);
      retryUnderFaults(30, expires);
    }
    retryUnderFaults(300, expires);
    cluster.heal();
    cluster.run(20_000);

    assertSeparateKeys();
    List<String> journal = cluster.journal("1");
    Set<String> applied = new HashSet<>();
    assertEquals(List.of(), journal.stream().filter(command -> !applied.add(command)).toList(), "applied twice");
    assertTrue(applied.containsAll(results.keySet()), "each acknowledged command is applied");
    assertTrue(results.size() > 50, () -> "only " + results.size() + " commands have succeeded");
    results.forEach((key, all) -> assertEquals(1, all.size(), () -> key + " has the results " + all));
    THREE.forEach(id -> assertEquals(journal, cluster.journal(id)));
  }

  private void retryUnderFaults(int steps, boolean withIndex) {
    for (int step = 0; step < steps; step++) {
      sinceByKey.add(withIndex ? OptionalLong.of(anyServer().state().lastApplied()) : NO_INDEX);
      for (int attempts = 0; attempts < 3; attempts++) {
        int age = random.nextInt(random.nextBoolean() ? 3 : 200);
        attempt(anyServer(), Math.max(0, sinceByKey.size() - 1 - age));
      }
      fault(anyServer());
      cluster.run(random.nextInt(40));
    }
  }

  /** Sends each new key through all servers, while they learn at different times that keys are scoped. */
  private void raceWithAnnouncement(SimServer leader, boolean withIndex) {
    for (SimServer server : cluster.servers()) {
      cluster.network().slow(leader.id(), server.id(), random.nextBoolean() ? 0 : random.nextInt(100_000));
    }
    if (random.nextBoolean()) {
      cluster.world().after(random.nextInt(1_000), () -> leader.node().transferLeadership(anyServer().id()));
    }
    for (int keys = 0; keys < 100; keys++) {
      int number = sinceByKey.size();
      sinceByKey.add(withIndex ? OptionalLong.of(leader.state().lastApplied()) : NO_INDEX);
      int spread = 1 << random.nextInt(10, 18);
      cluster.servers().forEach(server -> cluster.world().after(random.nextInt(spread), () -> attempt(server, number)));
    }
  }

  private void attempt(SimServer server, int number) {
    String key = "key-" + number;
    OptionalLong since = sinceByKey.get(number);
    if (!server.witness() && number % 5 == 0) {
      // the message stays in the network for so long that it may arrive after the announcement
      CommandRequest late = upgrade.forwardedBy(server, "ann", key, since, key);
      cluster.world().after(random.nextInt(8_000_000),
        () -> cluster.leader().ifPresent(leader -> leader.node().endpoint().command(late)));
    } else {
      upgrade.send(server, "ann", key, since, key)
        .onSuccess(result -> results.computeIfAbsent(key, first -> new HashSet<>()).add(result));
    }
  }

  private void fault(SimServer server) {
    switch (random.nextInt(100)) {
      case 0 -> cluster.isolate(server.id());
      case 1 -> cluster.leader().ifPresent(leader -> leader.node().transferLeadership(server.id()));
      case 2 -> {
        server.crash();
        server.start();
      }
      case 3, 4, 5 -> cluster.network().slow(anyServer().id(), server.id(), random.nextInt(200_000));
      case 6, 7, 8, 9 -> cluster.heal();
      default -> { }
    }
  }

  private SimServer anyServer() {
    return List.copyOf(cluster.servers()).get(random.nextInt(cluster.servers().size()));
  }

  /** Two users send the same key and command, through each server. */
  private void assertSeparateKeys() {
    for (String id : THREE) {
      for (String user : List.of("ann", "bob", "ann")) {
        cluster.await(upgrade.send(cluster.server(id), user, "same-" + id, NO_INDEX, user + " through " + id));
      }
    }
    cluster.run(1_000);
  }

  @Test
  void keysAreScopedAlthoughAMemberIsSilent() {
    start(1, TEN_MINUTES, THREE);
    final Buffer first = cluster.await(upgrade.send(cluster.server("3"), "ann", "k", NO_INDEX, "pay"));
    cluster.server("3").kill();
    upgrade.upgrade(cluster.server("1"));
    upgrade.upgrade(cluster.server("2"));
    cluster.run(20_000);
    Buffer ofAnn = cluster.await(upgrade.send(cluster.server("1"), "ann", "new", NO_INDEX, "order"));
    cluster.await(upgrade.send(cluster.server("2"), "bob", "new", NO_INDEX, "order"));

    cluster.server("3").start();
    cluster.run(5_000);

    assertEquals(ofAnn, cluster.await(upgrade.send(cluster.server("3"), "ann", "new", NO_INDEX, "order")));
    assertEquals(first, cluster.await(upgrade.send(cluster.server("3"), "ann", "k", NO_INDEX, "pay")));
    assertEquals(List.of("pay", "order", "order"), cluster.journal("1"));
  }

  @Test
  void theUpgradeDoesNotExpireTheIndexOfACallerWithoutAUser() {
    start(1, TEN_MINUTES, THREE);
    cluster.servers().forEach(upgrade::upgrade);
    cluster.run(10_000);
    assertSeparateKeys();

    THREE.forEach(id -> cluster.await(cluster.server(id).node().request("k" + id, 0, Buffer.buffer("x"))));
  }

  @Test
  void anUpgradedWitnessRejectsTheKeysOfUsers() {
    start(1, TEN_MINUTES, List.of("1", "2", "w"));
    cluster.servers().forEach(upgrade::upgrade);
    cluster.run(10_000);

    Future<Buffer> outcome = upgrade.send(cluster.server("w"), "ann", "k", NO_INDEX, "pay");
    cluster.run(100);

    assertInstanceOf(RejectedException.class, outcome.cause());
  }

  @Test
  void aServerThatHasLostTheAnnouncementLearnsItAgain() {
    start(1, TEN_MINUTES, THREE);
    cluster.servers().forEach(upgrade::upgrade);
    cluster.run(10_000);
    SimServer leader = cluster.leader().orElseThrow();
    SimServer follower = cluster.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    Buffer first = cluster.await(upgrade.send(leader, "ann", "k", NO_INDEX, "pay"));
    cluster.run(1_000);

    upgrade.forgetAnnouncement(follower);

    assertEquals(first, cluster.await(upgrade.send(follower, "ann", "k", NO_INDEX, "pay")));
    assertEquals(List.of("pay"), cluster.journal(leader.id()));
  }

  @Test
  void aNewLeaderAppliesItsLogBeforeItAcceptsAnUnscopedKey() {
    start(1, TEN_MINUTES, THREE);
    SimServer leader = cluster.server("1");
    SimServer successor = cluster.server("2");
    upgrade.upgrade(leader);
    cluster.run(10_000);
    upgrade.hideCommitsFrom(successor);
    cluster.await(leader.node().transferLeadership(leader.id()));
    cluster.run(10_000);
    assertTrue(upgrade.announcer().succeeded());
    Buffer first = cluster.await(upgrade.send(leader, "ann", "k", NO_INDEX, "pay"));

    leader.node().transferLeadership(successor.id());
    cluster.runUntil("the handover", 10_000, () -> successor.state().isLeader());

    assertEquals(first, cluster.await(upgrade.send(successor, "ann", "k", NO_INDEX, "pay")));
    assertEquals(List.of("pay"), cluster.journal(successor.id()));
  }

  @Test
  void aNewClusterScopesKeysAlthoughAMemberIsDown() {
    cluster = SimCluster.of(1).limits(options -> options.setSessionTimeout(TEN_MINUTES)).start("1", "2", "3");
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    cluster.server(leader.id().equals("1") ? "2" : "1").kill();

    cluster.await(leader.node().request("k", Buffer.buffer("pay")));
    for (String user : List.of("ann", "bob", "ann")) {
      cluster.await(leader.node().endpoint().request("", KeyScopeUpgrade.scoped(user, "k", NO_INDEX, "pay")));
    }

    assertEquals(List.of("pay", "pay", "pay"), cluster.journal(leader.id()));
  }
}
