package io.rafty.vertx.scenario.elections;

import static io.rafty.vertx.sim.Turnover.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.Role;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Turnover;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader must not take live servers for gone, nor servers that are gone for live ones. */
@Simulated
class MistakenSilenceTest {

  private Turnover run;
  private SimCluster cluster;
  private SimServer leader;

  private void start(int size) {
    run = new Turnover(0, Plant.NONE, size);
    cluster = run.cluster();
    leader = run.leader();
    // ends between two heartbeats, when no answer is on its way
    cluster.run(2 * TIMEOUT + 30);
    run.events().clear();
  }

  private List<SimServer> all(Role role) {
    return cluster.servers().stream().filter(each -> each.running() && each.state().role() == role).toList();
  }

  @ParameterizedTest
  @CsvSource({"3, FOLLOWER, 2", "6, FOLLOWER, 5", "6, LEARNER, 5"})
  void aLeaderThatWasPausedDoesNotBecomeTheOnlyVoter(int size, Role role, int voters) {
    start(size);
    leader.pause();
    Future<Void> left = run.leave(all(role).get(0), TIMEOUT);
    cluster.run(350);
    leader.resume();
    cluster.await(left);
    int fewest = run.events().stream().filter(RaftEvent.ConfigurationChanged.class::isInstance)
      .mapToInt(event -> ((RaftEvent.ConfigurationChanged) event).configuration().voters().size()).min().orElseThrow();
    assertTrue(fewest >= Math.min(voters, 3), fewest + " voters");
    cluster.run(TIMEOUT);
    assertEquals(voters, leader.state().configuration().voters().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  void aLeaderThatHearsOnlyAMinorityDoesNotMakeItselfIndispensable(int size) {
    start(size);
    List<SimServer> majority = all(Role.FOLLOWER).subList(0, size - 2);
    SimServer leaver = run.members().stream().filter(each -> each != leader && !majority.contains(each)).findFirst()
      .orElseThrow();
    majority.forEach(each -> cluster.network().cut(each.id(), leader.id()));
    cluster.run(350);
    run.leave(leaver, 10 * TIMEOUT);
    cluster.run(500);
    leader.crash();
    cluster.runUntil("the majority has a leader", 5 * TIMEOUT, () -> cluster.leader().isPresent());
  }

  @Test
  void aDeadVoterStaysDeadWhenItsLeaderRests() {
    cluster = SimCluster.of(1).limits(options -> options.setIdleSlowdown(50)).start("a", "b", "c", "d");
    cluster.run(2 * TIMEOUT);
    leader = cluster.leader().orElseThrow();
    List<RaftEvent> events = new ArrayList<>();
    leader.node().onEvent(events::add);
    SimServer dead = all(Role.FOLLOWER).get(0);
    dead.kill();
    cluster.await(cluster.request(leader.id(), "x"));
    cluster.run(40 * TIMEOUT);
    assertEquals(1, events.stream().filter(RaftEvent.FollowerLost.class::isInstance).count());
    assertFalse(leader.state().configuration().isVoter(dead.id()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aRemovedLearnerStaysOutWhenTheClusterHasForgottenIt(boolean frozen) {
    start(4);
    SimServer learner = all(Role.LEARNER).get(0);
    if (frozen) {
      learner.pause();
    }
    run.remove(learner);
    cluster.run(2 * TIMEOUT);
    for (int gone = 0; gone < Configuration.MOST_REMOVED; gone++) {
      SimServer visitor = cluster.add("visitor" + gone, List.of(leader.address()));
      visitor.start();
      cluster.runUntil("it has joined", TIMEOUT, () -> visitor.state().lastIndex() > 0);
      cluster.await(run.leave(visitor, TIMEOUT));
    }
    learner.resume();
    cluster.run(6 * TIMEOUT);
    assertEquals(Optional.empty(), leader.state().configuration().member(learner.id()));
    assertTrue(run.events().contains(new RaftEvent.Removed(learner.id())));
  }
}
