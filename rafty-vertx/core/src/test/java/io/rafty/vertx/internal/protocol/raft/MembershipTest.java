package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MembershipTest {

  private static final Member A = new Member("a", "a:1", MemberRole.VOTER);
  private static final Member B = new Member("b", "b:1", MemberRole.VOTER);
  private static final Member C = new Member("c", "c:1", MemberRole.LEARNER);

  private final Membership membership = new Membership("a", Optional.empty(), List.of(entry(1, A), entry(4, A, B)));

  private static LogEntry entry(long index, Member... members) {
    return new LogEntry(index, 1, EntryType.CONFIGURATION,
      new Configuration("c1", List.of(members)).toBuffer());
  }

  @Test
  void aServerWithoutAConfigurationKnowsNoMembers() {
    Membership fresh = new Membership("a", Optional.empty(), List.of());
    assertEquals(Configuration.NONE, fresh.current());
    assertEquals(0, fresh.index());
    assertEquals(List.of(), fresh.others());
  }

  @Test
  void theLatestConfigurationIsInForceCommittedOrNot() {
    assertEquals(4, membership.index());
    membership.appended(CoreBench.run(entry(7, A, B, C)));
    assertEquals(7, membership.index());
    assertEquals(List.of(B, C), membership.others());
    assertEquals(List.of("a", "b"), membership.current().voters());
    assertFalse(membership.current().isVoter("c"));
  }

  @Test
  void aCommandChangesNothing() {
    membership.appended(CoreBench.run(CoreBench.entry(5, 1)));
    assertEquals(4, membership.index());
  }

  @Test
  void truncationRestoresTheEarlierConfiguration() {
    long[][] truncatedFromAndInForce = {{8, 7}, {7, 4}, {5, 4}, {4, 1}, {2, 1}, {1, 0}};
    for (long[] row : truncatedFromAndInForce) {
      Membership three = new Membership("a", Optional.empty(), List.of(entry(1, A), entry(4, A, B), entry(7, A, B, C)));
      three.truncatedFrom(row[0]);
      assertEquals(row[1], three.index(), "truncated from " + row[0]);
    }
  }

  @Test
  void anAppliedConfigurationIsKept() {
    membership.appended(CoreBench.run(entry(7, A, B, C)));
    membership.applied(6);
    membership.truncatedFrom(7);
    assertEquals(4, membership.index(), "4 was applied, and is still there");
  }

  /** The log reports only its last two configurations. There may have been others since the snapshot. */
  @Test
  void afterARestartTheMembersBetweenTheSnapshotAndTheLastTwoChangesAreUnknown() {
    Configuration old = new Configuration("c1", List.of(A));
    Optional<SnapshotMeta> snapshot = Optional.of(new SnapshotMeta(9, 1, old, 4));
    Membership gap = new Membership("a", snapshot, List.of(entry(20, A, B), entry(30, A, B, C)));
    gap.applied(15);
    assertEquals(Configuration.NONE, gap.at(15), "entry 12 may have changed the members");
    assertFalse(gap.at(20).members().isEmpty());
    assertFalse(gap.inState(11).members().isEmpty(), "what is applied is known all the same");
    Membership whole = new Membership("a", snapshot, List.of(entry(20, A, B)));
    assertFalse(whole.at(15).members().isEmpty(), "there was no other change");
    whole.truncatedFrom(20);
    assertEquals(old, whole.current());
  }

  @Test
  void aMemberIsReachedWhereItWasLastFound() {
    assertEquals("b:1", membership.addressOf(B));
    membership.met(B.serverId(), "b:2");
    assertEquals("b:2", membership.addressOf(B));
    membership.met(B.serverId(), "b:1");
    assertEquals("b:1", membership.addressOf(B), "it has come back");
  }

  /** The address of another server leads here. As the leader, this server would deny it to that one forever. */
  @Test
  void aServerThatReachesItselfAtAnotherAddressHasNotMoved() {
    membership.met(A.serverId(), "b:1");
    assertEquals("a:1", membership.addressOf(A));
  }

  @Test
  void anotherIncarnationOfAMemberIsNotTheMember() {
    membership.met(CoreBench.server("b"), "b:2");
    assertEquals("b:1", membership.addressOf(B));
  }

  @Test
  void theAddressOfANonMemberIsNotRemembered() {
    membership.met(CoreBench.server("x"), "x:2");
    assertEquals("x:1", membership.addressOf(new Member("x", "x:1", MemberRole.VOTER)));
  }

  @Test
  void aNewerAddressInTheLogWins() {
    membership.met(B.serverId(), "b:2");
    membership.appended(CoreBench.run(entry(7, A, B.at("b:2"))));
    assertEquals("b:2", membership.addressOf(B.at("b:2")));
    membership.appended(CoreBench.run(entry(8, A, B.at("b:3"))));
    assertEquals("b:3", membership.addressOf(B.at("b:3")));
  }

  @Test
  void aChangeOfOtherMembersKeepsTheAddressWhereOneWasFound() {
    membership.met(B.serverId(), "b:2");
    membership.appended(CoreBench.run(entry(7, A, B, C)));
    assertEquals("b:2", membership.addressOf(B));
  }

  @Test
  void aMemberThatWasFoundAtItsAddressInTheLogMovesWithTheLog() {
    membership.met(B.serverId(), "b:1");
    membership.appended(CoreBench.run(entry(7, A, B.at("b:2"))));
    assertEquals("b:2", membership.addressOf(B.at("b:2")));
  }

  @Test
  void aSnapshotReplacesAllConfigurationsThatItCovers() {
    SnapshotMeta meta = new SnapshotMeta(9, 1, new Configuration("c1", List.of(A, C)), 7);
    membership.resetTo(meta);
    assertEquals(meta, membership.snapshot(9, 1));
    Membership restarted = new Membership("a", Optional.of(meta), List.of(entry(1, A), entry(4, A, B)));
    assertEquals(meta.configuration(), restarted.current());
  }

  @Test
  void onlyTheVotersOfThePreviousConfigurationVotedBefore() {
    assertTrue(membership.votedBefore(A.serverId()));
    assertFalse(membership.votedBefore(B.serverId()));
    assertFalse(membership.votedBefore(A.in(2).serverId()), "another incarnation");
  }

  /** Only a server that has never voted may join again with its data folder. */
  @Test
  void aServerHasNeverVotedIfTheLogKnowsItAsALearnerOrNotAtAll() {
    assertTrue(membership.neverVoted(C.serverId()));
    membership.appended(CoreBench.run(entry(7, A, B.as(MemberRole.LEARNER), C)));
    assertTrue(membership.neverVoted(C.serverId()));
    assertFalse(membership.neverVoted(B.serverId()), "it was a voter before");
    assertTrue(membership.neverVoted(C.in(2).serverId()), "the vote was that of another incarnation");
  }

  private static LogEntry skip(long index, Long... skipped) {
    return new LogEntry(index, 1, EntryType.CONFIGURATION,
      new Configuration("c1", List.of(A, B)).skipping(List.of(skipped)).toBuffer());
  }

  /** The follower would apply the entry, and its state would differ from that of the others. */
  @Test
  void aFollowerIsNotToldThatASkippedEntryIsCommittedBeforeItHasTheDecision() {
    membership.appended(CoreBench.run(skip(10, 6L)));
    membership.appended(CoreBench.run(skip(20, 6L, 15L)));
    long[][] matchingAndCommittedAndTold = {
      {7, 25, 5}, {9, 25, 5}, {9, 3, 3}, {10, 25, 14}, {19, 25, 14}, {20, 25, 25}};
    for (long[] row : matchingAndCommittedAndTold) {
      assertEquals(row[2], membership.commitFor(row[0], row[1]), "the follower has the entries up to " + row[0]);
    }
  }

  @Test
  void aTruncatedDecisionToSkipHoldsNoFollowerBack() {
    membership.appended(CoreBench.run(skip(10, 6L)));
    membership.appended(CoreBench.run(skip(20, 6L, 15L)));
    membership.truncatedFrom(20);
    assertEquals(19, membership.commitFor(19, 19));
    assertEquals(5, membership.commitFor(9, 19), "the earlier decision remains");
  }

  /** The log reports only its last two configurations, which repeat the decision. */
  @Test
  void afterARestartADecisionToSkipIsKnownFromTheSnapshot() {
    SnapshotMeta meta = new SnapshotMeta(12, 1, Configuration.fromBuffer(skip(10, 6L).data()), 10);
    Membership restarted = new Membership("a", Optional.of(meta), List.of(skip(20, 6L), skip(30, 6L)));
    assertEquals(15, restarted.commitFor(15, 15), "a follower with entry 15 has the decision");
  }

  /** The log reports only its last two configurations. The others are met again while the log is replayed. */
  @Test
  void aSnapshotDuringAReplayNamesTheMembersThatWereInForceAtItsEnd() {
    SnapshotMeta last = new SnapshotMeta(9, 1, new Configuration("c1", List.of(A)), 4);
    Membership restarted = new Membership("a", Optional.of(last), List.of(entry(20, A, B), entry(30, A, B, C)));
    assertEquals(new SnapshotMeta(11, 1, last.configuration(), 4), restarted.snapshot(11, 1));

    restarted.reached(CoreBench.run(entry(12, A, C)));

    assertEquals(new SnapshotMeta(12, 1, new Configuration("c1", List.of(A, C)), 12), restarted.snapshot(12, 1));
    assertNotEquals(List.of(A, C), restarted.inState(11).members(), "entry 12 is not applied yet");
  }

  @Test
  void aDecisionToSkipThatASnapshotHasReplacedHoldsNoFollowerBack() {
    membership.appended(CoreBench.run(skip(10, 6L)));
    membership.resetTo(new SnapshotMeta(8, 2, new Configuration("c1", List.of(A, B)), 4));
    assertEquals(9, membership.commitFor(9, 9));
  }
}
