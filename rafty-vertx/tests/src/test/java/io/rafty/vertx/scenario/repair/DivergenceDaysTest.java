package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.testkit.internal.Network;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A minority of the voters and any read replicas get wrong states, among crashes, partitions, snapshots, handovers and
 * repairs. No correct server may stop, no stopped server may serve, and in the end each wrong server must stop.
 */
@Simulated
class DivergenceDaysTest {

  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final long DAYS = Depth.seedCount(6, 24);
  private static final List<String> CLUSTERS =
    List.of("a b c", "a b c r", "a b c d", "a b c d e", "a b c w1 w2", "a b c d w r");
  /** Far more than all commands of a day add. */
  private static final long ERROR = 1_000_000;
  /** The time in which the mark of a stop is stored, and the last chunks of a snapshot arrive. */
  private static final long SETTLING_MILLIS = 1_000;

  private static final class Day implements Observer {

    private final long seed;
    private final SplittableRandom dice;
    private final Tallies tallies;
    private final SimCluster cluster;
    private final List<String> replicas;
    private final List<String> voters;
    /** The incarnations that have had a wrong state. A leader can pass it on before anybody notices. */
    private final Set<ServerId> wrong = new HashSet<>();
    private final Map<ServerId, Long> stoppedAt = new HashMap<>();
    private boolean hadWrongMajority;

    Day(long seed) {
      this.seed = seed;
      dice = new SplittableRandom(seed);
      tallies = new Tallies(seed);
      cluster = tallies.cluster.repairing().watch(this);
      if (dice.nextBoolean()) {
        cluster.onDatabases();
      }
      if (dice.nextInt(3) == 0) {
        cluster.machines(() -> new Tally(2).withDigestOnly());
      }
      String[] ids = CLUSTERS.get(Math.floorMod(seed, CLUSTERS.size())).split(" ");
      replicas = List.of(ids).stream().filter(id -> !id.startsWith("w")).toList();
      voters = replicas.stream().filter(id -> !id.startsWith("r")).toList();
      tallies.start(ids);
      cluster.network().weather(new Network.Weather(dice.nextDouble(0.05), 0.02, 200, 20_000, 0));
    }

    private boolean isStopped(SimServer server) {
      return cluster.world().millis() - stoppedAt.getOrDefault(server.serverId(), Long.MAX_VALUE) > SETTLING_MILLIS;
    }

    @Override
    public void request(SimServer from, SimServer to, Object message) {
      assertFalse(message instanceof InstallSnapshot && isStopped(from), () -> "seed " + seed + ": " + from.id());
    }

    private long wrongVoters() {
      return voters.stream().filter(id -> wrong.contains(cluster.server(id).serverId())).count();
    }

    private void run(int millis) {
      for (int passed = 0; passed < millis; passed += 100) {
        cluster.leader().ifPresent(leader -> cluster.request(leader.id(), "1"));
        cluster.run(100);
        replicas.stream().map(cluster::server).filter(server -> server.running() && server.state().running())
          .forEach(this::check);
      }
    }

    private void check(SimServer server) {
      String where = "seed " + seed + ": " + server.id();
      boolean isRejoining = server.state().lastApplied() == 0;
      if (tallies.tally(server.id()).sum() >= ERROR && !isRejoining) {
        wrong.add(server.serverId());
        hadWrongMajority |= 2 * wrongVoters() > voters.size();
      }
      if (tallies.outvoted().contains(server.id())) {
        assertTrue(wrong.contains(server.serverId()) || hadWrongMajority, where + " was never wrong");
        stoppedAt.putIfAbsent(server.serverId(), cluster.world().millis());
      } else if (!isStopped(server)) {
        stoppedAt.remove(server.serverId());
      }
      if (isStopped(server) && !isRejoining) {
        assertEquals(List.of(), tallies.served(server.id()), where);
      }
    }

    private void hour() {
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
      run(dice.nextInt(4_000));
      SimServer server = cluster.server(replicas.get(dice.nextInt(replicas.size())));
      switch (dice.nextInt(10)) {
        case 0, 1 -> err(server);
        case 2 -> end(server, SimServer::kill);
        case 3 -> end(server, SimServer::crash);
        case 4 -> cluster.isolate(server.id());
        case 5 -> server.node().snapshot().onSuccess(reader -> reader.close());
        case 6 -> server.node().transferLeadership(server.id());
        case 7 -> cluster.leader().ifPresent(leader -> leader.node().repair(server.id()));
        default -> cluster.heal();
      }
      run(dice.nextInt(2_000));
    }

    private void end(SimServer server, Consumer<SimServer> how) {
      if (!isStopped(server)) {
        stoppedAt.remove(server.serverId());
      }
      how.accept(server);
    }

    private void err(SimServer server) {
      if (!voters.contains(server.id()) || 2 * (wrongVoters() + 1) < voters.size()) {
        tallies.tally(server.id()).err(ERROR * dice.nextInt(1, 3));
        wrong.add(server.serverId());
      }
    }

    /** Returns the number of stops. */
    private int play() {
      for (int hour = 0; hour < 30; hour++) {
        hour();
      }
      cluster.heal();
      cluster.network().weather(Network.Weather.CALM);
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
      run(25_000);
      if (2 * wrongVoters() < voters.size() && !hadWrongMajority) {
        replicas.stream().filter(id -> tallies.tally(id).sum() >= ERROR)
          .forEach(id -> assertEquals(List.of(), tallies.served(id), "seed " + seed + ": " + id + " is wrong"));
        tallies.outvoted().forEach(tallies::repair);
        assertEquals(1, replicas.stream().map(tallies::read).distinct().count(), "seed " + seed);
      }
      return stoppedAt.size();
    }
  }

  @Test
  void wrongServersStopAndCorrectOnesNeverDo() {
    assertTrue(LongStream.range(FROM, FROM + DAYS).map(seed -> new Day(seed).play()).sum() > 0, "no server stopped");
  }
}
