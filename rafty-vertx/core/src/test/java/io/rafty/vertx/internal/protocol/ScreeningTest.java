package io.rafty.vertx.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages that no correct server of the cluster can have sent. */
class ScreeningTest {

  private final CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 5, 1, 2, 5);

  private static void refused(CoreBench bench, long call, String why) {
    RejectedException refusal = bench.refusal(call);
    assertEquals(RejectedException.Reason.MALFORMED, refusal.reason());
    assertTrue(refusal.getMessage().contains(why), refusal.getMessage());
    assertEquals(5, bench.core().term(), "the term has not changed");
  }

  @Test
  void anImplausibleTermIsRefusedInEveryMessage() {
    follower.append(5, "b", 3, 5, 0);
    for (long term : new long[] {Long.MAX_VALUE, 1L << 40, -1}) {
      refused(follower, follower.append(term, "b", 3, 5, 0), "claims to be in term " + term);
      refused(follower, follower.vote(term, "b", 3, 5), "claims to be in term " + term);
    }
    assertTrue(follower.note().startsWith("b#1 claims to be in term " + Long.MAX_VALUE),
      follower.note());
    follower.pass(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    assertTrue(follower.wins(6, "b", 3, 5), "it works as before");
  }

  /** An attacker may have led each to another term. If they stayed there, no leader would be elected. */
  @Test
  void withoutALeaderServersWithDistantTermsReachTheSameTerm() {
    long far = 1L << 61;
    int messages = 0;
    while (follower.core().term() < far) {
      follower.vote(far, "b", 3, 5);
      messages++;
      assertTrue(messages < 40, "it has only got to term " + follower.core().term());
    }
    assertTrue(follower.wins(far + 1, "b", 3, 5));
    follower.vote(Long.MAX_VALUE, "b", 3, 5);
    assertEquals(far + 1, follower.core().term(), "there must always be a next term");
  }

  @Test
  void aLeaderIgnoresAnswersWithAnImplausibleTerm() {
    CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1).elected().sync();
    leader.appendsTo("b").forEach(sent ->
      leader.answer(sent, new AppendEntriesResponse(Long.MAX_VALUE, false, 0, 0, 1)));
    assertTrue(leader.core().isLeader());
    assertEquals(2, leader.core().term());
  }

  @Test
  void aSecondLeaderOfTheSameTermIsRefused() {
    CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 4, 1, 2, 4).elected().sync();
    refused(leader, leader.append(5, "b", 3, 4, 0), "claims to be the leader of term 5, but this server leads that"
      + " term");
    assertTrue(leader.core().isLeader());
  }

  /** It may also make the follower wait long, as for an idle leader. */
  @Test
  void aForgedMessageDoesNotKeepTheRealLeaderAway() {
    follower.core().receive(follower.now(), 9_000, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 5,
      CoreBench.server("c"), 3, 5, List.of(), 3, false, 255));
    follower.append(5, "b", 3, 5, 0);
    assertEquals("b", follower.core().leaderId());
  }

  /** The term would be the last one: it would refuse every leader. */
  @Test
  void aFreshServerDoesNotJoinInATermWithoutANextOne() {
    RaftCore fresh = new RaftCore(new RaftOptions().setNodeId("d").setAddress("at-d"), new RecoveredLog(
      new HardState(CoreBench.server("d"), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    Ready.SendJoin question = new Ready.SendJoin("at-b",
      new JoinRequest("", CoreBench.server("d"), "at-d", List.of("at-d")));
    Configuration members = follower.core().state().configuration();
    fresh.answered(1, question, new JoinResponse(CoreBench.server("b"), Standing.ACCEPTED, members, Long.MAX_VALUE,
      "at-b", List.of()));
    assertEquals("", fresh.clusterId());
    long distant = (1L << 62) + 100;
    fresh.answered(2, question, new JoinResponse(CoreBench.server("b"), Standing.ACCEPTED, members, distant, "at-b",
      List.of()));
    assertEquals(CoreBench.CLUSTER, fresh.clusterId(), "its servers may have been misled into that term");
  }

  @Test
  void committedEntriesAreNeverOverwritten() {
    follower.append(5, "b", 3, 5, 3);
    refused(follower, follower.append(5, "b", 2, 1, 3), "has entry 2 of term 1, but a different entry is committed at"
      + " that index");
    refused(follower, follower.append(5, "b", 2, 2, 3, CoreBench.entry(3, 4)), "has entry 3 of term 4");
    assertEquals(2, follower.core().refused(), "refused messages are counted");
  }

  @Test
  void entriesThatAreNotConsecutiveAreRefused() {
    refused(follower, follower.append(5, "b", 3, 5, 0, CoreBench.entry(5, 5)), "sends entry 5 of term 5 after entry 3");
    refused(follower, follower.append(5, "b", 3, 5, 0, CoreBench.entry(4, 4)), "sends entry 4 of term 4 after entry 3");
    refused(follower, follower.append(5, "b", 3, 5, 0, CoreBench.entry(4, 6)), "sends entry 4 of term 6 after entry 3");
    refused(follower, follower.append(5, "b", 3, 6, 0), "has an entry of term 6 in term 5");
    refused(follower, follower.append(5, "b", -1, 0, 0), "has entry -1");
    LogEntry garbage = new LogEntry(4, 5, EntryType.CONFIGURATION, Buffer.buffer("x"));
    refused(follower, follower.append(5, "b", 3, 5, 0, garbage), "sends entry 4 with members that cannot be read");
  }

  private void snapshotRefused(SnapshotMeta meta, String why) {
    long call = 8_000 + meta.lastIncludedIndex();
    assertFalse(follower.core().snapshots().receive(follower.now(), call, new InstallSnapshot(CoreBench.CLUSTER,
      CoreBench.ME, 5, CoreBench.server("b"), meta, 0, Buffer.buffer("state"), true)), "no part of it is stored");
    follower.turn();
    refused(follower, call, why);
  }

  /** It would replace the log: no entry could follow it, or the server could not restart. */
  @Test
  void anImplausibleSnapshotIsRefused() {
    Configuration members = follower.core().state().configuration();
    for (long index : new long[] {Long.MAX_VALUE, 1L << 60}) {
      snapshotRefused(new SnapshotMeta(index, 5, members, 1), "has a snapshot of entry " + index);
    }
    snapshotRefused(new SnapshotMeta(9, 5, members.of("c2"), 1), "has a snapshot of cluster c2");
    snapshotRefused(new SnapshotMeta(10, 5, new Configuration(CoreBench.CLUSTER, List.of()), 1), "without members");
  }

  /** Somebody has started a copy of this server's data folder. */
  @Test
  void aMessageFromACopyOfThisServerIsRefused() {
    refused(follower, follower.vote(6, "a", 3, 5), "was the data folder copied?");
  }

  /** A server may stop because of its own bugs, but never because of a message. */
  @Test
  @Tag("full")
  void noMessageStopsAServer() {
    long[] numbers = {Long.MIN_VALUE, -1, 0, 2, 3, 4, 5, 6, 1L << 31, Long.MAX_VALUE};
    for (long term : numbers) {
      for (long index : numbers) {
        for (long prevTerm : numbers) {
          for (long commit : numbers) {
            CoreBench server = CoreBench.of(List.of("a", "b", "c"), 5, 1, 2, 5);
            server.append(5, "b", 3, 5, 2);
            server.append(term, "b", index, prevTerm, commit);
            LogEntry next = CoreBench.entry(Math.max(1, index + 1), Math.max(1, prevTerm));
            server.append(term, "b", index, prevTerm, commit, next);
            server.core().receive(server.now(), 7_000, new RequestVote(CoreBench.CLUSTER, CoreBench.ME, term,
              new ServerId("c", 1), index, prevTerm, commit > 3));
            server.sync().passToDeadline();
            assertFalse(server.core().isLeader());
          }
        }
      }
    }
  }

  @Test
  void aVoteWithAnImplausibleTermDoesNotCount() {
    List<Ready.SendVote> asked = follower.campaign();
    follower.sync();
    asked.forEach(each -> follower.answer(each, Long.MAX_VALUE, true));
    assertFalse(follower.core().isLeader());
  }

  @Test
  void aSnapshotOfALaterTermThanItsLeadersIsRefused() {
    snapshotRefused(new SnapshotMeta(9, 6, follower.core().state().configuration(), 1), "of term 6 in term 5");
  }

  @Test
  void aConfigurationWithoutMembersIsRefused() {
    Buffer nobody = new Configuration(CoreBench.CLUSTER, List.of()).toBuffer();
    refused(follower, follower.append(5, "b", 3, 5, 0, new LogEntry(4, 5, EntryType.CONFIGURATION, nobody)), "members");
  }

  @Test
  void aRefusalIsReportedForTenElectionTimeouts() {
    follower.elected().followedBy("b", "c").vote(-1, "b", 3, 5);
    follower.leads(10 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, "b", "c");
    assertTrue(follower.note().contains("claims to be in term -1"));
    assertEquals("", follower.pass(1).note());
  }

  /** Only the term of that entry is left, and it is as committed as the entries in the log. */
  @Test
  void aMessageThatContradictsTheLastCompactedEntryIsRefused() {
    follower.append(5, "b", 3, 5, 3);
    follower.core().appliedState().appliedTo(2);
    follower.core().snapshots().compact(2);
    refused(follower, follower.append(5, "b", 2, 1, 3), "has entry 2 of term 1");
  }
}
