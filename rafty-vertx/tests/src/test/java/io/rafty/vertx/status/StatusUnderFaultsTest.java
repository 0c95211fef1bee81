package io.rafty.vertx.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What running nodes say about their cluster when the network, disks and state machines fail. Server a leads. */
@Simulated
class StatusUnderFaultsTest {

  private final SimCluster cluster = SimCluster.of(3).machines(() -> (index, command) -> switch (command.toString()) {
    case "hang" -> Promise.<Buffer>promise().future();
    case "fail" -> throw new IllegalStateException("a bug");
    default -> Future.succeededFuture(command);
  });

  @BeforeEach
  void start() {
    cluster.start("a", "b", "c");
    cluster.run(10_000);
    cluster.await(node("a").transferLeadership("a"));
    assertEquals("Works; can lose 1 more", laterAt("b"));
  }

  private RaftNode node(String id) {
    return cluster.server(id).node();
  }

  private String laterAt(String id) {
    cluster.run(6_000);
    return cluster.await(ClusterStatus.of(node(id))).headline();
  }

  @Test
  void aServerThatIsCutOffDoesNotCallAWorkingClusterStopped() {
    cluster.isolate("a");
    assertEquals("Unknown: 1 of 3 voters answers; a may be cut off", laterAt("a"));
    assertEquals("Works; the next loss stops it", laterAt("b"));
  }

  @Test
  void stalledDisksDoNotCount() {
    cluster.server("b").disk().stall(true);
    node("a").request(Buffer.buffer("one"));
    assertEquals("Works; the next loss stops it", laterAt("b"));
    cluster.server("c").disk().stall(true);
    node("a").request(Buffer.buffer("two"));
    assertEquals("Stopped: 1 of 3 voters can store commands; repair b or c", laterAt("a"));
  }

  @Test
  void aServerWhoseFolderIsGoneIsNamedAndDoesNotCountUntilItIsBack() {
    AtomicBoolean gone = new AtomicBoolean(true);
    cluster.server("c").kill();
    cluster.plant(new Plant() {
      @Override
      public Log believed(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<Optional<DiskUsage>> usage() {
            return gone.get() ? Future.failedFuture(new LogUnavailableException("the folder was moved"))
              : log.usage();
          }
        };
      }
    }).server("c").start();
    assertEquals("Works; the next loss stops it", laterAt("b"));
    assertEquals("c has lost its data folder", cluster.await(ClusterStatus.of(node("b"))).servers().get(2).summary());

    gone.set(false);
    assertEquals("Works; can lose 1 more", laterAt("b"));
  }

  @Test
  void aCommandAtWhichAllStateMachinesFailStopsTheCluster() {
    long index = node("a").state().lastIndex() + 1;
    node("a").request(Buffer.buffer("fail"));
    assertEquals("Stopped: the state machine has failed at entry " + index, laterAt("b"));
  }

  @Test
  void aClusterWhoseStateMachinesHangIsNotSaidToWork() {
    node("a").request(Buffer.buffer("hang"));
    assertEquals("Unknown: a leads, but commands are slow or stuck", laterAt("b"));
  }

  @Test
  @Tag("full")
  void allRequestsAreCountedFewAreTimedAndOldOnesLeaveTheCurve() {
    cluster.await(Future.all(Stream.generate(() -> node("a").request(Buffer.buffer("x"))).limit(600).toList()));
    cluster.run(4_000);
    JsonObject traffic = cluster.await(node("b").inspect("a")).getJsonObject("traffic");
    assertEquals(600, traffic.getLong("requests"));
    assertEquals(3, traffic.getLong("timed"));
    assertTrue(traffic.getJsonArray("perSecond").contains(300.0), traffic::encode);
    cluster.run(180_000);
    assertEquals(Collections.nCopies(90, 0.0),
      cluster.await(node("b").inspect("a")).getJsonObject("traffic").getJsonArray("perSecond").getList());
  }
}
