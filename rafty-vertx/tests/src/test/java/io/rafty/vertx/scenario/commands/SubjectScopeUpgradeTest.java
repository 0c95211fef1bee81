package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.transport.exchange.CallerKey;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The format switch changes the scope of a key from the user's subject to the token's {@code sub}. */
@Simulated
class SubjectScopeUpgradeTest {

  private static final int STEPS = 200;

  private final Map<String, Set<Buffer>> results = new HashMap<>();
  private SimCluster cluster;
  private RandomGenerator random;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(4, 20, 300));
  }

  private void start(long seed, boolean isUpgraded, String... ids) {
    cluster = SimCluster.of(seed).limits(options -> options.setSessionTimeout(600_000)
      .setWitness(options.getNodeId().equals("w")).setSnapshots(new SnapshotOptions().setLogBytes(8_000)));
    random = cluster.world().split("keys");
    if (isUpgraded) {
      cluster.previousRelease().add(ids);
    }
    cluster.start(ids).run(5_000);
  }

  private Future<Buffer> send(SimServer server, String sub, String subject, String key, String command) {
    return CallerKey.ofUser(sub, subject, key, OptionalLong.empty())
      .send(server.node().endpoint(), "", true, Buffer.buffer(command));
  }

  private Future<Buffer> finished(String server, String sub, String subject, String key) {
    Future<Buffer> outcome = send(cluster.server(server), sub, subject, key, "pay");
    cluster.runUntil("a response", 30_000, outcome::isComplete);
    return outcome;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noRetryIsAppliedTwiceWheneverTheSwitchComes(int seed) {
    start(seed, true, seed % 3 == 0 ? new String[] {"1", "2", "3", "4", "w"} : new String[] {"1", "2", "3"});
    int upgradeAt = random.nextInt(STEPS / 2);
    for (int step = 0; step < STEPS; step++) {
      if (step == upgradeAt) {
        cluster.previousRelease().upgradeAll();
      }
      // each key goes through all servers at about the same time, and again later
      for (SimServer server : cluster.servers()) {
        attemptSoon(server, step);
      }
      attemptSoon(anyServer(), random.nextInt(step + 1));
      fault(anyServer());
      cluster.run(random.nextInt(40));
    }
    cluster.heal();
    cluster.run(20_000);
    IntStream.range(0, STEPS).forEach(key -> attemptSoon(cluster.server("2"), key));
    cluster.run(10_000);

    assertTrue(cluster.servers().stream().allMatch(SimServer::hasFormatSwitch));
    assertEquals(results.keySet().stream().sorted().toList(), cluster.journal("1").stream().sorted().toList());
    assertEquals(STEPS, results.size());
    results.forEach((key, all) -> assertEquals(1, all.size(), () -> key + " has the results " + all));
  }

  private void attemptSoon(SimServer server, int number) {
    String key = "key-" + number;
    cluster.world().after(random.nextInt(1 << random.nextInt(10, 18)), () ->
      send(server, "u-17", "ann", key, key)
        .onSuccess(result -> results.computeIfAbsent(key, _ -> new HashSet<>()).add(result)));
  }

  private void fault(SimServer server) {
    switch (random.nextInt(60)) {
      case 0 -> cluster.leader().ifPresent(leader -> leader.node().transferLeadership(server.id()));
      case 1 -> {
        server.crash();
        server.start();
      }
      case 2, 3, 4, 5, 6, 7 -> cluster.leader().ifPresent(leader ->
        cluster.network().slow(leader.id(), server.id(), random.nextInt(200_000)));
      case 8 -> cluster.heal();
      default -> { }
    }
  }

  private SimServer anyServer() {
    return List.copyOf(cluster.servers()).get(random.nextInt(cluster.servers().size()));
  }

  @Test
  void usersWithTheSameSubjectShareTheirKeysOnlyUntilTheSwitch() {
    start(1, true, "1", "2", "3");
    final Buffer before = finished("1", "u-17", "admin", "before").result();
    finished("2", "u-42", "admin", "before");
    assertEquals(1, cluster.journal("2").size(), "as in release 21e07575");

    cluster.previousRelease().upgradeAll();
    cluster.run(5_000);
    finished("1", "u-17", "admin", "after");
    finished("2", "u-42", "admin", "after");

    assertEquals(before, finished("3", "u-17", "admin", "before").result());
    assertEquals(3, cluster.journal("3").size());
  }

  @Test
  void aNewClusterNeverUsesTheSubjectAsAScope() {
    start(1, false, "1", "2", "w");
    finished("1", "admin", "admin", "k");
    finished("w", "u-42", "admin", "k");
    finished("2", "u-42", "renamed", "k");
    cluster.run(1_000);
    assertEquals(2, cluster.journal("1").size());
  }

  @Test
  void anUpgradedWitnessRejectsOnlyTheKeysWhoseScopeHasChanged() {
    start(1, true, "1", "2", "w");
    assertTrue(finished("w", "u-17", "ann", "before").succeeded());
    cluster.previousRelease().upgradeAll();
    cluster.run(5_000);

    assertInstanceOf(RejectedException.class, finished("w", "u-17", "ann", "before").cause());
    assertTrue(finished("w", "bob", "bob", "after").succeeded());
  }
}
