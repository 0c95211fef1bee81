package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any change of the members in one step (Raft paper, section 6; dissertation, section 4.3). */
@Simulated
class JointConsensusTest {

  private static final String[] FIVE = {"1", "2", "3", "4", "5"};

  private final SimCluster cluster = SimCluster.of(11);

  private SimServer startedLeader(String... ids) {
    cluster.start(ids);
    return leader();
  }

  private SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
    return cluster.leader().orElseThrow();
  }

  private List<String> followers() {
    return cluster.servers().stream().filter(server -> server.running() && !server.state().isLeader())
      .map(SimServer::id).toList();
  }

  private RejectedException refusal(Future<?> refused) {
    cluster.runUntil("the refusal", 30_000, refused::isComplete);
    assertTrue(refused.failed(), cluster::describe);
    return (RejectedException) refused.cause();
  }

  private MembershipChange replacing(List<String> old) {
    MembershipChange change = MembershipChange.NONE;
    for (String id : old) {
      change = change.removing(id);
    }
    return change.adding("6", "6").adding("7", "7").adding("8", "8");
  }

  private void startNewServers() {
    startNewServers("6", "7", "8");
  }

  private void startNewServers(String... ids) {
    Stream.of(ids).forEach(id -> cluster.add(id, List.of(FIVE)).start());
  }

  @Test
  void threeOfFiveAreReplacedInOneStep() {
    SimServer leader = startedLeader(FIVE);
    cluster.await(cluster.request(leader.id(), "before"));
    List<String> old = followers().subList(0, 3);
    Future<Configuration> change = leader.node().changeMembers(replacing(old));
    startNewServers();
    Configuration after = cluster.await(change);
    assertEquals(5, after.voters().size());
    assertFalse(after.joint());
    assertTrue(after.voters().containsAll(List.of("6", "7", "8")), after::toString);
    old.forEach(id -> cluster.server(id).kill());
    cluster.await(cluster.request("7", "after"));
    cluster.run(1_000);
    assertEquals(List.of("before", "after"), cluster.journal("8"));
    assertEquals(after, cluster.await(leader.node().changeMembers(replacing(old))), "a repeated change succeeds");
  }

  /** A later leader may already have removed that member. */
  @Test
  void aLeaderThatIsCutOffDoesNotConfirmThatAServerIsAMember() {
    SimServer leader = startedLeader(FIVE);
    String member = followers().getFirst();
    cluster.isolate(leader.id());

    refusal(leader.node().changeMembers(MembershipChange.NONE.adding(member, member)));
  }

  @Test
  void theLeaderAndTwoOthersAreReplacedThroughAFollower() {
    SimServer leader = startedLeader(FIVE);
    List<String> followers = followers();
    List<String> old = List.of(leader.id(), followers.get(0), followers.get(1));
    Future<Configuration> change = cluster.server(followers.get(3)).node().changeMembers(replacing(old));
    startNewServers();
    cluster.await(change);
    cluster.runUntil("another leader", 20_000, () -> cluster.leader().filter(other -> other != leader).isPresent());
    assertFalse(cluster.leader().orElseThrow().state().configuration().isVoter(leader.id()));
    old.forEach(id -> cluster.server(id).kill());
    cluster.run(1_000);
    cluster.await(cluster.request("6", "after"));
  }

  @Test
  @Tag("full")
  void removedServersThatKeepRunningDisturbNobody() {
    SimServer leader = startedLeader(FIVE);
    List<String> old = followers().subList(0, 3);
    Future<Configuration> change = leader.node().changeMembers(replacing(old));
    startNewServers();
    cluster.await(change);
    long term = leader.state().term();
    cluster.run(30_000);
    assertTrue(leader.state().isLeader(), cluster::describe);
    assertEquals(term, leader.state().term(), cluster::describe);
    SimServer removed = cluster.server(old.get(0));
    String removedNote = "this server was removed from the cluster, or replaced: stop it";
    cluster.runUntil("it knows that it was removed", 5_000, () -> removed.state().note().equals(removedNote));
    List<String> notes = new ArrayList<>(List.of(removedNote));
    removed.node().onChange(state -> notes.add(state.note()));
    cluster.run(10_000);
    assertEquals(List.of(removedNote), notes.stream().distinct().toList(), "the note must not change");
  }

  @Test
  void aNewLeaderCompletesTheChangeOfTheOldOne() {
    SimServer leader = startedLeader(FIVE);
    Future<Configuration> enlarged = leader.node().changeMembers(replacing(List.of()));
    startNewServers();
    assertEquals(8, cluster.await(enlarged).voters().size());
    List<String> old = followers().subList(0, 3);
    leader.node().changeMembers(replacing(old));
    cluster.runUntil("a joint configuration that most have", 1_000, () -> cluster.servers().stream()
      .filter(server -> server.state().configuration().joint()).count() >= 6);
    leader.kill();
    leader();
    cluster.runUntil("the change is complete", 20_000, () -> {
      Configuration now = leader().state().configuration();
      return !now.joint() && old.stream().noneMatch(now::isVoter);
    });
  }

  @Test
  void aChangeIsRejectedIfNewServersDoNotCatchUp() {
    SimServer leader = startedLeader(FIVE);
    RejectedException refused = refusal(leader.node().changeMembers(replacing(followers().subList(0, 3))));
    assertEquals(Reason.CHANGE_NOT_MADE, refused.reason());
    assertTrue(refused.getMessage().contains("[6, 7, 8]"), refused.getMessage());
    assertEquals(List.of(FIVE), leader.state().configuration().voters());
    startNewServers();
    cluster.runUntil("they have joined", 20_000, () -> leader.state().configuration().members().size() == 8);
    assertEquals(List.of(FIVE), leader.state().configuration().voters(), "a sixth server stays a learner");
  }

  /** One of three has started, and has asked to join like any other new server. */
  @Test
  void aRejectedChangeLeavesNothingBehind() {
    SimServer leader = startedLeader(FIVE);
    Future<Configuration> change = leader.node().changeMembers(replacing(followers().subList(0, 3)));
    cluster.add("6", List.of(FIVE)).start();
    assertTrue(refusal(change).getMessage().contains("[7, 8]"), cluster::describe);
    cluster.run(10_000);
    assertEquals(List.of("1", "2", "3", "4", "5", "6"), leader.state().configuration().members().stream()
      .map(Member::id).toList());
    startNewServers("7", "8");
    cluster.await(leader.node().changeMembers(replacing(List.of("2", "3", "4"))));
    assertEquals(5, leader.state().configuration().voters().size(), "the repeated change succeeds");
  }

  @Test
  void twoServersCannotHaveTheSameAddress() {
    SimServer leader = startedLeader(FIVE);
    RejectedException refused = refusal(leader.node().changeMembers(MembershipChange.NONE.adding("6", leader.id())));
    assertEquals(Reason.INVALID_CHANGE, refused.reason());
    assertTrue(refused.getMessage().contains("server '" + leader.id() + "' has that address"), refused.getMessage());
  }

  /** The new server can use the address only once the old one is stopped; until then, none is cut off. */
  @Test
  void aNewServerCanTakeTheAddressOfAStoppedServer() {
    SimServer leader = startedLeader(FIVE);
    String old = followers().get(0);
    MembershipChange change = MembershipChange.NONE.removing(old).adding("6", old);
    RejectedException refused = refusal(leader.node().changeMembers(change));
    assertTrue(refused.getMessage().contains("or stop '" + old + "' first"), refused.getMessage());
    cluster.run(1_000);
    assertEquals(old, leader.state().configuration().member(old).orElseThrow().address());
    cluster.server(old).kill();
    cluster.server(old).moveTo("nowhere");
    cluster.run(2_000);
    Future<Configuration> replaced = leader.node().changeMembers(change);
    cluster.add("6", List.of(FIVE)).moveTo(old);
    cluster.server("6").start();
    assertEquals(old, cluster.await(replaced).member("6").orElseThrow().address());
  }

  @Test
  void aChangeThatWouldLoseTheQuorumIsRejectedUnlessForced() {
    SimServer leader = startedLeader("1", "2", "3");
    List<String> followers = followers();
    cluster.server(followers.get(0)).kill();
    cluster.run(2_000);
    MembershipChange change = MembershipChange.NONE.removing(followers.get(1));
    RejectedException refused = refusal(leader.node().changeMembers(change));
    assertEquals(Reason.INVALID_CHANGE, refused.reason());
    assertTrue(refused.getMessage().contains("[" + followers.get(0) + "] have not been heard"), refused.getMessage());
    assertEquals(Reason.INVALID_CHANGE, refusal(leader.node().remove(followers.get(1))).reason());
    cluster.await(cluster.request(leader.id(), "goes on"));
    Future<Configuration> forced = leader.node().changeMembers(change.forced());
    cluster.run(500);
    assertFalse(forced.isComplete());
    cluster.server(followers.get(1)).kill();
    cluster.server(followers.get(0)).start();
    assertEquals(2, cluster.await(forced).voters().size());
  }

  @Test
  void theLastVoterCannotBeRemovedEvenByForce() {
    SimServer leader = startedLeader("1");
    assertEquals(Reason.INVALID_CHANGE,
      refusal(leader.node().changeMembers(MembershipChange.NONE.removing("1").forced())).reason());
    assertEquals(Reason.INVALID_CHANGE, refusal(leader.node().remove("1")).reason());
  }

  @Test
  void simultaneousChangesAreMadeOneAfterTheOther() {
    SimServer leader = startedLeader(FIVE);
    List<Future<Configuration>> removals = followers().subList(0, 2).stream().map(leader.node()::remove).toList();
    removals.forEach(cluster::await);
    assertEquals(3, leader.state().configuration().voters().size());
  }
}
