package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A majority is down for a moment: callers wait instead of repeating their requests. */
@Simulated
class NoLeaderTest {

  private static final Buffer QUERY = KvCommand.CODEC.encode(KvCommand.get("k"));
  private static final Buffer COMMAND = KvCommand.CODEC.encode(KvCommand.put("k", Buffer.buffer("v"), KvCommand.ANY));

  private final SimCluster cluster = SimCluster.of(3).machines(KeyValueStateMachine::create)
    .limits(options -> options.setSessionTimeout(60_000));

  /** The only server that runs. It knows that there is no leader. */
  private SimServer survivor() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.await(cluster.leader().orElseThrow().node().request(COMMAND));
    SimServer survivor = cluster.servers().stream()
      .filter(server -> server != cluster.leader().orElseThrow()).findFirst().orElseThrow();
    cluster.servers().stream().filter(server -> server != survivor).forEach(SimServer::crash);
    cluster.runUntil("it has no leader", 20_000, () -> survivor.state().leaderId().isEmpty());
    return survivor;
  }

  private static Map<String, Future<?>> requestsOfAllKinds(RaftNode node) {
    Map<String, Future<?>> asked = new TreeMap<>();
    asked.put("a command", node.request(COMMAND));
    asked.put("a command under a key", node.request("key", COMMAND));
    asked.put("a command that may have been made before", node.request("other", 0, COMMAND));
    asked.put("a read", node.read(QUERY));
    asked.put("a read that may be old", node.readStale(QUERY, 1));
    asked.put("a snapshot", node.snapshot());
    return asked;
  }

  private static Reason reason(Future<?> failed) {
    return assertInstanceOf(RejectedException.class, failed.cause()).reason();
  }

  @Test
  void openRequestsSucceedOnceThereIsALeader() {
    SimServer survivor = survivor();
    Map<String, Future<?>> asked = requestsOfAllKinds(survivor.node());
    cluster.run(1_000);
    asked.forEach((what, answer) -> assertFalse(answer.isComplete(), what));
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    asked.forEach((what, answer) -> cluster.runUntil(what, 3_000, answer::isComplete));
    asked.forEach((what, answer) -> assertTrue(answer.succeeded(), () -> what + ": " + answer.cause()));
  }

  @Test
  void theRequestsOfAnOperatorWaitToo() {
    SimServer survivor = survivor();
    Future<?> removal = survivor.node().remove("nobody");
    cluster.run(1_000);
    assertFalse(removal.isComplete());
    cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
    cluster.runUntil("the answer", 3_000, removal::isComplete);
    assertEquals(Reason.INVALID_CHANGE, reason(removal));
  }

  @Test
  void noRequestWaitsForever() {
    SimServer survivor = survivor();
    Map<String, Future<?>> asked = requestsOfAllKinds(survivor.node());
    asked.put("a removal", survivor.node().remove("2"));
    cluster.run(survivor.options().getRequestTimeout() + 2 * survivor.options().getHeartbeatInterval());
    asked.forEach((what, answer) -> {
      assertTrue(answer.isComplete(), what);
      assertEquals(Reason.NO_LEADER, reason(answer), what);
    });
  }

  /** These clients know other servers, and one of those may know a leader. */
  @Test
  void clientsThatLookForTheLeaderThemselvesAreRejectedAtOnce() {
    SimServer survivor = survivor();
    Future<Buffer> command = survivor.node().endpoint().request("", new ClientCommand("client", 1, 1, 0, COMMAND));
    Future<Buffer> keyed = survivor.node().endpoint().request("", new ClientCommand("order-17", 0, 0, 0, COMMAND));
    Future<Buffer> read = survivor.node().endpoint().read("", QUERY, 0);
    cluster.run(10);
    assertEquals(Reason.NO_LEADER, reason(command));
    assertEquals(Reason.NO_LEADER, reason(keyed));
    assertEquals(Reason.NO_LEADER, reason(read));
  }

  private SimServer started() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.await(cluster.leader().orElseThrow().node().request(COMMAND));
    cluster.run(500);
    return cluster.leader().orElseThrow();
  }

  /** The old leader was asked, but is cut off: a read need not wait for its answer. */
  @Test
  void commandsAndReadsContinueWithTheNextLeader() {
    SimServer old = started();
    SimServer follower = cluster.servers().stream().filter(server -> server != old).findFirst().orElseThrow();
    cluster.isolate(old.id());
    Future<Buffer> command = follower.node().request(COMMAND);
    Future<Buffer> read = follower.node().read(QUERY);
    cluster.runUntil("the command", 3_000, command::isComplete);
    cluster.run(100);
    assertTrue(command.succeeded() && read.succeeded(), () -> command + " " + read);
  }

  @Test
  void waitingRequestsDoNotOverloadTheNextLeader() {
    cluster.limits(options -> options.setSessionTimeout(60_000).setMaxPendingRequests(100));
    started().crash();
    List<SimServer> running = cluster.servers().stream().filter(SimServer::running).toList();
    cluster.runUntil("they have no leader", 20_000, () -> running.stream()
      .allMatch(server -> server.state().leaderId().isEmpty()));
    List<Future<Buffer>> all = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      running.forEach(server -> all.add(server.node().request(COMMAND)));
    }
    all.forEach(cluster::await);
  }

  /** It waits for a leader first, and must not be repeated after it was sent. */
  @Test
  void aRequestWithoutASessionEndsInTimeToo() {
    cluster.limits(options -> options.setSessionTimeout(0));
    SimServer survivor = survivor();
    List<SimServer> others = cluster.servers().stream().filter(server -> server != survivor).toList();
    others.forEach(other -> cluster.network().cut(survivor.id(), other.id()));
    Future<Buffer> request = survivor.node().request(COMMAND);
    cluster.run(3_000);
    others.forEach(SimServer::start);
    cluster.run(survivor.options().getRequestTimeout() - 3_000 + 3 * survivor.options().getHeartbeatInterval());
    assertTrue(request.isComplete());
  }
}
