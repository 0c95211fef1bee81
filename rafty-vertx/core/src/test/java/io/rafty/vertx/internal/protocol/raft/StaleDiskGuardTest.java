package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The data folder of 'a' is an old copy with two entries of term 1. Its leader 'b' has more entries, and then dies. */
class StaleDiskGuardTest {

  private final CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1);

  private CoreBench afterTheLeadersDeath() {
    return server.sync().pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
  }

  /** The server may have voted for that leader, and lost the record of its vote. */
  @Test
  void itDoesNotVoteInATermWhoseLeaderItHasHeard() {
    server.append(3, "b", 2, 1, 0);
    assertFalse(afterTheLeadersDeath().wins(3, "c", 9, 2));
    assertTrue(server.wins(4, "c", 9, 2));
  }

  /** The entries may have been committed with an acknowledgement that this server has forgotten. */
  @Test
  void itVotesOnlyForACandidateThatHasTheCommittedEntries() {
    server.append(3, "b", 9, 3, 9);
    assertFalse(afterTheLeadersDeath().wins(4, "c", 8, 3), "its log is too short");
    assertFalse(server.wins(5, "c", 20, 2), "its long log is from an earlier leader");
    assertTrue(server.wins(6, "c", 9, 3));
  }

  @Test
  void aCandidateNeedsNoEntriesThatAreNotCommitted() {
    server.append(3, "b", 9, 3, 5);
    assertTrue(afterTheLeadersDeath().wins(4, "c", 5, 2));
  }

  @Test
  void itDoesNotCampaignWithoutTheCommittedEntriesAndSaysWhy() {
    server.append(3, "b", 9, 3, 9);
    assertEquals("", server.note(), "the leader sends the entries");
    assertEquals(List.of(), afterTheLeadersDeath().votesAsked());
    assertTrue(server.note().contains("lacks committed entries up to 9"), server.note());
  }

  /** A new leader does not know yet what is committed. */
  @Test
  void reachingTheCommitIndexOfANewLeaderDoesNotEndItsCaution() {
    server.append(3, "b", 2, 1, 2);
    server.append(3, "b", 9, 3, 9);
    assertFalse(afterTheLeadersDeath().wins(4, "c", 2, 1));
  }

  @Test
  void receivingSomeOfTheCommittedEntriesDoesNotEndItsCaution() {
    server.append(3, "b", 2, 1, 9, CoreBench.entry(3, 3));
    assertFalse(afterTheLeadersDeath().wins(4, "c", 3, 3));
  }

  /** A follower that is merely slow has never acknowledged the entries that it lacks. */
  @Test
  void onceItHasCaughtUpItVotesAndCampaignsByTheUsualRules() {
    server.append(3, "b", 2, 1, 3, CoreBench.entry(3, 3));
    server.append(3, "b", 9, 3, 9);
    server.sync().passToDeadline();
    assertEquals(2, server.votesAsked().size());
    assertTrue(server.wins(4, "c", 3, 3));
  }
}
