package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The state that every server has, whatever its role. */
class ReplicaTest {

  private static final Configuration MEMBERS = new Configuration(CoreBench.CLUSTER, List.of(
    CoreBench.member("a", MemberRole.VOTER, 0), CoreBench.member("b", MemberRole.VOTER, 0)));

  private static Replica replica(RaftOptions options, RecoveredLog recovered, long seed) {
    return new Replica(options.setNodeId("a").setAddress("at-a"), recovered, Optional.empty(), 0,
      new SplittableRandom(seed), 0);
  }

  /** The snapshot is written first, and the power may fail before the hard state is. */
  @Test
  void aServerIsInNoEarlierTermThanTheLastEntryOfItsLog() {
    HardState old = new HardState(CoreBench.ME, CoreBench.CLUSTER, 3, CoreBench.server("b"));
    Replica replica = replica(new RaftOptions(), new RecoveredLog(old, 9, 5, 9, List.of(), List.of()), 1);
    assertEquals(5, replica.term());
    assertEquals(ServerId.NONE, replica.votedFor(), "the vote was for term 3");
    assertEquals(3, replica(new RaftOptions(), new RecoveredLog(old, 9, 3, 9, List.of(), List.of()), 1).term());
  }

  @Test
  void everyEmptyDiskBeginsANewIncarnation() {
    RecoveredLog empty = new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of());
    ServerId one = replica(new RaftOptions(), empty, 1).self();
    assertEquals("a", one.name());
    assertTrue(one.incarnation() > 0);
    assertNotEquals(one, replica(new RaftOptions(), empty, 2).self());
  }

  /** Section 5.2: random timeouts make split votes rare. A witness would have to hand over at once. */
  @Test
  void electionTimeoutsCoverTheWholeRangeAndThoseOfAWitnessAreLonger() {
    RecoveredLog empty = new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of());
    UnaryOperator<RaftOptions> shortRange = options -> options.setMinElectionTimeout(200).setMaxElectionTimeout(202);
    Replica voter = replica(shortRange.apply(new RaftOptions()), empty, 1);
    Replica witness = replica(shortRange.apply(new RaftOptions().setWitness(true)), empty, 1);
    assertEquals(List.of(200L, 201L, 202L), timeouts(voter));
    assertEquals(List.of(604L, 605L, 606L), timeouts(witness));
  }

  private static List<Long> timeouts(Replica replica) {
    return LongStream.range(0, 100).map(each -> replica.electionTimeout()).distinct().sorted().boxed().toList();
  }

  /** Figure 2: a later leader may replace uncommitted entries, and with them the configuration. */
  @Test
  void aReplacedConfigurationIsNoLongerInForce() {
    CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    LogEntry more = new LogEntry(2, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer());
    server.append(1, "b", 1, 1, 0, more);
    assertEquals(List.of("a", "b"), server.core().state().configuration().voters());
    server.append(2, "c", 1, 1, 0, CoreBench.entry(2, 2));
    assertEquals(List.of("a", "b", "c"), server.core().state().configuration().voters());
  }

  /** Section 7: a snapshot has the latest configuration that it covers, not a later one from the log. */
  @Test
  void aSnapshotNamesTheMembersThatWereInForceAtItsEnd() {
    CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1);
    server.append(1, "b", 2, 1, 3, new LogEntry(3, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer()));
    server.sync();
    server.core().appliedState().appliedTo(2);
    assertEquals(1, server.core().snapshots().next().configurationIndex());
    server.core().appliedState().appliedTo(3);
    assertEquals(new SnapshotMeta(3, 1, MEMBERS, 3), server.core().snapshots().next());
  }

  /** Entries that all servers have applied would only take memory. */
  @Test
  void entriesThatNoServerLacksAreNotKeptInMemory() {
    CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
    long index = leader.propose(Buffer.buffer("x"));
    leader.followedBy("b");
    leader.core().appliedState().appliedTo(index);
    leader.turn();
    assertTrue(leader.core().appliedState().inMemory(index).isPresent(), "c lacks it");
    leader.passToDeadline().followedBy("c");
    leader.turn();
    assertFalse(leader.core().appliedState().inMemory(index).isPresent());
  }

  private static CoreBench as(Member self) {
    return CoreBench.with(UnaryOperator.identity(), List.of(self, CoreBench.member("b", MemberRole.VOTER, 0)), 1, 1);
  }

  /** A learner has no vote, and a new incarnation has lost the promises of the old one. */
  @Test
  void neitherALearnerNorANewIncarnationOfAVoterCampaigns() {
    Member voter = CoreBench.member("a", MemberRole.VOTER, 0);
    for (Member self : List.of(voter.in(2), voter.as(MemberRole.LEARNER))) {
      CoreBench server = as(self);
      assertEquals(Role.LEARNER, server.core().state().role());
      server.pass(10_000);
      assertEquals(List.of(), server.votesAsked(), self::toString);
    }
    assertEquals(1, as(voter).passToDeadline().votesAsked().size());
  }

  @Test
  void aLeaderThatHasMovedWritesItsNewAddressIntoTheLog() {
    CoreBench leader = as(CoreBench.member("a", MemberRole.VOTER, 0).at("where it was")).elected();
    leader.followedBy("b").leads(500, "b");
    assertEquals("at-a", leader.core().state().configuration().member("a").orElseThrow().address());
  }

  @Test
  void itsStateNamesItsLeaderAndItsVoteIfItHasAny() {
    CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    assertEquals(Optional.empty(), server.core().state().leaderId());
    assertEquals(Optional.empty(), server.core().state().votedFor());
    server.vote(2, "c", 1, 1);
    server.append(2, "c", 1, 1, 0);
    assertEquals(Optional.of("c"), server.core().state().leaderId());
    assertEquals(Optional.of("c"), server.core().state().votedFor());
  }

  @Test
  void aShortRequestTimeoutLeavesThreeQuartersForTheOperation() {
    RecoveredLog empty = new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of());
    assertEquals(1500, replica(new RaftOptions().setRequestTimeout(2000), empty, 1).operationDeadline());
  }

  /** It is catching up with a cluster that was recovered from another one. */
  @Test
  void aServerReportsItsOwnClusterWhileItsLogEndsWithTheOldOne() {
    CoreBench server = CoreBench.of(List.of("a", "b"), 1, 1);
    server.append(1, "b", 1, 1, 1, new LogEntry(2, 1, EntryType.CONFIGURATION, MEMBERS.of("old").toBuffer()));
    assertEquals(MEMBERS, server.core().state().configuration());
  }

  /** A configuration of many members is large, and a cluster may change its members for years. */
  @Test
  void aParsedConfigurationIsCachedOnlyForOneTurn() {
    Replica replica = replica(new RaftOptions(), new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of()), 1);
    EncodedEntryRange entry = CoreBench.run(new LogEntry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer()));
    Configuration first = replica.membership().read(entry);
    assertSame(first, replica.membership().read(entry));
    replica.drain(Long.MAX_VALUE);
    assertNotSame(first, replica.membership().read(entry));
  }
}
