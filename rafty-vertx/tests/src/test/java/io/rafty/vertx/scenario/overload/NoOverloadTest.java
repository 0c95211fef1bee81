package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that has enough capacity for its requests must not reject them as overloaded. */
@Simulated
@Tag("full")
class NoOverloadTest extends Story {

  /** Each message takes 150 ms, so a command through a follower takes 600 ms. */
  private static final Network.Weather SLOW_LINKS = new Network.Weather(0, 0, 150_000, 150_000, 0);

  /**
   * Starts a cluster in which each command and each query specifies how many milliseconds it takes. Queries run in
   * parallel.
   */
  private SimCluster started() {
    SimCluster cluster = newCluster();
    ToLongFunction<Buffer> millis = body -> body.toString().equals("urgent") ? 0 : Long.parseLong(body.toString());
    cluster.limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress()))
      .machines(() -> new StateMachine() {
        @Override
        public Future<Buffer> apply(long index, Buffer command) {
          return query(command);
        }

        @Override
        public Future<Buffer> query(Buffer query) {
          return millis.applyAsLong(query) == 0 ? Future.succeededFuture(Buffer.buffer()) : Future.future(done ->
            cluster.world().after(1000 * millis.applyAsLong(query), () -> done.complete(Buffer.buffer())));
        }

        @Override
        public boolean isUrgent(Buffer command) {
          return command.toString().equals("urgent");
        }
      }).start("1", "2", "3");
    write(cluster, "0");
    cluster.run(1000);
    return cluster;
  }

  private static long overloaded(List<Future<Buffer>> sent) {
    return sent.stream().filter(each -> each.cause() instanceof RejectedException rejected
      && rejected.reason() == RejectedException.Reason.OVERLOADED).count();
  }

  @Test
  void aServerWithoutAQuorumServesLocalReadsWhileOtherReadsWaitForALeader() {
    SimCluster cluster = started();
    SimServer cutOff = followers(cluster).get(0);
    cluster.isolate(cutOff.id());
    List<Future<Buffer>> local = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      cutOff.node().read(Buffer.buffer("0"));
      cluster.run(25);
      local.add(cutOff.node().readLocal(Buffer.buffer("0")));
      cluster.run(25);
    }
    assertEquals(0, overloaded(local), "rejected local reads of " + local.size());
  }

  @Test
  void aLocalReadSucceedsAsTheFallbackForAReadWithoutAQuorum() {
    SimCluster cluster = started();
    SimServer cutOff = followers(cluster).get(0);
    cluster.isolate(cutOff.id());
    List<Future<Buffer>> sent = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      sent.add(cutOff.node().read(Buffer.buffer("0")).recover(why -> cutOff.node().readLocal(Buffer.buffer("0"))));
      cluster.run(50);
    }
    cluster.run(6000);
    assertEquals(0, overloaded(sent), "rejected fallbacks of " + sent.size());
  }

  @Test
  void slowQueriesThatRunInParallelAreNoOverload() {
    SimCluster cluster = started();
    List<Future<Buffer>> sent = new ArrayList<>();
    for (int i = 0; i < 1200; i++) {
      sent.add(leader(cluster).node().read(Buffer.buffer("3500")));
      cluster.run(50);
    }
    cluster.run(6000);
    assertEquals(0, overloaded(sent), "rejected reads of " + sent.size());
  }

  /**
   * The urgent commands stand for lease renewals. They come from the same thread as the other commands, as they do when
   * the callers share an event loop.
   */
  @Test
  void urgentCommandsAreAcceptedFarBelowTheLimitOfOpenRequests() {
    SimCluster cluster = started();
    String id = leader(cluster).id();
    for (int i = 0; i < 1200; i++) {
      cluster.request(id, "10");
      cluster.run(5);
    }
    List<Future<Buffer>> renewals = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      renewals.add(cluster.request(id, "urgent"));
    }
    cluster.run(6000);
    assertEquals(0, overloaded(renewals), "rejected renewals of " + renewals.size());
  }

  @Test
  void theLimitOfADistantFollowerEndsAfterTheOverload() {
    SimCluster cluster = started();
    String id = followers(cluster).get(0).id();
    cluster.network().weather(SLOW_LINKS);
    cluster.run(2000);
    overload(cluster, id);
    assertLimitEnds(cluster, id);
  }

  @Test
  void theLimitEndsWhenTheLatencyHasRisenDuringTheOverload() {
    SimCluster cluster = started();
    String id = followers(cluster).get(0).id();
    overload(cluster, id);
    cluster.network().weather(SLOW_LINKS);
    assertLimitEnds(cluster, id);
  }

  /** Sends commands at three times the capacity of the state machine, for 8 s. */
  private static void overload(SimCluster cluster, String id) {
    for (int i = 0; i < 800; i++) {
      cluster.request(id, "30");
      cluster.run(10);
    }
  }

  /** Sends 100 commands a second that cost nothing. After 20 s, no command may be rejected. */
  private static void assertLimitEnds(SimCluster cluster, String id) {
    List<Long> rejectedInTenSeconds = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      List<Future<Buffer>> sent = new ArrayList<>();
      for (int i = 0; i < 1000; i++) {
        sent.add(cluster.request(id, "0"));
        cluster.run(10);
      }
      rejectedInTenSeconds.add(overloaded(sent));
    }
    assertEquals(0, rejectedInTenSeconds.get(2), "rejected of 1,000 in each 10 s: " + rejectedInTenSeconds);
  }
}
