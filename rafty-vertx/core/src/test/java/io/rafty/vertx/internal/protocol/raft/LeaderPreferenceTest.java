package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** To which server the leader 'a', of priority 1, hands over. */
class LeaderPreferenceTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  /** The bits by which a follower names the voters that it cannot call. */
  private static final long A = 1;
  private static final long B = 2;
  private static final long C = 4;

  private CoreBench leader;

  private void leads(Member... others) {
    leads(UnaryOperator.identity(), CoreBench.member("a", MemberRole.VOTER, 1), others);
  }

  private void leads(UnaryOperator<RaftOptions> options, Member self, Member... others) {
    leader = CoreBench.with(limits -> options.apply(limits.setPriority(self.priority())),
      Stream.concat(Stream.of(self), Stream.of(others)).toList(), 1, 1).elected();
  }

  private static Member voter(String id, int priority) {
    return CoreBench.member(id, MemberRole.VOTER, priority);
  }

  /** The server to which the leader hands over, and after how many milliseconds, while these followers answer. */
  private String successor(long within, String... answering) {
    long began = leader.now();
    while (!leader.leadership().transferring()) {
      if (leader.now() - began >= within) {
        return "nobody";
      }
      leader.followedBy(answering).passToDeadline();
    }
    return assertThrows(RejectedException.class, () -> leader.propose(Buffer.buffer("x")))
      .leaderId() + " after " + (leader.now() - began);
  }

  /** The wait begins at the first heartbeat. */
  @Test
  void aVoterOfHigherPriorityTakesOverOnceItHasKeptUpForAnElectionTimeout() {
    leads(voter("b", 2), voter("c", 1));
    assertEquals("b after 1100", successor(5 * TIMEOUT, "b", "c"));
  }

  @Test
  void successorsAreOrderedByHealthAndThenByPriority() {
    leads(voter("b", 0), voter("c", 9), voter("d", 1), CoreBench.member("e", MemberRole.WITNESS, 0));
    leader.leads(2 * TIMEOUT, "b", "d", "e");
    assertEquals(List.of("d", "b", "c"), leader.core().successors());
  }

  @Test
  void ofSeveralVotersTheOneOfTheHighestPriorityTakesOver() {
    leads(voter("b", 2), voter("c", 4), voter("d", 3));
    assertEquals("c after 1100", successor(5 * TIMEOUT, "b", "c", "d"));
  }

  @Test
  void aVoterOfEqualOrLowerPriorityDoesNotTakeOver() {
    leads(voter("b", 1), voter("c", 0));
    assertEquals("nobody", successor(5 * TIMEOUT, "b", "c"));
  }

  @Test
  void neitherAWitnessNorALearnerTakesOver() {
    leads(CoreBench.member("b", MemberRole.WITNESS, 9), CoreBench.member("c", MemberRole.LEARNER, 9), voter("d", 1));
    assertEquals("nobody", successor(5 * TIMEOUT, "b", "d"));
  }

  @Test
  void theLeaderDoesNotWaitForAServerThatIsDown() {
    leads(voter("b", 9), voter("c", 1));
    leader.followedBy("b", "c");
    assertEquals("nobody", successor(5 * TIMEOUT, "c"), "b had everything, and is down");
    assertEquals("b after 1100", successor(5 * TIMEOUT, "b", "c"), "it is back");
  }

  /** Each attempt delays requests. */
  @Test
  void aServerThatFailsToTakeOverIsNotAskedAgainForLong() {
    leads(voter("b", 2), voter("c", 1));
    assertEquals("b after 1100", successor(5 * TIMEOUT, "b", "c"));
    leader.leads(TIMEOUT, "b", "c");
    assertEquals("b after 19000", successor(25 * TIMEOUT, "b", "c"));
  }

  @Test
  void aLeaderWhoseStateDiffersHandsOverToAVoterThatHasTheStateOfTheMajority() {
    leads(voter("b", 1), voter("c", 0), voter("d", 1), voter("e", 0));
    leader.core().appliedState().compared(Map.of("a", true, "b", true, "c", false));
    assertEquals("c after 100", successor(TIMEOUT, "b", "c", "d"));
  }

  /** It would hand leadership back, and take it again. */
  @Test
  void aVoterWhoseStateDiffersDoesNotTakeOverByItsPriority() {
    leads(voter("b", 9), voter("c", 0));
    leader.core().appliedState().compared(Map.of("a", false, "b", true, "c", false));
    assertEquals("nobody", successor(5 * TIMEOUT, "b", "c"));
  }

  /** A witness has no state machine, and rejects requests. */
  @Test
  void aWitnessHandsOverAtOnceToAnyVoter() {
    leads(options -> options.setWitness(true), CoreBench.member("a", MemberRole.WITNESS, 1), voter("b", 0),
      voter("c", 0));
    assertEquals("b after 100", successor(5 * TIMEOUT, "b"));
  }

  /** Requests wait for its disk, although the other servers have all entries. */
  @Test
  void aLeaderWithAStalledDiskHandsOverToAServerWithAWorkingDisk() {
    leads(voter("b", 0), voter("c", 0), voter("d", 0));
    leader.leads(2 * TIMEOUT, "b", "c", "d");
    leader.propose(Buffer.buffer("x"));
    long began = leader.now();
    while (!leader.leadership().transferring()) {
      leader.turn().taken().stream().filter(each -> each instanceof Ready.SendAppend append && append.to().equals("c"))
        .forEach(each -> leader.stored((Ready.SendAppend) each));
      leader.pass(10);
    }
    assertEquals("c after 0", successor(0));
    long waited = leader.now() - began;
    assertTrue(waited > RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT && waited < TIMEOUT, () -> waited + " ms");
  }

  /** Without a target from the operator, requests should wait as little as possible. */
  @Test
  void withoutATargetItPicksTheHighestPriorityAmongUpToDateVoters() {
    leads(voter("b", 9), voter("c", 2), voter("d", 3), voter("e", 9));
    leader.followedBy("b", "c", "d");
    leader.propose(Buffer.buffer("x"));
    leader.followedBy("c", "d");
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer());
    assertEquals("d after 0", successor(0));
  }

  @Test
  void ofEqualVotersItPicksTheOneWithTheLongestLog() {
    leads(voter("b", 0), voter("c", 0), voter("d", 0));
    leader.followedBy("b", "c", "d").propose(Buffer.buffer("x"));
    leader.followedBy("c").request(CommandRequest.Kind.TRANSFER, Buffer.buffer());
    assertEquals("c after 0", successor(0));
  }

  /** If all disks are slow from time to time, leadership would move in circles. */
  @Test
  void aNewLeaderDoesNotHandOverBecauseOfItsDisk() {
    leads(voter("b", 0), voter("c", 0));
    leader.followedBy("b", "c").propose(Buffer.buffer("x"));
    for (long passed = 0; passed < TIMEOUT; passed += 100) {
      leader.turn().appendsTo("c").forEach(leader::stored);
      leader.pass(100);
    }
    assertEquals("nobody", successor(0));
  }

  @Test
  void keepingUpInAnEarlierTermDoesNotCount() {
    leads(voter("b", 2), voter("c", 1));
    assertEquals("nobody", successor(TIMEOUT / 2, "b", "c"));
    leader.append(3, "c", 2, 2, 2);
    leader.sync().elected();
    assertEquals("b after 1100", successor(5 * TIMEOUT, "b", "c"));
  }

  /** Ten commands arrive in each heartbeat interval, and the disk of 'b' is always so many entries behind. */
  private boolean takesOverUnderLoad(int behind) {
    leads(options -> options.setMaxAppendsInFlight(32), voter("a", 1), voter("b", 2), voter("c", 0));
    Leadership leadership = leader.followedBy("b", "c").leadership();
    for (long passed = 0; passed < 2 * TIMEOUT && !leadership.transferring(); passed += 10) {
      long durable = Math.max(2, leader.propose(Buffer.buffer("x")) - behind);
      leader.sync().taken().stream().map(Ready.SendAppend.class::cast).forEach(each -> {
        if (each.to().equals("b")) {
          leader.stored(each, durable);
        } else {
          leader.stored(each);
        }
      });
      leader.pass(10);
    }
    return leadership.transferring();
  }

  @Test
  void underLoadAVoterKeepsUpIfItIsLessThanAHeartbeatBehind() {
    assertTrue(takesOverUnderLoad(5));
    assertFalse(takesOverUnderLoad(15));
  }

  @Test
  void aVoterOfHigherPriorityWaitsUntilAMembershipChangeIsCommitted() {
    leads(voter("b", 2), voter("c", 0), voter("d", 0), voter("e", 0));
    leader.followedBy("b", "c", "d").removeProved("e");
    for (int beat = 0; beat < 15; beat++) {
      leader.sync().taken().stream().map(Ready.SendAppend.class::cast)
        .forEach(each -> leader.stored(each, each.to().equals("b") ? 4 : 3));
      leader.passToDeadline();
    }
    assertEquals("nobody", successor(0));
    assertTrue(successor(2 * TIMEOUT, "b", "c").startsWith("b after"));
  }

  @Test
  void aWitnessAsksOneVoterAfterTheOtherAndThenPauses() {
    leads(options -> options.setWitness(true), CoreBench.member("a", MemberRole.WITNESS, 0), voter("b", 2),
      voter("c", 1));
    assertEquals("b after 100", successor(TIMEOUT, "b", "c"));
    leader.leads(TIMEOUT, "b", "c");
    assertEquals("c after 0", successor(TIMEOUT, "b", "c"));
    leader.leads(TIMEOUT, "b", "c");
    assertEquals("b after 500", successor(TIMEOUT, "b", "c"));
  }

  @Test
  void aLeaderThatStillRestoresASnapshotHandsOver() {
    leader = CoreBench.of(List.of("a", "b", "c"), 2, 1, 1);
    leader.core().snapshots().installed(7, new SnapshotMeta(2, 2, leader.core().state().configuration(), 1));
    leader.sync();
    assertEquals("", leader.note(), "most snapshots are restored at once");
    leader.elected();
    assertEquals("restoring the leader's snapshot", leader.note());
    assertEquals("b after 100", successor(TIMEOUT, "b"));
  }

  @Test
  void aLeaderThatNoQuorumCanCallHandsOverEvenToALowerPriority() {
    leads(voter("b", 0), voter("c", 0));
    List.of("b", "c").forEach(follower -> leader.cannotCall(follower, A));
    assertEquals("b after 4100", successor(10 * TIMEOUT, "b", "c"));
  }

  @Test
  void aShortFailureOfTheCallsToTheLeaderMovesNothing() {
    leads(voter("b", 1), voter("c", 1));
    List.of("b", "c").forEach(follower -> leader.cannotCall(follower, A));
    assertEquals("nobody", successor(3 * TIMEOUT, "b", "c"));
    leader.cannotCall("c", 0);
    assertEquals("nobody", successor(30 * TIMEOUT, "b", "c"));
  }

  @Test
  void theLeaderStaysIfNobodyCanBeCalled() {
    leads(voter("b", 1), voter("c", 1));
    leader.cannotCall("b", A | C);
    leader.cannotCall("c", A | B);
    assertEquals("nobody", successor(30 * TIMEOUT, "b", "c"));
  }

  @Test
  void theLeaderStaysIfTheFollowerThatCannotCallItCouldNotBeElected() {
    leads(voter("b", 1), voter("c", 1));
    leader.cannotCall("b", A);
    assertEquals("nobody", successor(30 * TIMEOUT, "b"));
  }

  @Test
  void aVoterThatNoQuorumCanCallIsPassedOverDespiteItsPriority() {
    leads(voter("b", 9), voter("c", 0), voter("d", 1), voter("e", 0));
    List.of("c", "d", "e").forEach(follower -> leader.cannotCall(follower, A | B));
    assertEquals("d after 4100", successor(10 * TIMEOUT, "b", "c", "d", "e"));
  }

  private void leadsWhilePreparing(Member... others) {
    leads(others);
    leader.core().appliedState().machineFitness(LeaderFitness.PREPARING);
  }

  @Test
  void aPreparingLeaderHandsOverToAFitVoterWhateverItsPriority() {
    leadsWhilePreparing(voter("b", 9), voter("c", 9), voter("d", 0));
    leader.reports("b", LeaderFitness.PREPARING.encodeWith(0));
    leader.reports("c", LeaderFitness.HANDS_OVER.encodeWith(0));
    assertEquals("d after 1100", successor(5 * TIMEOUT, "b", "c", "d"));
    leader.leads(TIMEOUT, "b", "c", "d");
    assertEquals("d after 4000", successor(25 * TIMEOUT, "b", "c", "d"), "a failed transfer is soon repeated");
  }

  @Test
  void aPreparingLeaderDoesNotHandOverToADivergedUnreachableOrSlowVoter() {
    leadsWhilePreparing(voter("b", 0), voter("c", 0), voter("d", 0));
    leader.core().appliedState().compared(Map.of("a", false, "b", true));
    List.of("b", "d").forEach(follower -> leader.cannotCall(follower, C));
    leader.reports("d", LeaderFitness.FIT.encodeWith(TIMEOUT));
    assertEquals("nobody", successor(10 * TIMEOUT, "b", "c", "d"));
  }

  @Test
  void aPreparingLeaderStaysWhileAnOperatorChoosesTheStateToKeep() {
    leadsWhilePreparing(voter("b", 0), voter("c", 0));
    leader.core().appliedState().comparedWithoutMajority();
    assertEquals("nobody", successor(5 * TIMEOUT, "b", "c"));
  }

  @Test
  void anOperatorMayChooseTheStateOfAPreparingVoter() {
    leads(voter("b", 0), voter("c", 0));
    leader.reports("b", LeaderFitness.PREPARING.encodeWith(0));
    leader.followedBy("b", "c").core().appliedState().comparedWithoutMajority();
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer("b"));
    assertEquals("b after 0", successor(0));
  }

  @Test
  void stretchedTimeoutsDoNotHideADelayJustAboveTheConfiguredTimeout() {
    leads(options -> options.setMinElectionTimeout(1_000).setMaxElectionTimeout(2_000), voter("a", 1), voter("b", 0),
      voter("c", 0));
    leader.core().stretched(leader.now(), 2);
    leader.core().appliedState().machineFitness(LeaderFitness.PREPARING);
    leader.reports("b", 501);
    assertEquals("nobody", successor(10 * TIMEOUT, "b"));
  }

  /** The voter would hand the leadership back as soon as the leader has caught up. */
  @Test
  void aSlowLeaderHandsOverToAPreparingVoterOnlyIfItIsPreparingToo() {
    leads(voter("b", 0), voter("c", 0));
    leader.reports("b", LeaderFitness.PREPARING.encodeWith(0));
    leader.core().appliedState().delay(10 * TIMEOUT);
    assertEquals("nobody", successor(5 * TIMEOUT, "b"));
    leader.core().appliedState().machineFitness(LeaderFitness.PREPARING);
    assertTrue(successor(5 * TIMEOUT, "b").startsWith("b after"));
  }

  @Test
  void aLeaderThatCannotServeHandsOverToAPreparingVoter() {
    leads(voter("b", 0), voter("c", 0));
    leader.reports("b", LeaderFitness.PREPARING.encodeWith(0));
    leader.core().appliedState().compared(Map.of("a", true, "b", false));
    assertEquals("b after 100", successor(TIMEOUT, "b"));
  }

  @ParameterizedTest
  @EnumSource(names = {"PREPARING", "HANDS_OVER"})
  void aLeaderThatCannotWaitNamesAnUnfitVoterIfTheFitVoterLacksEntries(LeaderFitness fitness) {
    leads(voter("b", 0), voter("c", 0));
    leader.reports("b", fitness.encodeWith(0));
    leader.followedBy("b", "c").propose(Buffer.buffer("x"));
    LeaderPreference preference = leader.followedBy("b").leadership().preference();
    assertEquals(Optional.of("c"), preference.best());
    assertEquals(Optional.of("b"), preference.bestWithWholeLog());
  }
}
