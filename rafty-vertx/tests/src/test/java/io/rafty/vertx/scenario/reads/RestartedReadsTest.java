package io.rafty.vertx.scenario.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.storage.segments.AppliedIndexFile;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.AppliedMark;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a server reads locally after a restart without a majority. */
@Simulated
class RestartedReadsTest {

  private final SimCluster cluster = SimCluster.of(4).machines(KeyValueStateMachine::create);

  private Future<Buffer> put(String id, String value) {
    KvCommand command = KvCommand.put("key", Buffer.buffer(value), KvCommand.ANY);
    return cluster.server(id).node().request(KvCommand.CODEC.encode(command));
  }

  private Future<String> readAfterStart(SimServer server) {
    cluster.await(server.start());
    return server.node().readLocal(KvCommand.CODEC.encode(KvCommand.get("key")))
      .map(result -> KvResult.CODEC.decode(result).value().toString());
  }

  private SimServer follower() {
    return cluster.servers().stream().filter(server -> !server.state().isLeader()).findFirst().orElseThrow();
  }

  @BeforeEach
  void writeOldValue() {
    cluster.start("a", "b", "c").run(3_000);
    cluster.await(put("a", "old"));
    cluster.run(30_000);
  }

  @Test
  void aCleanRestartKeepsTheLastState() {
    cluster.await(put("a", "new"));
    cluster.run(500);
    SimServer server = follower();
    cluster.await(server.stop());
    cluster.servers().forEach(SimServer::kill);
    assertEquals("new", cluster.await(readAfterStart(server)));
  }

  /** The server stops before, during and after the periodic write of its last applied index. */
  @Test
  void aCleanRestartKeepsTheLastStateWheneverTheServerStops() {
    for (int writes = 1; writes <= 8; writes++) {
      cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
      for (int i = 1; i <= writes; i++) {
        cluster.await(put("a", i + " of " + writes));
        cluster.run(500);
      }
      SimServer server = follower();
      cluster.await(server.stop());
      cluster.servers().forEach(SimServer::kill);
      assertEquals(writes + " of " + writes, cluster.await(readAfterStart(server)));
      cluster.servers().stream().filter(other -> other != server).forEach(SimServer::start);
    }
  }

  @Test
  void aKilledServerHasTheStateOfAFewSecondsBefore() {
    SimServer server = follower();
    cluster.servers().forEach(SimServer::kill);
    assertEquals("old", cluster.await(readAfterStart(server)));
  }

  @Test
  void anEntryThatIsDurableButNotCommittedIsNotApplied() {
    SimServer leader = cluster.leader().orElseThrow();
    cluster.isolate(leader.id());
    put(leader.id(), "never");
    cluster.run(200);
    assertTrue(leader.durableIndex() > leader.state().commitIndex());
    cluster.await(leader.stop());
    assertEquals("old", cluster.await(readAfterStart(leader)));
  }

  @Test
  void aMarkForAnotherEntryIsIgnored() throws IOException {
    SimServer server = follower();
    String clusterId = server.state().configuration().clusterId();
    long last = server.durableIndex();
    long term = server.durableTermAt(last);
    cluster.servers().forEach(SimServer::kill);
    for (AppliedMark mark : List.of(new AppliedMark("other", last, term), new AppliedMark(clusterId, last, term + 1),
      new AppliedMark(clusterId, last + 1, term))) {
      AppliedIndexFile.write(server.disk(), mark);
      Future<String> read = readAfterStart(server);
      cluster.run(server.options().getRequestTimeout() + 1_000);
      assertEquals(RejectedException.Reason.NOT_CONFIRMED,
        assertInstanceOf(RejectedException.class, read.cause()).reason());
      assertTrue(read.cause().getMessage().contains("has no state"), read.cause().getMessage());
      assertEquals(0, server.state().lastApplied());
      server.kill();
    }
  }

  @Test
  void aServerWithoutAStateWaitsForTheLeader() {
    SimServer server = follower();
    server.wipe();
    assertEquals("old", cluster.await(readAfterStart(server)));
  }
}
