package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.RequestVote;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a follower prepares for an election, and when it requests pre-votes. */
class ElectionTimerTest {

  private static final long MIN = RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT;

  private static final long TURN = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL / 5;

  private final CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);

  private void heartbeat() {
    follower.append(1, "b", 1, 1, 1);
  }

  @Test
  void connectionsToOtherVotersAreOpenedLongBeforeTheyAreNeeded() {
    heartbeat();
    assertEquals(List.of("at-b", "at-c"), follower.prepared());
  }

  @Test
  void theWaitDoublesWithEachFailedElectionUntilThereIsALeader() {
    long term = 1;
    for (int factor : List.of(1, 2, 4, 8, 8)) {
      assertTrue(follower.pass(0).wins(++term, "c", 1, 1));
      assertTrue(follower.wins(term, "c", 1, 1), "a repeated request is no further election");
      assertWaits(factor);
    }
    assertWaits(1);
    follower.append(term, "c", 1, 1, 1);
    assertTrue(follower.pass(MIN).wins(term + 1, "b", 1, 1));
    assertWaits(1);
  }

  @Test
  void aCandidateWaitsTwiceAsLongInItsSecondElection() {
    follower.campaign();
    follower.sync().campaign();
    follower.sync();
    assertWaits(2);
  }

  private void assertWaits(int factor) {
    long start = follower.now();
    follower.taken();
    for (int i = 0; i < 1_000 && follower.votesAsked().isEmpty(); i++) {
      follower.passToDeadline();
    }
    long wait = follower.now() - start;
    assertTrue(wait >= factor * MIN && wait <= factor * 2 * MIN, wait + " ms with a factor of " + factor);
  }

  @Test
  void idleConnectionsAreReopenedFromTimeToTime() {
    heartbeat();
    for (long passed = 0; passed < 4 * MIN; passed += MIN / 2) {
      assertEquals(2, follower.prepared().size(), passed + " ms later");
      follower.pass(MIN / 2);
      heartbeat();
    }
    assertEquals(List.of("at-b", "at-c", "at-b", "at-c"), follower.prepared());
  }

  @Test
  void afterADisconnectAFollowerAsksEarlyAndThenLessOften() {
    heartbeat();
    follower.taken();
    long start = follower.now();
    follower.core().disconnected(start, "b");
    follower.turn();
    assertEquals(List.of("at-b", "at-c", "at-b", "at-c"), follower.prepared(), "a connection may have been closed");
    assertEquals(List.of(2L, 10L, 50L, 90L), List.of(askTime() - start, askTime() - start, askTime() - start,
      askTime() - start));
    assertTrue(follower.core().deadline() >= follower.now() + MIN, "now it waits as usual");
  }

  @Test
  void afterADisconnectAFollowerLetsAnotherCandidateGoFirst() {
    heartbeat();
    long start = follower.now();
    follower.core().disconnected(start, "b");
    assertTrue(preVoteGranted("c"));
    assertEquals(start + 40, askTime());
  }

  @Test
  void ofTwoSimultaneousCandidatesTheOneWithTheLaterIdGivesWay() {
    assertEquals(0, votesAskedAgainst("0"), "0 comes before a");
    assertEquals(2, votesAskedAgainst("b"), "b comes after a");
  }

  /** Both grant each other a pre-vote. Returns how many votes this server then requests. */
  private static int votesAskedAgainst(String other) {
    CoreBench follower = CoreBench.of(List.of("0", "a", "b"), 1, 1);
    follower.passToDeadline();
    List<Ready.SendVote> asked = follower.votesAsked();
    follower.core().receive(follower.now(), 77, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server(other), 1, 1, true));
    follower.turn();
    assertTrue(follower.voteAnswer(77).voteGranted());
    asked.stream().filter(each -> each.message().to().name().equals(other))
      .forEach(each -> follower.answer(each, 1, true));
    return follower.votesAsked().size();
  }

  @Test
  void aCandidateThatGaveWayAsksAgainSoon() {
    CoreBench follower = CoreBench.of(List.of("0", "a", "b"), 1, 1);
    follower.passToDeadline();
    assertEquals(2, follower.votesAsked().size());
    follower.core().receive(follower.now(), 77, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server("0"), 1, 1, true));
    follower.turn();
    assertEquals(follower.now() + 3 * TURN, follower.core().deadline(), "each of the three voters has its turn");
    follower.passToDeadline();
    assertEquals(2, follower.votesAsked().size());
  }

  private boolean preVoteGranted(String candidate) {
    follower.core().receive(follower.now(), 77, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server(candidate), 1, 1, true));
    follower.turn();
    return follower.voteAnswer(77).voteGranted();
  }

  /** Everybody refuses the pre-vote. Returns the time of the requests. */
  private long askTime() {
    follower.passToDeadline();
    List<Ready.SendVote> asked = follower.votesAsked();
    assertEquals(List.of("b", "c"), asked.stream().map(vote -> vote.message().to().name()).toList());
    asked.forEach(each -> assertTrue(each.message().preVote()));
    return follower.now();
  }

  @Test
  void aHeartbeatRestartsTheElectionTimeout() {
    heartbeat();
    for (int i = 0; i < 10; i++) {
      follower.pass(MIN - 1);
      heartbeat();
      assertTrue(follower.core().deadline() >= follower.now() + MIN);
    }
  }

  /** Milliseconds until 'a' requests pre-votes after it has lost the leader 'b'. */
  private static long askDelay(UnaryOperator<RaftOptions> options, Member... others) {
    CoreBench follower = CoreBench.with(options, Stream.concat(Stream.of(CoreBench.member("a", MemberRole.VOTER, 0)),
      Stream.of(others)).toList(), 1, 1);
    follower.append(1, "b", 1, 1, 1);
    follower.core().disconnected(follower.now(), "b");
    return follower.core().deadline() - follower.now();
  }

  @Test
  void theVoterOfTheHighestPriorityAsksFirstAndAWitnessLast() {
    Member leader = CoreBench.member("b", MemberRole.VOTER, 0);
    assertEquals(2, askDelay(options -> options, leader, CoreBench.member("c", MemberRole.VOTER, 0)));
    assertEquals(2 + TURN, askDelay(options -> options, leader, CoreBench.member("c", MemberRole.VOTER, 2)));
    assertEquals(2, askDelay(options -> options, leader, CoreBench.member("c", MemberRole.WITNESS, 2)));
  }

  /** Dissertation, section 6.4.1: until then, the old leader may answer reads without asking the others. */
  @Test
  void aFollowerDoesNotAskBeforeTheLeaseEnds() {
    Member leader = CoreBench.member("b", MemberRole.VOTER, 0);
    assertEquals(MIN + 2, askDelay(options -> options.setLeaseReads(true), leader));
  }

  /** The leader may still serve reads by the lease that the follower has renewed just before its restart. */
  @Test
  void aRestartedFollowerDoesNotVoteBeforeTheLeaseEnds() {
    CoreBench before = CoreBench.of(options -> options.setLeaseReads(true), List.of("a", "b", "c"), 1, 1);
    before.append(1, "b", 1, 1, 1);
    CoreBench restarted = before.sync().crashed();
    assertFalse(restarted.wins(2, "c", 1, 1));
    assertFalse(restarted.pass(MIN - 1).wins(2, "c", 1, 1));
    assertTrue(restarted.pass(MIN).wins(2, "c", 1, 1));
  }

  /** Otherwise a single server that restarts would end the idle state of all. */
  @Test
  void aFollowerOfAnIdleLeaderIgnoresCandidatesForTheLongerTimeout() {
    follower.core().receive(follower.now(), 1, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1,
      CoreBench.server("b"), 1, 1, List.of(), 1, false, 10));
    assertTrue(follower.core().deadline() >= follower.now() + 10 * MIN);
    follower.pass(10 * MIN - 1);
    assertFalse(preVoteGranted("c"));
    assertTrue(follower.core().deadline() < follower.now() + 3 * MIN, "c has lost the leader: the longer timeout ends");
    heartbeat();
    follower.pass(MIN - 1);
    assertFalse(preVoteGranted("c"));
    follower.pass(1);
    assertTrue(preVoteGranted("c"), "an election timeout without a leader");
  }

  private void idleHeartbeat() {
    follower.core().receive(follower.now(), 1, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1,
      CoreBench.server("b"), 1, 1, List.of(), 1, false, 10));
  }

  @Test
  void aFollowerThatSuspectsItsIdleLeaderWakesItOnce() {
    idleHeartbeat();
    assertTrue(follower.core().suspect(follower.now()));
    assertFalse(follower.core().suspect(follower.now()));
    assertEquals(List.of(new RequestVote(CoreBench.CLUSTER, CoreBench.server("b"), 2, CoreBench.ME, 1, 1, true)),
      follower.turn().votesAsked().stream().map(Ready.SendVote::message).toList());
  }

  @Test
  void aFollowerOfAnIdleLeaderKeepsQuietForTheLongerTimeoutAndNoLonger() {
    idleHeartbeat();
    assertEquals(List.of(), follower.pass(10 * MIN - 1).taken());
    assertEquals(2, follower.pass(10 * (RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT - MIN) + 1).votesAsked().size());
  }

  @Test
  void aRequestForAVoteIsJudgedByTheTimeOfItsArrival() {
    heartbeat();
    follower.core().receive(follower.now() + MIN, 77, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server("c"), 1, 1, true));
    assertTrue(follower.turn().voteAnswer(77).voteGranted());
  }

  @Test
  void aCandidateDoesNotGiveWayToOneWithAShorterLog() {
    CoreBench candidate = CoreBench.of(List.of("0", "a", "b"), 1, 1, 1);
    Ready.SendVote asked = candidate.passToDeadline().votesAsked().get(0);
    candidate.core().receive(candidate.now(), 77, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server("0"), 1, 1, true));
    assertEquals(2, candidate.answer(asked, 1, true).votesAsked().size());
  }

  @Test
  void learnersAreNotAskedForVotes() {
    CoreBench candidate = CoreBench.with(options -> options, List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("l", MemberRole.LEARNER, 0)), 1, 1);
    assertEquals(List.of("b"), candidate.campaign().stream().map(vote -> vote.message().to().name()).toList());
  }

  @Test
  void failedElectionsAreForgottenOnceTheServerHasWon() {
    follower.campaign();
    follower.sync().elected().sync().pass(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    assertTrue(follower.wins(9, "c", 9, 8));
    assertWaits(1);
  }

  /** Another cluster may still call it a member, and it would found a rival. */
  @Test
  void evenTheOnlyVoterListensAsLongAsItWasTold() {
    CoreBench alone = CoreBench.of(List.of("a"), 1, 1);
    alone.core().campaignNotBefore(alone.now() + 300);
    assertFalse(alone.pass(299).sync().core().isLeader());
    assertTrue(alone.pass(1).sync().core().isLeader());
  }

  private static void meetsAMajorityAtItsStart(CoreBench server) {
    server.core().members().announce();
    server.core().receive(server.now(), 7,
      new JoinRequest(CoreBench.CLUSTER, CoreBench.server("b"), "at-b", List.of()));
  }

  @Test
  void serversThatStartTogetherCampaignInTurnWithoutAnElectionTimeout() {
    List<Long> waits = new ArrayList<>();
    for (int priority : List.of(9, 0)) {
      CoreBench server = CoreBench.with(options -> options.setPriority(priority), List.of(
        CoreBench.member("a", MemberRole.VOTER, priority), CoreBench.member("b", MemberRole.VOTER, 5),
        CoreBench.member("c", MemberRole.VOTER, 5)), 1, 1);
      meetsAMajorityAtItsStart(server);
      long start = server.now();
      for (int i = 0; i < 100 && server.votesAsked().isEmpty(); i++) {
        server.passToDeadline();
      }
      waits.add(server.now() - start);
    }
    assertEquals(List.of(0L, 2 * TURN), waits);
  }

  /** The other campaign may take longer than a turn, and a rival would split the vote. */
  @Test
  void aServerThatHasGrantedAPreVoteGivesUpItsTurn() {
    meetsAMajorityAtItsStart(follower);
    assertTrue(preVoteGranted("c"));
    assertWaits(1);
  }
}
