package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Role;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a node stops, all its open requests end. */
@Simulated
class StopTest {

  private static final Buffer QUERY = KvCommand.CODEC.encode(KvCommand.get("k"));
  private static final Buffer COMMAND = KvCommand.CODEC.encode(KvCommand.put("k", Buffer.buffer("v"), KvCommand.ANY));

  private final SimCluster cluster = SimCluster.of(3).machines(KeyValueStateMachine::create)
    .limits(options -> options.setSessionTimeout(60_000));

  private static Map<String, Future<?>> requestsOfAllKinds(RaftNode node) {
    Map<String, Future<?>> asked = new TreeMap<>();
    asked.put("a command", node.request(COMMAND));
    asked.put("a command beside the first", node.request(COMMAND));
    asked.put("a command under a key", node.request("key", COMMAND));
    asked.put("a read", node.read(QUERY));
    asked.put("a read that may be old", node.readStale(QUERY, 0));
    asked.put("a snapshot that is not begun", node.snapshot());
    asked.put("a removal", node.remove("3"));
    asked.put("a change of members", node.changeMembers(MembershipChange.NONE.removing("2")));
    asked.put("a transfer", node.transferLeadership());
    return asked;
  }

  private void assertStopEndsRequests(SimServer server) {
    server.snapshotDisk().stall(true);
    Future<?> begun = server.node().snapshot();
    cluster.run(100);
    cluster.isolate(server.id());
    Map<String, Future<?>> asked = requestsOfAllKinds(server.node());
    asked.put("a snapshot that is being written", begun);
    cluster.run(10);
    server.node().stop();
    cluster.run(server.options().getMaxElectionTimeout() + 100);
    List<String> waiting = new ArrayList<>();
    asked.forEach((what, answer) -> {
      if (!answer.isComplete()) {
        waiting.add(what);
      }
    });
    assertEquals(List.of(), waiting, () -> "the requests that server " + server.id() + " never answers");
  }

  @Test
  void aNodeReportsItsEndAndWhetherItFailed() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer one = cluster.server("1");
    SimServer two = cluster.server("2");
    Future<Void> endOfOne = one.node().ended();
    Future<Void> endOfTwo = two.node().ended();
    cluster.run(1_000);
    assertFalse(endOfOne.isComplete() || endOfTwo.isComplete(), "both run");
    one.node().stop();
    two.disk().failWrites(true);
    cluster.server("3").node().request(COMMAND);
    cluster.runUntil("both have ended", 20_000, () -> endOfOne.isComplete() && endOfTwo.isComplete());
    assertTrue(endOfOne.succeeded(), "it was told to stop");
    assertTrue(endOfTwo.failed() && endOfTwo.cause().getMessage().startsWith("the log failed"),
      () -> "its disk has failed, and it says: " + endOfTwo);
    assertEquals(List.of(Role.STOPPED, Role.STOPPED), List.of(one.node().state().role(), two.node().state().role()));
  }

  @Test
  void noRequestWaitsForAStoppedNode() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(300);
    SimServer leader = cluster.leader().orElseThrow();
    assertStopEndsRequests(leader);
    cluster.heal();
    cluster.runUntil("another leader", 20_000, () -> cluster.leader().filter(next -> next != leader).isPresent());
    cluster.run(300);
    assertStopEndsRequests(cluster.servers().stream().filter(server -> server != leader && !server.state().isLeader())
      .findFirst().orElseThrow());
  }

  @Test
  void theLeaderOfAClusterThatHasEndedWaitsForNoSuccessor() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(300);
    SimServer leader = cluster.leader().orElseThrow();
    cluster.isolate(leader.id());

    Future<Void> stopped = ((LocalNode) leader.node()).abandon();
    cluster.run(leader.options().getMinElectionTimeout() / 2);

    assertTrue(stopped.succeeded(), "a handover would have waited for an election timeout");
  }

  /** A caller may get its answer between two commands of a batch, and stop the node at once. */
  @Test
  void aNodeStoppedByItsCallerAppliesNoMoreCommands() {
    List<String> late = new ArrayList<>();
    SimCluster asked = SimCluster.of(5).machines(KeyValueStateMachine::create);
    asked.plant(new Plant() {
      @Override
      public StateMachine machine(String server, StateMachine machine) {
        return new Counted(machine, () -> {
          if (!asked.server(server).node().state().running()) {
            late.add(server);
          }
        });
      }
    });
    asked.start("1", "2", "3");
    asked.runUntil("a leader", 20_000, () -> asked.leader().isPresent());
    SimServer leader = asked.leader().orElseThrow();
    SimServer follower = asked.servers().stream().filter(server -> server != leader).findFirst().orElseThrow();
    follower.disk().stall(true);
    leader.node().request(COMMAND);
    asked.run(20);
    requests(leader);
    asked.run(20);
    follower.surroundings().execute(() ->
      follower.node().read(QUERY).onSuccess(answer -> follower.node().stop()));
    asked.run(20);
    requests(leader);
    asked.run(500);
    follower.disk().stall(false);
    asked.run(1_000);
    assertFalse(follower.node().state().running());
    assertEquals(List.of(), late);
  }

  private static void requests(SimServer leader) {
    for (int i = 0; i < 10; i++) {
      leader.node().request(COMMAND);
    }
  }

  private record Counted(StateMachine machine, Runnable applied) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      applied.run();
      return machine.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return machine.query(query);
    }
  }
}
