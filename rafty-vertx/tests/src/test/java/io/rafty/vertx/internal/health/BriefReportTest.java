package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.health.PeerQuestion.Report;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which reports a leader requests to learn the quota of a voter. */
@Simulated
class BriefReportTest {

  /** Longer than a leader uses the figures of a voter. */
  private static final long SURVEY_MILLIS = 61_000;
  private static final DiskUsage USAGE = new DiskUsage(1L << 20, 50L << 30, 100L << 30);

  private final SimCluster cluster = SimCluster.of(5).unwrapped().machines(KeyValueStateMachine::create);
  private final List<Report> requested = new ArrayList<>();
  private SimServer leader;
  private int diskReads;

  @BeforeEach
  void start() {
    cluster.plant(new Plant() {
      @Override
      public Log believed(String server, Log log) {
        return (Log) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Log.class},
          (proxy, method, arguments) -> {
            diskReads += List.of("usage", "read").contains(method.getName()) ? 1 : 0;
            return method.getName().equals("usage") ? Future.succeededFuture(Optional.of(USAGE))
              : method.invoke(log, arguments);
          });
      }

      @Override
      public <T> T response(String from, String to, Object request, T message) {
        if (request instanceof CommandRequest asked && asked.kind() == CommandRequest.Kind.INSPECT
          && PeerQuestion.read(asked.body()) instanceof Report report) {
          requested.add(report);
        }
        return message;
      }
    });
    cluster.start("a", "b").runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    leader = cluster.leader().orElseThrow();
    for (int i = 0; i < 15; i++) {
      put("key" + i);
    }
    survey();
  }

  private void put(String key) {
    cluster.await(leader.node().request(KvCommand.CODEC.encode(
      KvCommand.put(key, Buffer.buffer(new byte[100_000]), KvCommand.ANY))));
  }

  /** Lets the leader's figures expire, and returns the reports that the next command makes it request. */
  private List<Report> survey() {
    cluster.run(SURVEY_MILLIS);
    requested.clear();
    diskReads = 0;
    put("key0");
    cluster.run(1_000);
    return requested;
  }

  @Test
  void onlyTheReportForOperatorsReadsTheDisk() {
    assertEquals(List.of(Report.BRIEF), survey());
    assertEquals(0, diskReads);
    cluster.await(leader.node().inspect(leader.id().equals("a") ? "b" : "a"));
    assertNotEquals(0, diskReads);
  }

  @Test
  void theFreeSpaceOfAVoterIsForgottenIfItKeepsRespondingWithoutIt() {
    String voter = leader.id().equals("a") ? "b" : "a";
    cluster.await(leader.node().inspect(voter));
    survey();
    assertTrue(hasSeenFreeSpace(voter));
    for (int minutes = 0; minutes < 5; minutes++) {
      survey();
    }
    assertFalse(hasSeenFreeSpace(voter));
  }

  private boolean hasSeenFreeSpace(String voter) {
    return MemberReport.read(cluster.await(leader.node().inspect(leader.id()))).sightingOf(voter).isPresent();
  }
}
