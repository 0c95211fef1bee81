package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What the leader 'a' of 'a', 'b' and 'c' knows about them, accepts from clients, and keeps in its log. */
class LeadershipTest {

  private static final List<String> THREE = List.of("a", "b", "c");
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final Buffer COMMAND = Buffer.buffer(new byte[1000]);

  private static long commitIndex(CoreBench server) {
    return server.core().state().commitIndex();
  }

  /** The node admits commands by this count. */
  @Test
  void itCountsTheBytesThatAreNotCommitted() {
    long size = new LogEntry(3, 2, EntryType.COMMAND, COMMAND).size();
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected();
    leader.followedBy("b", "c");
    for (int i = 0; i < 3; i++) {
      leader.propose(COMMAND);
    }
    assertEquals(3 * size, leader.core().uncommittedBytes());
    leader.followedBy("b");
    assertEquals(0, leader.core().uncommittedBytes());
  }

  /** Committing its first entry also commits all entries before it (dissertation, section 6.4, step 1). */
  @Test
  void aReadWaitsForTheFirstEntryOfTheTermAndForTheCommitIndex() {
    CoreBench leader = CoreBench.of(THREE, 1, 1, 1, 1).elected();
    leader.core().readIndex(leader.now(), 91);
    leader.passToDeadline().followedBy("b");
    assertEquals(new Ready.ReadReply(91, 4), leader.reply(91), "entry 4 is the first of its term");
    leader.propose(COMMAND);
    leader.followedBy("b");
    leader.core().readIndex(leader.now(), 92);
    leader.followedBy("b");
    assertEquals(new Ready.ReadReply(92, 5), leader.reply(92));
  }

  /** Dissertation, section 6.4.1: during the pause, the others may have elected another leader. */
  @Test
  void aLeaderThatWasPausedAnswersNoReadByItsLease() {
    CoreBench leader = CoreBench.of(options -> options.setLeaseReads(true), THREE, 1, 1).elected().followedBy("b", "c");
    leader.core().readIndex(leader.now(), 91);
    assertTrue(leader.turn().isAnswered(91), "it holds the lease");
    leader.core().readIndex(leader.now() + RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT, 92);
    assertFalse(leader.turn().isAnswered(92));
  }

