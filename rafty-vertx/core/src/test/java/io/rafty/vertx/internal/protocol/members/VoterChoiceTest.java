package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.CommandRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which members the leader 'a' lets vote, and which it removes. A member's id begins with its zone, if it has a
 * zone.
 */
class VoterChoiceTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final long GONE = DerivedProtocolTimeout.GONE.millis(new RaftOptions());

  private final RaftOptions settings = new RaftOptions();
  private final List<String> alive = new ArrayList<>();
  private CoreBench leader;

  private static Member member(String id, MemberRole role) {
    return CoreBench.member(id, role, 0).placed(id.contains("-") ? id.substring(0, id.indexOf('-')) : "", false);
  }

  private static Member voter(String id) {
    return member(id, MemberRole.VOTER);
  }

  private static Member learner(String id) {
    return member(id, MemberRole.LEARNER);
  }

  private static Member preferred(String id) {
    return CoreBench.member(id, MemberRole.LEARNER, 1).placed(learner(id).zone(), false);
  }

  /** The leader has the highest priority, so it never hands over. Members whose ids end with '!' never answer. */
  private void leads(Member... others) {
    List<Member> members = new ArrayList<>(List.of(others));
    members.stream().map(Member::id).filter(id -> !id.endsWith("!")).forEach(alive::add);
    members.add(CoreBench.member("a", MemberRole.VOTER, 2).placed(settings.getZone(), false));
    leader = CoreBench.with(options -> options.setPriority(2).setZone(settings.getZone())
      .setMaxVoters(settings.getMaxVoters()).setRemoveUnreachableAfter(settings.getRemoveUnreachableAfter()), members,
      1, 1).elected();
    pass(TIMEOUT / 2);
  }

  private void pass(long millis) {
    String[] followers = alive.toArray(String[]::new);
    assertTrue(leader.followedBy(followers).leads(millis, followers).core().isLeader());
  }

  private void votersAre(String... ids) {
    assertEquals(List.of(ids), leader.core().state().configuration().voters());
  }

  private boolean isMember(String id) {
    return leader.core().state().configuration().member(id).isPresent();
  }

  @Test
  void aFreeVoteGoesToAServerWithTheStateThenByPriorityThenToTheOldest() {
    settings.setMaxVoters(3);
    leads(CoreBench.member("b", MemberRole.WITNESS_LEARNER, 1), learner("c").since(9), learner("d").since(8),
      preferred("e").since(10));
    votersAre("a", "d", "e");
  }

  @Test
  void aVoteMovesOnlyOnceItsVoterHasBeenSilentForAnElectionTimeout() {
    settings.setMaxVoters(3);
    leads(voter("b"), voter("c"), preferred("d"));
    alive.remove("c");
    pass(TIMEOUT * 3 / 4);
    votersAre("a", "b", "c");
    pass(TIMEOUT);
    votersAre("a", "b", "d");
  }

  @Test
  void oneSilentVoterOfFiveKeepsItsVoteButTwoDoNot() {
    settings.setMaxVoters(5);
    leads(voter("b"), voter("c"), voter("d"), voter("e!"));
    pass(2 * TIMEOUT);
    votersAre("a", "b", "c", "d", "e!");
    alive.remove("d");
    pass(2 * TIMEOUT);
    votersAre("a", "b", "c");
  }

  @Test
  void aRemovedVoterPassesItsVoteOnInTheSameChange() {
    settings.setMaxVoters(3);
    leads(voter("b"), voter("c"), learner("d"));
    long call = leader.remove("c");
    pass(0);
    assertEquals(List.of("a", "b", "d"),
      Configuration.fromBuffer(((Ready.OperationReply) leader.reply(call)).result()).voters());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aVoterThatHasBecomeAReadReplicaLosesItsVoteAndNoReadReplicaGetsOne(int maxVoters) {
    settings.setMaxVoters(maxVoters);
    leads(voter("b"), voter("c").placed("", true), learner("d").placed("", true));
    votersAre("a", "b");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aZoneKeepsItsVoterRatherThanGiveTheVoteToABetterLearner(int maxVoters) {
    settings.setMaxVoters(maxVoters).setZone("x");
    leads(voter("x-1"), voter("y-2"), preferred("y-1"), learner("z-1"));
    votersAre(maxVoters == 0 ? new String[] {"a", "x-1", "y-1", "y-2", "z-1"} : new String[] {"a", "y-2", "z-1"});
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void inAZoneAFreeVoteGoesToAServerWithTheStateThenByPriorityThenToTheOldest(int maxVoters) {
    settings.setMaxVoters(maxVoters).setZone("x");
    leads(voter("y-1"), CoreBench.member("z-1", MemberRole.WITNESS_LEARNER, 1).placed("z", false),
      learner("z-2").since(9), learner("z-3").since(8), preferred("z-4").since(10), voter("y-2"));
    votersAre("a", "y-1", "y-2", "z-3", "z-4");
  }

  /** A restart is no reason to move a vote. */
  @Test
  void withoutMaxVotersZonesMoveNoVoteUntilASilentVoterIsGone() {
    settings.setZone("x");
    leads(voter("y-1"), voter("z-1!"), learner("z-2"));
    pass(2 * TIMEOUT);
    votersAre("a", "y-1", "z-1!");
    pass(GONE);
    votersAre("a", "y-1", "z-2");
  }

  @Test
  void ofTwoVotersInOneZoneTheSilentOneGivesItsVoteUp() {
    settings.setZone("x");
    leads(voter("y-1"), voter("z-1!"), voter("z-2"));
    pass(2 * TIMEOUT);
    votersAre("a", "y-1", "z-2");
  }

  @Test
  void theLeaderKeepsItsVoteWhenItsZoneHasTooMany() {
    settings.setZone("x");
    leads(CoreBench.member("0", MemberRole.VOTER, 2).placed("x", false), voter("y-1"), voter("z-1"));
    votersAre("a", "y-1", "z-1");
  }

  @Test
  void anUnreachableLearnerIsRemovedAfterTheTimeoutAndNotBefore() {
    settings.setMaxVoters(3).setRemoveUnreachableAfter(GONE + 2 * TIMEOUT);
    leads(voter("b"), voter("c"), learner("d!"), learner("e"));
    pass(GONE + TIMEOUT);
    assertTrue(isMember("d!"));
    pass(TIMEOUT);
    assertFalse(isMember("d!"));
    assertTrue(isMember("e"));
  }

  @Test
  void anAnswerDuringTheGracePeriodStartsTheTimeoutAgain() {
    settings.setMaxVoters(1).setRemoveUnreachableAfter(GONE);
    leads(learner("d!"));
    pass(GONE * 3 / 4);
    leader.leads(TIMEOUT / 2, "d!");
    pass(GONE * 3 / 4);
    assertTrue(isMember("d!"));
  }

  /** A lost zone would otherwise shrink the cluster permanently. */
  @Test
  void votersThatWereDemotedWithoutAReplacementStayMembers() {
    settings.setMaxVoters(5).setRemoveUnreachableAfter(GONE);
    leads(voter("b"), voter("c"), voter("d"), voter("e!"));
    alive.remove("d");
    pass(GONE + 2 * TIMEOUT);
    votersAre("a", "b", "c");
    assertTrue(isMember("d") && isMember("e!"));
  }

  /** Four voters tolerate no more failures than three. */
  @Test
  void aFourthVoterIsRemovedWithoutAReplacement() {
    settings.setMaxVoters(0).setRemoveUnreachableAfter(GONE);
    leads(voter("b"), voter("c"), voter("d!"));
    pass(2 * GONE);
    assertFalse(isMember("d!"));
  }

  /** The current leader does not know whether the learners that it has inherited were once voters. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void anInheritedLearnerIsRemovedOnlyIfItIsAReadReplicaOrAVoterHasJoinedAfterIt(int maxVoters) {
    settings.setMaxVoters(maxVoters).setRemoveUnreachableAfter(GONE);
    leads(voter("b").since(5), learner("older!").since(4), learner("same!").since(5), learner("newer!").since(6),
      learner("replica!").since(7).placed("", true));
    pass(GONE + 2 * TIMEOUT);
    assertEquals(List.of("a", "b", "newer!", "same!"),
      leader.core().state().configuration().members().stream().map(Member::id).toList());
  }

  @Test
  void aReadReplicaDoesNotKeepOtherLearnersFromGettingVotes() {
    leads(voter("b"), voter("c"), learner("d"), learner("r").placed("", true));
    votersAre("a", "b", "c", "d");
  }

  @Test
  void anOperatorCannotGiveAReadReplicaAVoteButCanChangeTheOtherMembers() {
    leads(voter("b"), voter("c"), learner("r").placed("", true));
    long promotion = leader.request(CommandRequest.Kind.CHANGE,
      MembershipChange.NONE.adding("r", "at-r").toJson().toBuffer());
    assertTrue(leader.refusal(promotion).getMessage().contains("'r' is a read replica"));
    leader.remove("c");
    pass(0);
    votersAre("a", "b");
  }

  /** After such a move, the cluster would need both of the other voters for a majority. */
  @Test
  void withoutMaxVotersZonesMoveNoVoteWhileAVoterThatWouldStayIsSilent() {
    settings.setZone("x");
    leads(voter("x-1"), voter("y-1!"), learner("z-1"));
    votersAre("a", "x-1", "y-1!");
  }

  @Test
  void withMaxVotersALiveLearnerInAnyZoneIsBetterThanASilentVoter() {
    settings.setMaxVoters(3).setZone("x");
    leads(learner("x-1"), voter("y-1"), voter("z-1!"));
    pass(2 * TIMEOUT);
    votersAre("a", "x-1", "y-1");
  }

  @Test
  void votesAreSpreadAlsoIfThereAreMoreZonesThanVotes() {
    settings.setMaxVoters(3).setZone("x");
    leads(voter("x-1"), voter("y-1"), preferred("z-1"), learner("w-1"));
    votersAre("a", "y-1", "z-1");
  }

  @Test
  void aWitnessKeepsTheVoteOfItsZoneWhileTwoVotersHaveTheState() {
    settings.setMaxVoters(3).setZone("x");
    leads(voter("y-1"), member("z-1", MemberRole.WITNESS), learner("z-2"));
    votersAre("a", "y-1", "z-1");
  }

  @Test
  void zonesDoNotGiveTheVoteOfTheOnlyOtherServerWithTheStateToAWitness() {
    settings.setZone("x");
    leads(voter("y-1!"), member("y-2", MemberRole.WITNESS_LEARNER), member("z-1", MemberRole.WITNESS));
    pass(GONE + TIMEOUT);
    votersAre("a", "y-1!", "z-1");
  }
}
