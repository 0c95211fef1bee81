package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Servers ask 'a', the leader of 'a', 'b' and 'c', to remove them. Each stops as soon as the leader confirms its
 * removal.
 */
class LeaveRequestsTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final ServerId NEW_C = new ServerId("c", 2);
  private static final ServerId D = CoreBench.server("d");

  private CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
  private long calls = 9000;

  private long leaves(String clusterId, ServerId server, String address) {
    leader.core().receive(leader.now(), ++calls,
      new JoinRequest(clusterId, server, address, List.of(), 0, false, 1, false, "", true));
    leader.turn();
    return calls;
  }

  private long leaves(String id) {
    return leaves(CoreBench.CLUSTER, CoreBench.server(id), "at-" + id);
  }

  private Standing answer(long call) {
    return ((Ready.JoinReply) leader.reply(call)).response().standing();
  }

  private Configuration configuration() {
    return leader.core().state().configuration();
  }

  @Test
  void aServerIsOutOnlyOnceItsRemovalIsCommitted() {
    long call = leaves("c");
    leader.sync().appendsTo("b").forEach(leader::stored);
    assertEquals(List.of("a", "b"), configuration().voters());
    assertFalse(leader.sync().isAnswered(call));
    leader.followedBy("b");
    assertEquals(Standing.FOREIGN, answer(call));
  }

  @Test
  void aDeposedLeaderSendsTheServerOnAtOnce() {
    long call = leaves("c");
    leader.append(3, "b", 2, 2, 2);
    assertEquals(Standing.NOT_LEADER, answer(call));
  }

  @Test
  void nobodyCanLeaveInTheNameOfAMember() {
    leaves(CoreBench.CLUSTER, CoreBench.server("c"), "a copy");
    leaves("another cluster", CoreBench.server("c"), "at-c");
    leaves(CoreBench.CLUSTER, CoreBench.ME, "at-a");
    leader.leads(TIMEOUT / 2, "b", "c");
    assertEquals(List.of("a", "b", "c"), configuration().voters());
    assertEquals(List.of(), configuration().removed());
  }

  @Test
  void aServerThatLeavesWhileItJoinsIsNotAddedByALateRequest() {
    long call = leaves(Configuration.NO_CLUSTER, D, "at-d");
    leader.followedBy("b", "c");
    assertEquals(Standing.FOREIGN, answer(call));
    leader.core().receive(leader.now(), ++calls, new JoinRequest(Configuration.NO_CLUSTER, D, "at-d", List.of()));
    leader.leads(TIMEOUT / 2, "b", "c", "d");
    assertEquals(Standing.FOREIGN, answer(calls));
    assertEquals(Optional.empty(), configuration().member("d"));
  }

  @Test
  void aServerThatHasLostItsDiskTakesItsEarlierIncarnationAlongOnceThatIsSilent() {
    long early = leaves(Configuration.NO_CLUSTER, NEW_C, "at-c");
    leader.leads(3 * TIMEOUT / 2, "b", "c");
    assertEquals(Standing.PENDING, answer(early));
    assertEquals(List.of("a", "b", "c"), configuration().voters());
    leader.leads(3 * TIMEOUT / 2, "b");
    long late = leaves(Configuration.NO_CLUSTER, NEW_C, "at-c");
    leader.followedBy("b");
    assertEquals(Standing.FOREIGN, answer(late));
    assertEquals(List.of(CoreBench.server("c"), NEW_C), configuration().removed());
  }

  @Test
  void aServerWithTheSameIdAtAnotherAddressLeavesAlone() {
    leader.leads(3 * TIMEOUT / 2, "b");
    leaves(Configuration.NO_CLUSTER, NEW_C, "elsewhere");
    leader.followedBy("b");
    assertEquals(List.of(NEW_C), configuration().removed());
  }

  /** Otherwise the leader and the silent voter would be left, and could commit nothing. */
  @Test
  void aSilentVoterLosesItsVoteIfAnotherLeavesButOnlyAfterItHadTimeToAnswer() {
    leader.leads(2 * TIMEOUT, "c").pass(1);
    leaves("c");
    leader.followedBy("c").leads(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL / 2, "c");
    assertEquals(List.of("a", "b", "c"), configuration().voters());
    leader.leads(TIMEOUT / 2, "c");
    assertEquals(List.of("a"), configuration().voters());
    assertEquals(MemberRole.LEARNER, configuration().member("b").orElseThrow().role());
  }

  /** The others would otherwise wait for an election timeout. */
  @Test
  void aLeaderThatLeavesStaysUntilItsSuccessorWasTold() {
    leader.core().members().leave(leader.now());
    List<Ready.SendAppend> last = List.of();
    for (int round = 0; round < 10 && leader.core().isLeader(); round++) {
      assertFalse(leader.core().members().hasLeft());
      last = leader.sync().taken().stream().map(Ready.SendAppend.class::cast).toList();
      last.forEach(leader::stored);
    }
    assertEquals(List.of("b", "c"), configuration().voters());
    assertTrue(leader.core().members().removed());
    last.forEach(leader::stored);
    assertFalse(leader.core().members().hasLeft());
    leader.taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .filter(sent -> sent.message().timeoutNow()).forEach(sent -> leader.core().lost(leader.now(), sent));
    assertTrue(leader.core().members().hasLeft());
  }

  @Test
  void theLastServerThatCanLeadStopsWithoutBeingRemoved() {
    leader = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("r", MemberRole.LEARNER, 0).placed("", true), CoreBench.member("w", MemberRole.WITNESS, 0)),
      1, 1).elected().followedBy("r", "w");
    assertFalse(leader.core().members().hasLeft());
    leader.core().members().leave(leader.now());
    leader.leads(TIMEOUT / 2, "r", "w");
    assertTrue(leader.core().members().hasLeft());
    assertFalse(leader.core().members().removed());
    assertEquals(List.of("a", "w"), configuration().voters());
  }

  @Test
  void aLeaderThatIsLeftAloneMayStopAtOnce() {
    leaves("b");
    leaves("c");
    leader.followedBy("b", "c");
    assertEquals(List.of("a"), configuration().voters());
    leader.core().members().leave(leader.now());
    assertTrue(leader.core().members().hasLeft());
  }

  @Test
  void aLearnerThatLeavesCostsASilentVoterNoVote() {
    leader = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("d", MemberRole.LEARNER, 0)), 1, 1).elected();
    leader.followedBy("b").leads(TIMEOUT / 2);
    leaves("d");
    leader.leads(TIMEOUT / 4);
    assertEquals(List.of("a", "b"), configuration().voters());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderWaitsAFewHeartbeatsForAVoterUnlessMessagesToItFail(boolean fail) {
    leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected();
    leader.sync().taken().stream().map(Ready.SendAppend.class::cast).forEach(sent -> {
      if (sent.to().equals("c")) {
        leader.stored(sent);
      } else if (fail) {
        leader.core().lost(leader.now(), sent);
      }
    });
    leaves("c");
    leader.followedBy("c").leads(2 * RaftOptions.DEFAULT_HEARTBEAT_INTERVAL, "c");
    assertEquals(fail ? List.of("a") : List.of("a", "b", "c"), configuration().voters());
  }

  @Test
  void aServerWhoseRequestFindsNoRoomIsToldToAskAgainAndIsNotTakenForAnApplicant() {
    JoinRequest request = new JoinRequest(Configuration.NO_CLUSTER, D, "at-d", List.of(), 0, false, 1, true, "", true);
    IntStream.range(0, 5000).forEach(i -> leader.core().receive(leader.now(), ++calls, request));
    assertEquals(List.of(), leader.turn().taken().stream().filter(Ready.SendJoin.class::isInstance).toList());
    assertEquals(Standing.PENDING, answer(calls));
  }
}
