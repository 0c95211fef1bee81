package io.rafty.vertx.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests clusters that use an application's own log, snapshot store and transport. */
@Simulated
@Tag("full")
class CustomPartsTest {

  private SimCluster cluster;

  static LongStream seeds() {
    int count = Depth.seedCount(1, 5, 100);
    return Depth.seeds(count).mapToLong(number -> number % 5 == 4 ? SimRun.withJournal(number) : number);
  }

  /** Correct parts must trigger none of the node's checks. The run fails if a node stops itself without a reason. */
  @ParameterizedTest
  @MethodSource("seeds")
  void correctPartsPassAllChecksUnderFaults(long seed) {
    SimCluster run = new SimRun(seed, new CustomParts()).run().cluster();
    assertEquals(Optional.empty(), run.violation());
  }

  private void start(Plant plant) {
    cluster = SimCluster.of(1).plant(plant)
      .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(500))).start("1", "2", "3");
    cluster.run(2_000);
    cluster.await(cluster.server("1").node().transferLeadership("1"));
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      cluster.await(cluster.request("1", "c" + cluster.world().millis() + "-" + i));
      cluster.run(10);
    }
  }

  private String condition(String id, String kind) {
    return cluster.server(id).node().conditions().stream().filter(each -> each.kind().equals(kind))
      .map(NodeCondition::detail).findFirst().orElse("");
  }

  private ClusterStatus status() {
    return cluster.await(ClusterStatus.of(cluster.server("1").node()));
  }

  private static Plant withStore(Function<String, Optional<SnapshotStore>> store) {
    return new CustomParts() {
      @Override
      public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                           PeersProvider peers) {
        return super.node(env, options, log, store.apply(options.getNodeId()).orElse(snapshots), machine, peers);
      }
    };
  }

  private static Plant changingRequests(UnaryOperator<Object> change) {
    return new CustomParts() {
      @Override
      @SuppressWarnings("unchecked") // a request keeps its type
      public <T> T request(String from, String to, T message) {
        return (T) change.apply(message);
      }
    };
  }

  private static List<LogEntry> asText(List<LogEntry> entries) {
    return entries.stream().map(entry ->
      new LogEntry(entry.index(), entry.term(), entry.type(), Buffer.buffer(entry.data().toString()))).toList();
  }

  @Test
  void aLogThatReturnsTextAcknowledgesNoCommand() {
    start(new CustomParts() {
      @Override
      public Log believed(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
            return super.read(fromIndex, maxEntries, maxBytes).map(CustomPartsTest::asText);
          }
        };
      }

      @Override
      public boolean excuses(SimServer server) {
        return true;
      }
    });
    Future<Buffer> command = cluster.request("1", "text");
    cluster.run(2_000);
    assertFalse(command.succeeded());
    for (SimServer server : cluster.servers()) {
      assertTrue(!server.running() && server.state().note().contains("LogConformance"), server.state()::note);
    }
  }

  @Test
  void aDurableLogBesideSnapshotsInMemoryKeepsItsEntriesAndNeedsAttention() {
    start(withStore(id -> Optional.of(InMemorySnapshots.create())));
    assertTrue(condition("2", "snapshots-not-durable").contains("FileSnapshots"));
    assertEquals(ClusterStatus.Health.AT_RISK, status().health());
    write(100);
    cluster.servers().forEach(SimServer::crash);
    cluster.servers().forEach(SimServer::start);
    cluster.runUntil("all commands are back", 10_000, () -> cluster.journal("2").size() == 100);
  }

  @Test
  void aFollowerWithoutASnapshotStoreSaysWhyItCannotCatchUp() {
    start(withStore(id -> Optional.of(SnapshotStore.none()).filter(none -> id.equals("3"))));
    cluster.server("3").kill();
    cluster.run(2_000);
    write(100);
    cluster.server("3").start();
    cluster.run(30_000);
    assertTrue(condition("3", "snapshots-failing").contains("has no snapshot store"));
    assertTrue(status().servers().get(2).detail().contains("has no snapshot store"));
  }

  @Test
  void theStatusOfALeaderShowsWhyItsSnapshotsDoNotArrive() {
    FaultyApplication application = new FaultyApplication(Peer.class, "installSnapshot",
      Misbehaviour.FAILS);
    start(application);
    application.arm(true);
    cluster.server("3").kill();
    cluster.run(2_000);
    write(100);
    cluster.server("3").start();
    cluster.run(30_000);
    assertTrue(status().servers().get(0).detail().matches(".*Peer.installSnapshot\\(\\) fails for 3.*planted.*"));
    assertEquals(1, application.reports().stream().filter(line -> line.matches("node=.*planted.*")).count());
    application.arm(false);
    cluster.run(30_000);
    assertEquals("", condition("1", "peer-failing"));
    assertEquals(cluster.journal("1"), cluster.journal("3"));
  }

  @Test
  void aServerWhoseTransportDropsTheProcessNumberDoesNotTakeItselfForACopy() {
    start(changingRequests(request -> request instanceof JoinRequest join
      ? new JoinRequest(join.clusterId(), join.server(), join.address(), join.peers()) : request));
    cluster.server("3").kill();
    write(5);
    cluster.server("3").start();
    cluster.runUntil("it has caught up", 10_000, () -> cluster.journal("3").size() == 5);
    cluster.run(2_000);
    assertEquals("", condition("3", "copy-of-another-server"));
    assertTrue(condition("3", "transport-faulty").contains("JoinRequest.process"));
  }

  @Test
  void aFollowerRejectsCommandsThatItsTransportHasConvertedToText() {
    start(changingRequests(request -> request instanceof AppendEntries sent ? new AppendEntries(sent.clusterId(),
      sent.to(), sent.term(), sent.leaderId(), sent.prevLogIndex(), sent.prevLogTerm(), asText(sent.entries()),
      sent.leaderCommit(), sent.timeoutNow(), sent.timeoutFactor()) : request));
    Future<Buffer> command = cluster.request("1", "text");
    cluster.run(3_000);
    assertFalse(command.succeeded());
    assertTrue(condition("2", "transport-faulty").contains("LogEntry.data"));
    assertTrue(condition("1", "peer-failing").contains("LogEntry.data"));
  }
}
