package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower computes the large results of the commands that it has forwarded. */
@Simulated
class LocalResultsTest {

  private static final int RESULT_BYTES = 500_000;

  private final Set<StateMachine> failing = new HashSet<>();
  private final Set<StateMachine> applying = new HashSet<>();
  private final SimCluster cluster = SimCluster.of(2).machines(Large::new)
    .limits(options -> options.setSessionTimeout(600_000));

  private final class Large implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      applying.add(this);
      return failing.contains(this) ? Future.failedFuture(new IllegalStateException("a bug"))
        : Future.succeededFuture(Buffer.buffer(new byte[RESULT_BYTES]).appendBuffer(command));
    }
  }

  private SimServer startFollower() {
    cluster.start("a", "b", "c").run(3_000);
    return cluster.servers().stream().filter(server -> !server.state().isLeader()).findFirst().orElseThrow();
  }

  private List<Future<Buffer>> burst(SimServer server) {
    return IntStream.range(0, 40).mapToObj(number -> cluster.request(server.id(), "c" + number)).toList();
  }

  @Test
  @Tag("full")
  void eachCallerOfABurstGetsItsOwnResult() {
    List<Future<Buffer>> burst = burst(startFollower());
    for (int number = 0; number < burst.size(); number++) {
      Buffer result = cluster.await(burst.get(number));
      assertEquals("c" + number, result.getString(RESULT_BYTES, result.length()));
    }
  }

  @Test
  @Tag("full")
  void aFollowerDeliversItsOwnResultsIfTheResponsesOfTheLeaderAreLost() {
    SimServer follower = startFollower();
    cluster.delayResponses(request ->
      request instanceof CommandRequest sent && sent.kind() == CommandRequest.Kind.COMMAND ? 60_000_000 : 0);

    List<Future<Buffer>> burst = burst(follower);

    // the last results are so few that the follower holds them without asking the leader
    for (int number = 0; number < burst.size() - 5; number++) {
      Buffer result = cluster.await(burst.get(number));
      assertEquals("c" + number, result.getString(RESULT_BYTES, result.length()));
    }
  }

  @Test
  void aFollowerDoesNotWaitForeverForTheLeaderToConfirmItsResults() {
    SimServer follower = startFollower();
    cluster.servers().stream().filter(server -> server != follower).forEach(server -> failing.add(server.machine()));
    long before = follower.state().lastIndex();
    int commands = burst(follower).size();
    cluster.runUntil("it has applied them", 30_000, () -> follower.state().lastApplied() >= before + commands);
  }

  /** The command must not be acknowledged, because an operator could still skip it. */
  @Test
  void aCommandAtWhichTheLeaderFailsIsNotAcknowledgedByAFollower() {
    SimServer follower = startFollower();
    cluster.servers().stream().filter(server -> server != follower).forEach(server -> failing.add(server.machine()));
    List<Future<Buffer>> burst = burst(follower);
    cluster.runUntil("the follower leads", 30_000, () -> {
      assertTrue(follower.state().isLeader() || burst.stream().noneMatch(Future::succeeded));
      return follower.state().isLeader();
    });
    assertTrue(applying.contains(follower.machine()));
  }
}