  /** In term 2, b has stored entry 3. Since then c has replaced it, and a has another entry 3. */
  @Test
  void anAnswerFromAnEarlierTermIsIgnored() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().followedBy("b");
    leader.propose(COMMAND);
    Ready.SendAppend early = leader.sync().appendsTo("b").get(0);
    leader.append(3, "c", 2, 2, 0, CoreBench.entry(3, 3));
    leader.sync().elected().sync();
    leader.answer(early, new AppendEntriesResponse(4, true, 3, 0, 0));
    assertEquals(0, leader.core().followers().get(0).matchIndex());
  }

  /** A follower cannot store more than it was sent. Such an answer is wrong, or belongs to another message. */
  @Test
  void noAnswerAcknowledgesMoreThanWasSent() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().sync();
    Ready.SendAppend first = leader.appendsTo("b").get(0);
    leader.stored(first, 3);
    assertEquals(0, commitIndex(leader));
    leader.stored(first, 2);
    assertEquals(2, commitIndex(leader));
  }

  @Test
  void itKeepsEntriesThatLiveFollowersLackButNotForDeadOnes() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().followedBy("b", "c");
    leader.propose(COMMAND);
    leader.followedBy("b");
    assertEquals(2, leader.core().laggard(), "c lacks entry 3");
    leader.core().appliedState().appliedTo(2);
    leader.core().snapshots().compact(2);
    assertEquals(2, leader.core().laggard(), "c can get it from the log that begins after entry 2");
    leader.leads(TIMEOUT, "b");
    assertEquals(2, leader.core().laggard());
    leader.leads(1, "b");
    assertEquals(3, leader.core().laggard(), "c has been silent for longer than an election timeout");
  }

  /** It has no answers yet. If that counted as silence, every leader would step down at its first heartbeat. */
  @Test
  void aNewLeaderGivesItsFollowersAnElectionTimeoutToAnswer() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().sync();
    leader.pass(TIMEOUT);
    assertTrue(leader.core().isLeader());
    assertTrue(leader.core().followers().stream().allMatch(NodeVitals.Follower::alive));
    leader.pass(1);
    assertFalse(leader.core().isLeader(), "check-quorum (dissertation, section 6.2)");
  }

  /** Section 4.2.2 of the dissertation. */
  @Test
  void aRemovedLeaderLeadsUntilTheOthersHaveCommittedItsRemoval() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().followedBy("b", "c");
    leader.removeProved("a");
    leader.sync();
    assertTrue(leader.core().isLeader());
    leader.appendsTo("b").forEach(leader::stored);
    assertEquals(3, commitIndex(leader), "b alone is no majority of b and c, and a does not count");
    leader.passToDeadline().appendsTo("c").forEach(leader::stored);
    assertEquals(4, commitIndex(leader));
    assertFalse(leader.core().isLeader());
  }

  @Test
  void aMembershipChangeKeepsTheProgressOfTheOtherMembers() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().followedBy("b", "c");
    assertEquals(2, leader.core().followers().get(0).matchIndex());
    leader.removeProved("c");
    assertEquals(Map.of("b", 3L), leader.core().followers().stream()
      .collect(Collectors.toMap(NodeVitals.Follower::id, NodeVitals.Follower::matchIndex)));
  }

  /**
   * Entry 3 is being read for b when another leader replaces it. If it were sent after the next election, b would store
   * it although the leader has another entry 3.
   */
  @Test
  void entriesReadDuringAnEarlierLeadershipAreNotSent() {
    CoreBench leader = CoreBench.of(options -> options.setTailBytes(0), THREE, 3, 1, 1, 3).elected();
    Ready.Fetch early = fetchForB(leader);
    leader.append(5, "c", 2, 1, 3, CoreBench.entry(3, 5));
    leader.sync().elected().sync();
    Ready.Fetch late = fetchForB(leader);
    assertEquals(early.fromIndex(), late.fromIndex());
    leader.core().fetched(leader.now(), early, List.of(CoreBench.entry(3, 3)));
    assertEquals(List.of(), leader.turn().appendsTo("b"));
    leader.core().fetched(leader.now(), late, List.of(CoreBench.entry(3, 5)));
    assertEquals(List.of(CoreBench.entry(3, 5)), leader.turn().appendsTo("b").get(0).message().entries());
  }

  /** The leader finds out that b has two entries, and reads the third one, which is no longer in memory. */
  private static Ready.Fetch fetchForB(CoreBench leader) {
    long term = leader.core().term();
    Ready.SendAppend first = leader.appendsTo("b").get(0);
    leader.answer(first, new AppendEntriesResponse(term, false, 0, 0, 3));
    Ready.SendAppend probe = leader.appendsTo("b").get(0);
    leader.core().answered(leader.now(), probe, new AppendEntriesResponse(term, true, 2, 0, 0));
    return leader.core().drain().fetches().get(0);
  }

  /** The target may campaign at any later time, and the voters would not wait for the lease to end. */
  @Test
  void aLeaderThatHasTriedToHandOverAnswersNoReadByItsLease() {
    CoreBench leader = CoreBench.of(options -> options.setLeaseReads(true), THREE, 1, 1).elected().followedBy("b", "c");
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer("b"));
    leader.core().readIndex(leader.now(), 91);
    assertFalse(leader.turn().isAnswered(91));
    leader.leads(2 * TIMEOUT, "b", "c").core().readIndex(leader.now(), 92);
    assertFalse(leader.turn().isAnswered(92), "not even after the transfer has failed");
    assertTrue(leader.followedBy("c").isAnswered(92));
  }

  /** The heartbeat had overtaken the entry before it. */
  @Test
  void aLateRefusalOfWhatTheFollowerHasStoredSinceIsIgnored() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().sync();
    Ready.SendAppend entry = leader.appendsTo("b").get(0);
    Ready.SendAppend heartbeat = leader.passToDeadline().appendsTo("b").get(0);
    leader.stored(entry).taken();
    leader.answer(heartbeat, new AppendEntriesResponse(2, false, 0, 0, 2));
    assertEquals(List.of(), leader.appendsTo("b"));
  }

  @Test
  void aNewIncarnationInheritsNeitherAcknowledgementsNorLostMessages() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().followedBy("b", "c");
    Ready.SendAppend old = leader.passToDeadline().appendsTo("c").get(0);
    JoinRequest request = new JoinRequest("", new ServerId("c", 2), "at-c", List.of());
    leader.leads(2 * TIMEOUT, "b").core().receive(leader.now(), 91, request);
    leader.turn().answersAt("at-c", request.server()).core().receive(leader.now(), 92, request);
    assertEquals(0, leader.core().followers().get(1).matchIndex());
    leader.followedBy("b", "c").core().lost(leader.now(), old);
    leader.propose(COMMAND);
    assertEquals(1, leader.turn().appendsTo("c").size(), "it gets the command at once");
  }

  /** Until then, its commit index may be lower than what an earlier leader has acknowledged. */
  @Test
  void aLeaderIsNewUntilItHasCommittedTheEntryAfterThoseOfEarlierTerms() {
    CoreBench leader = CoreBench.of(THREE, 1, 1, 1, 1);
    assertFalse(leader.core().isNewLeader());
    leader.elected().propose(COMMAND);
    assertTrue(leader.core().isNewLeader());
    assertEquals(3, leader.core().lastIndexBeforeTerm());
    assertFalse(leader.followedBy("b").core().isNewLeader());
  }

  /** Its state machine has a quarantined state, to which no entry must be applied. */
  @Test
  void aFollowerThatRefusesTheFirstEntryGetsOneSnapshotAndNoEntries() {
    CoreBench leader = CoreBench.of(THREE, 1, 1).elected().sync();
    leader.answer(leader.appendsTo("b").get(0), new AppendEntriesResponse(2, false, 0, 0, 1));
    leader.stored(leader.appendsTo("b").get(0));
    Ready.SendAppend first = leader.appendsTo("b").get(0);
    assertEquals(List.of(), leader.installs(), "an empty log alone is no reason for a snapshot");

    leader.answer(first, new AppendEntriesResponse(2, false, 0, 0, 1));
    leader.answer(first, new AppendEntriesResponse(2, false, 0, 0, 1));
    leader.passToDeadline().appendsTo("b").forEach(heartbeat -> {
      assertEquals(0, heartbeat.message().prevLogIndex());
      leader.stored(heartbeat);
    });

    assertEquals(List.of(new Ready.Install(CoreBench.server("b"), "at-b", 2)), leader.installs());
    assertEquals(List.of(), leader.appendsTo("b"));
  }

  /** It gets the decision to skip entry 2 with entry 3, and would apply entry 2 if it were told earlier. */
  @Test
  void aFollowerLearnsThatASkippedEntryIsCommittedTogetherWithTheDecision() {
    CoreBench leader = CoreBench.of(options -> options.setMaxEntriesPerAppend(1), THREE, 1, 1, 1);
    leader.append(1, "b", 2, 1, 0, new LogEntry(3, 1, EntryType.CONFIGURATION,
      leader.core().state().configuration().skipping(List.of(2L)).toBuffer()));
    leader.sync().elected().followedBy("b");
    leader.answer(leader.passToDeadline().appendsTo("c").get(0), new AppendEntriesResponse(2, false, 0, 0, 2));
    leader.stored(leader.appendsTo("c").get(0));
    assertEquals(List.of(1L, 4L, 4L),
      leader.appendsTo("c").stream().map(sent -> sent.message().leaderCommit()).toList(), "with entries 2, 3 and 4");
  }
}
