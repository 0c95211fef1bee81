package io.rafty.vertx.scenario.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read replica serves requests, but never votes. In these tests, the id of a read replica begins with "r". */
@Simulated
public class ReadReplicaTest extends Story {

  private static final List<String> VOTERS = List.of("1", "2", "3");
  private static final Buffer PUT = KvCommand.CODEC
    .encode(KvCommand.put("k", Buffer.buffer("far away"), KvCommand.ANY));
  private static final Buffer GET = KvCommand.CODEC.encode(KvCommand.get("k"));

  private SimCluster cluster(int maxVoters) {
    return newCluster().machines(KeyValueStateMachine::create).limits(options -> options.setMaxVoters(maxVoters)
      .setSnapshots(new SnapshotOptions().setLogBytes(300)).setReadReplica(options.getNodeId().startsWith("r")));
  }

  private SimCluster withReplicas(int maxVoters) {
    SimCluster cluster = cluster(maxVoters).start("1", "2", "3");
    for (int i = 0; i < 50; i++) {
      cluster.await(leader(cluster).node().request(PUT));
    }
    cluster.add("r1", VOTERS).start();
    cluster.add("r2", VOTERS).start();
    cluster.run(2_000);
    return cluster;
  }

  private static List<String> voters(SimCluster cluster) {
    return leader(cluster).state().configuration().voters();
  }

  private static String refusal(SimCluster cluster, Future<?> request) {
    cluster.runUntil("the refusal", 20_000, request::isComplete);
    return request.cause().getMessage();
  }

  @Test
  void aReadReplicaForwardsCommandsAndServesAllKindsOfReads() {
    SimCluster cluster = withReplicas(0);
    RaftNode replica = cluster.server("r1").node();

    cluster.await(replica.request(PUT));

    for (Future<Buffer> read : List.of(replica.read(GET), replica.readStale(GET, 1_000), replica.readLocal(GET))) {
      assertTrue(cluster.await(read).toString().contains("far away"));
    }
    ClusterStatus status = cluster.await(ClusterStatus.of(replica));
    assertEquals(ClusterStatus.Health.WELL, status.health());
    assertEquals("r1 is a read replica, and up to date", status.servers().get(3).summary());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  @Tag("full")
  public void aReadReplicaTakesNoVoteEvenOfAVoterThatIsGone(int maxVoters) {
    SimCluster cluster = withReplicas(maxVoters);
    assertEquals(VOTERS, voters(cluster));

    leader(cluster).crash();
    cluster.run(30_000);

    assertEquals(VOTERS, voters(cluster));
    assertTrue(cluster.await(cluster.server("r1").node().read(GET)).toString().contains("far away"));
  }

  @Test
  void farReplicasDelayNoCommit() {
    SimCluster cluster = withReplicas(0);
    followers(cluster).get(0).crash();
    cluster.server("r1").pause();
    cluster.isolate("r2");

    Future<Buffer> command = leader(cluster).node().request(PUT);

    cluster.runUntil("the commit", 20, command::succeeded);
  }

  @Test
  void anOperatorCanNeitherPromoteAReadReplicaNorMakeItLead() {
    SimCluster cluster = withReplicas(0);
    RaftNode node = leader(cluster).node();

    assertTrue(refusal(cluster, node.changeMembers(MembershipChange.NONE.adding("r1", "r1"))).contains("never votes"));
    assertTrue(refusal(cluster, node.transferLeadership("r1")).contains("is a read replica and cannot lead"));
  }

  @Test
  void aReadReplicaAmongTheInitialServersHasNoVoteFromTheFirstEntry() {
    SimCluster cluster = cluster(0).start("r1", "r2", "s");

    assertEquals(List.of("s"), voters(cluster));
    cluster.await(cluster.server("r1").node().request(PUT));
  }

  @Test
  public void aVoterThatRestartsAsAReplicaWithholdsItsVoteAtOnce() {
    SimCluster cluster = withReplicas(0);
    SimServer leader = leader(cluster);
    SimServer changed = followers(cluster).get(0);
    changed.kill();
    leader.kill();
    changed.options(options -> options.setReadReplica(true));

    changed.start();
    cluster.run(10_000);
    assertFalse(cluster.leader().isPresent());
    assertTrue(changed.state().note().contains("restart this server without readReplica"), changed.state()::note);

    leader.start();
    cluster.run(5_000);
    assertEquals(VOTERS.stream().filter(id -> !id.equals(changed.id())).toList(), voters(cluster));

    changed.kill();
    changed.options(options -> options.setReadReplica(false));
    changed.start();
    cluster.run(5_000);
    assertEquals(VOTERS, voters(cluster));
  }
}
