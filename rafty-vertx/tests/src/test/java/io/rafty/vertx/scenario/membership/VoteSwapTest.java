package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server gets the vote of another, and servers fail in the middle of the change (dissertation, section 4.3). */
@Simulated
class VoteSwapTest {

  private final SimCluster cluster = SimCluster.of(1);

  private Configuration members() {
    return cluster.leader().orElseThrow().state().configuration();
  }

  private void join(String id, List<String> seeds, boolean votes) {
    cluster.add(id, seeds).start();
    cluster.runUntil(id + " is a member", 20_000, () -> cluster.leader().isPresent() && members().member(id).isPresent()
      && members().isVoter(id) == votes);
  }

  /** A founder returns and gets its vote back from 6. Only 6 knows that when two of the five voters fail. */
  @Test
  @Tag("full")
  void theOnlyServerThatKnowsThatItLostItsVoteCanStillLead() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent() && members().voters().size() == 3);
    join("4", List.of("1", "2", "3"), true);
    join("5", List.of("1", "2", "3"), true);
    join("6", List.of("1", "2", "3"), false);
    cluster.run(3000);
    SimServer leader = cluster.leader().orElseThrow();
    SimServer founder = Stream.of("1", "2", "3").map(cluster::server).filter(each -> each != leader).findFirst()
      .orElseThrow();
    founder.kill();
    cluster.runUntil("6 votes in its place", 60_000, () -> !members().joint() && members().isVoter("6"));
    cluster.run(2000);
    assertEquals(leader, cluster.leader().orElseThrow());
    founder.start();
    cluster.runUntil("the founder gets its vote back", 60_000, () -> members().joint());
    cluster.runUntil("the leader has committed that", 60_000, () -> !members().joint());
    assertFalse(members().isVoter("6"));
    Stream.of("1", "2", "3", "4", "5").filter(id -> !id.equals(leader.id()))
      .forEach(id -> cluster.network().cut(leader.id(), id));
    long last = leader.state().lastIndex();
    cluster.runUntil("only 6 has the new configuration", 400, () -> cluster.server("6").durableIndex() >= last);
    leader.kill();
    cluster.server("5").kill();
    cluster.runUntil("a leader: three voters of five are up", 120_000, () -> cluster.leader().isPresent());
    cluster.run(5000);
    assertTrue(members().isVoter(cluster.leader().orElseThrow().name()), "the leader has no vote");
  }

  /** It leads because the last server with the state is gone. The server that gets the vote dies at once. */
  @Test
  void aWitnessThatLeadsCompletesTheSwap() {
    cluster.limits(options -> options.setWitness(!options.getNodeId().matches("[345]")));
    cluster.start("3");
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    join("1", List.of("3"), true);
    join("2", List.of("3"), true);
    cluster.server("1").kill();
    cluster.run(2000);
    join("4", List.of("3", "2"), false);
    join("5", List.of("3", "2"), false);
    cluster.run(1000);
    cluster.server("3").kill();
    cluster.server("1").start();
    cluster.runUntil("another server gets the vote of 3", 120_000, () -> cluster.leader().isPresent()
      && members().joint());
    cluster.server(members().isVoter("4") ? "4" : "5").kill();
    cluster.runUntil("the other one leads", 300_000, () -> cluster.leader().filter(leader -> !leader.witness())
      .isPresent());
  }
}
