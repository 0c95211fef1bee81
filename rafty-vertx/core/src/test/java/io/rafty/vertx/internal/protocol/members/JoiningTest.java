package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Servers introduce themselves to 'a', the leader of 'a', 'b' and 'c' (dissertation, chapter 4). */
class JoiningTest {

  private static final ServerId D = CoreBench.server("d");
  private static final ServerId NEW_C = new ServerId("c", 2);

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1);
  private long calls = 9000;

  @BeforeEach
  void leads() {
    leader.elected().followedBy("b", "c");
  }

  private long introduce(String clusterId, ServerId server, String address) {
    JoinRequest request = new JoinRequest(clusterId, server, address, List.of(address));
    leader.core().receive(leader.now(), ++calls, request);
    leader.turn().answersAt(address, server);
    leader.core().receive(leader.now(), ++calls, request);
    leader.turn();
    return calls;
  }

  private JoinResponse answer(long call) {
    return ((Ready.JoinReply) leader.reply(call)).response();
  }

  private Standing joinAsNew(ServerId server, String address) {
    return answer(introduce("", server, address)).standing();
  }

  private Member member(String id) {
    return leader.core().state().configuration().member(id).orElseThrow();
  }

  private Standing rejoin(String clusterId, boolean learner) {
    leader.core().receive(leader.now(), ++calls,
      new JoinRequest(clusterId, D, "at-d", List.of("at-d"), 0, false, 1, learner, "", false));
    leader.turn().followedBy("b", "c");
    return answer(calls).standing();
  }

  /** Its admission was never committed; otherwise the configuration would name it, or remember that it was removed. */
  @Test
  void aServerWhoseAdmissionWasNotCommittedJoinsAsANewOne() {
    assertEquals(Standing.FOREIGN, rejoin(CoreBench.CLUSTER, false), "it had a vote");
    assertEquals(Standing.FOREIGN, rejoin("another cluster", true));
    assertEquals(Standing.PENDING, rejoin(CoreBench.CLUSTER, true));
  }

  /** Section 4.2.1: as a voter, it could be needed for a majority before it has the log. */
  @Test
  void aNewServerIsALearnerUntilItHasCaughtUp() {
    assertEquals(Standing.PENDING, joinAsNew(D, "at-d"));
    assertEquals(new Member("d", "at-d", MemberRole.LEARNER).in(1).since(3), member("d"));
    leader.followedBy("b", "c");
    leader.passToDeadline().followedBy("b", "c");
    assertEquals(MemberRole.LEARNER, member("d").role());
    leader.passToDeadline().followedBy("b", "c", "d");
    leader.passToDeadline();
    assertEquals(MemberRole.VOTER, member("d").role());
  }

  /** Another leader may have been elected, and may have removed the server again. */
  @Test
  void aLeaderConfirmsItsLeadershipBeforeItAcceptsAServer() {
    joinAsNew(D, "at-d");
    leader.followedBy("b", "c");
    long again = introduce("", D, "at-d");
    assertFalse(leader.isAnswered(again));
    leader.passToDeadline().followedBy("b");
    assertEquals(Standing.ACCEPTED, answer(again).standing());
  }

  @Test
  void twoLiveServersShareNeitherAnIdNorAnAddress() {
    assertEquals(Standing.ID_IN_USE, joinAsNew(NEW_C, "elsewhere"));
    assertEquals(Standing.ADDRESS_IN_USE, joinAsNew(D, "at-c"));
  }

  @Test
  void aNewServerMayReplaceADeadOneButDoesNotGetItsVote() {
    leader.leads(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b");
    assertEquals(Standing.PENDING, joinAsNew(NEW_C, "at-c"));
    assertEquals(NEW_C, member("c").serverId());
    assertEquals(List.of("a", "b"), leader.core().state().configuration().voters());
  }

  @Test
  void membersOfOtherClustersAndRemovedServersAreRejected() {
    assertEquals(Standing.FOREIGN, answer(introduce("c2", CoreBench.server("c"), "at-c")).standing());
    long call = introduce(CoreBench.CLUSTER, D, "at-d");
    assertThrows(AssertionError.class, () -> answer(call), "a newer leader may have added d");
    leader.followedBy("b", "c");
    assertEquals(Standing.FOREIGN, answer(call).standing(), "d was removed");
  }

  /** Every other server would look for it on its own machine. */
  @Test
  void aServerAtLocalhostIsRejected() {
    assertEquals(Standing.UNREACHABLE, joinAsNew(D, "localhost:8080"));
  }

  @Test
  void aMemberCanMoveOnceItsOldAddressIsSilent() {
    leader.leads(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b");
    long call = introduce(CoreBench.CLUSTER, CoreBench.server("c"), "elsewhere");
    assertEquals(Standing.PENDING, answer(call).standing());
    assertEquals("elsewhere", member("c").address());
    assertEquals(MemberRole.VOTER, member("c").role());
    assertEquals("elsewhere", leader.appendsTo("c").get(0).address());
  }

  @Test
  void aFollowerNamesTheLeader() {
    leader.append(3, "b", 2, 2, 0);
    JoinResponse answer = answer(introduce("", D, "at-d"));
    assertEquals(Standing.NOT_LEADER, answer.standing());
    assertEquals("at-b", answer.leaderAddress());
  }

  /** Its vote may be needed to elect a leader, so it must not depend on one. */
  @Test
  void anyMemberTellsAFounderThatTheClusterWasFounded() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    follower.core().receive(follower.now(), 1, new JoinRequest("", CoreBench.server("b"), "at-b", List.of()));
    follower.turn();
    assertEquals(Standing.FOUNDED, ((Ready.JoinReply) follower.reply(1)).response().standing());
  }

  @Test
  void anyMemberTellsANewMemberThatItWasAccepted() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    Member learner = CoreBench.member("d", MemberRole.LEARNER, 0);
    follower.append(1, "b", 1, 1, 0, new LogEntry(2, 1, EntryType.CONFIGURATION,
      follower.core().state().configuration().with(learner).toBuffer()));
    follower.core().receive(follower.now(), 1, new JoinRequest("", D, "at-d", List.of()));
    follower.turn();
    assertEquals(Standing.ACCEPTED, ((Ready.JoinReply) follower.reply(1)).response().standing());
  }

  /** If all servers move at once, there is no leader that could log their new addresses. */
  @Test
  void aNewAddressIsUsedBeforeItIsInTheLog() {
    CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    follower.core().receive(follower.now(), 1,
      new JoinRequest(CoreBench.CLUSTER, CoreBench.server("b"), "elsewhere", List.of()));
    follower.turn().answersAt("elsewhere", CoreBench.server("b"));
    assertEquals(List.of("elsewhere", "at-c"), follower.campaign().stream().map(Ready.SendVote::address).toList());
  }

  private static CoreBench leaderAt(String address) {
    return CoreBench.of(options -> options.setAddress(address), List.of("a", "b", "c"), 1, 1).elected()
      .followedBy("b", "c").leads(500, "b", "c");
  }

  @Test
  void aLeaderDoesNotTakeTheAddressOfAnotherMember() {
    assertEquals("elsewhere", leaderAt("elsewhere").core().state().configuration().member("a").orElseThrow().address());
    assertEquals("at-a", leaderAt("at-b").core().state().configuration().member("a").orElseThrow().address());
  }

  /** A new server on another machine could never reach it. */
  @Test
  void aLeaderAtLocalhostRejectsServersOnOtherMachines() {
    CoreBench local = leaderAt("localhost:1");
    local.core().receive(local.now(), 1, new JoinRequest("", D, "at-d", List.of()));
    local.core().receive(local.now(), 2, new JoinRequest("", D, "localhost:4", List.of()));
    local.turn();
    assertEquals(Standing.UNREACHABLE, ((Ready.JoinReply) local.reply(1)).response().standing());
    assertEquals(Standing.PENDING, ((Ready.JoinReply) local.reply(2)).response().standing());
  }

  @Test
  void theLastVoterIsNotRemoved() {
    CoreBench alone = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.WITNESS, 0)), 1, 1).elected().followedBy("b");
    long call = alone.remove("a");
    assertTrue(alone.refusal(call).getMessage().contains("the last voter"));
  }

  private static MemberRole roleOfALeaderThatIsToBeAWitness(MemberRole other) {
    CoreBench leader = CoreBench.with(options -> options.setWitness(true), List.of(
      CoreBench.member("a", MemberRole.VOTER, 0), CoreBench.member("b", other, 0)), 1, 1).elected();
    leader.followedBy("b").passToDeadline().followedBy("b");
    return leader.core().state().configuration().member("a").orElseThrow().role();
  }

  /** Otherwise no server would have the state any more. */
  @Test
  void theLastVoterWithAStateMachineDoesNotBecomeAWitness() {
    assertEquals(MemberRole.WITNESS, roleOfALeaderThatIsToBeAWitness(MemberRole.VOTER));
    assertEquals(MemberRole.VOTER, roleOfALeaderThatIsToBeAWitness(MemberRole.WITNESS));
  }
}
