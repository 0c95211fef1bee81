package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data expires late, but never early: between any two commands, cluster time must not advance faster than real time.
 * Each server counts the time since the last command for itself, so restarts in idle periods make the counts differ.
 * Leaders then change while their last command is committed, only stored, or not sent at all.
 */
@Simulated
class ClusterTimeRateTest {

  private static final int ROUNDS = 6;

  /** Each clock rounds down to milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  /** A command, with the real times at which it was sent and first applied. */
  private record Applied(long sentMillis, long appliedMillis, long clusterMillis) {
  }

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 20, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clusterTimeNeverRunsFasterThanRealTime(int seed) {
    Run run = new Run(seed);
    for (int round = 0; round < ROUNDS; round++) {
      run.idle();
      run.loseLeader();
    }

    List<Applied> commands = List.copyOf(run.commands.values());
    assertTrue(commands.size() >= ROUNDS, "too few commands were applied");
    for (int i = 0; i < commands.size(); i++) {
      Applied later = commands.get(i);
      for (Applied earlier : commands.subList(0, i)) {
        long counted = later.clusterMillis() - earlier.clusterMillis();
        long passed = later.appliedMillis() - earlier.sentMillis();
        assertTrue(counted >= 0 && counted <= passed + ROUNDING_MILLIS,
          () -> "seed " + seed + ": " + counted + " ms were counted in " + passed + " ms: " + earlier + ", " + later);
      }
    }
  }

  private static final class Run {

    private final NavigableMap<Long, Applied> commands = new TreeMap<>();
    private final SimCluster cluster;
    private final RandomGenerator random;
    private final long delayMicros;

    Run(long seed) {
      cluster = SimCluster.of(seed).withUnrelatedClocks().machines(Clock::new)
        .limits(options -> options.setSessionTimeout(RaftOptions.DEFAULT_SESSION_TIMEOUT));
      random = cluster.world().split();
      // over slow links, a new leader gets commands before it has committed the entries that it has inherited
      delayMicros = random.nextLong(1_000, 20_000);
      cluster.network().weather(new Network.Weather(0, 0, delayMicros / 2, delayMicros, 0));
      cluster.start("1", "2", "3");
    }

    /** Sends nothing for a while. Then a follower may restart, and may become the leader. */
    void idle() {
      cluster.run(random.nextLong(500, 4_000));
      SimServer follower = Story.followers(cluster).get(random.nextInt(2));
      if (random.nextInt(4) != 0) {
        follower.kill();
        follower.start();
        cluster.run(300);
      }
      if (random.nextInt(4) != 0) {
        Story.leader(cluster).node().transferLeadership(follower.id());
        cluster.run(300);
      }
    }

    /** Sends the leader a last command, and then makes the leader fail. Further commands wait for its successor. */
    void loseLeader() {
      SimServer leader = Story.leader(cluster);
      List<SimServer> followers = Story.followers(cluster);
      if (random.nextBoolean()) {
        followers.forEach(follower -> cluster.network().cut(follower.id(), leader.id()));
      }
      send(leader);
      cluster.runMicros(random.nextLong(4 * delayMicros));
      cluster.isolate(leader.id());
      if (random.nextInt(4) != 0) {
        followers.forEach(this::send);
      }
      cluster.runUntil("another leader", 20_000, () -> cluster.leader().filter(next -> next != leader).isPresent());
      cluster.heal();
      cluster.run(300);
      cluster.await(send(Story.leader(cluster)));
    }

    private Future<Buffer> send(SimServer server) {
      return cluster.request(server.id(), Long.toString(cluster.world().millis()));
    }

    private final class Clock implements StateMachine {

      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.failedFuture("the node passes the time");
      }

      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        commands.putIfAbsent(index,
          new Applied(Long.parseLong(command.toString()), cluster.world().millis(), clusterMillis));
        assertEquals(commands.get(index).clusterMillis(), clusterMillis, "replicas differ in the time of a command");
        return Future.succeededFuture(command);
      }
    }
  }
}
