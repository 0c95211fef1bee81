package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The rule for a vote, as a table: the voter has three entries, the last of term 2, and is in term 4. */
class VotingTest {

  private static final LogEntry CONFIGURATION = new LogEntry(1, 1, EntryType.CONFIGURATION,
    new Configuration("c1", List.of(new Member("a", "a", MemberRole.VOTER), new Member("b", "b", MemberRole.VOTER)))
      .toBuffer());

  private static boolean wouldVote(String votedFor, long term, long lastIndex, long lastTerm) {
    return wouldVote("c1", votedFor, term, lastIndex, lastTerm);
  }

  private static boolean wouldVote(String clusterId, String votedFor, long term, long lastIndex, long lastTerm) {
    Replica replica = new Replica(new RaftOptions().setNodeId("a"), new RecoveredLog(
      new HardState(CoreBench.ME, clusterId, 4, votedFor.isEmpty() ? ServerId.NONE : CoreBench.server(votedFor)),
      3, List.of(new TermRun(1, 1), new TermRun(3, 2)), List.of(CONFIGURATION)),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    return new Voting(replica).wouldVote(new RequestVote(clusterId, CoreBench.ME, term, CoreBench.server("b"),
      lastIndex, lastTerm, false));
  }

  @Test
  void theTermDecidesFirst() {
    assertFalse(wouldVote("", 3, 9, 9), "an old term");
    assertTrue(wouldVote("", 4, 3, 2), "the same term");
    assertTrue(wouldVote("", 5, 3, 2), "a new term");
  }

  @Test
  void oneVoteATerm() {
    assertTrue(wouldVote("b", 4, 3, 2), "already given to this candidate");
    assertFalse(wouldVote("c", 4, 3, 2), "given to another candidate");
    assertTrue(wouldVote("c", 5, 3, 2), "given to another candidate, a term ago");
    assertFalse(wouldVote("a", 4, 3, 2), "given to itself");
  }

  /** Before its first entry, a server may be accepted, lose its membership, and be accepted again. */
  @Test
  void aServerThatLeavesAndJoinsAgainRemembersItsVote() {
    Replica newcomer = new Replica(new RaftOptions().setNodeId("a"), new RecoveredLog(new HardState(CoreBench.ME,
      Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()), Optional.empty(), 0,
      new SplittableRandom(1), 0);
    Voting voting = new Voting(newcomer);
    newcomer.joinCluster("c1", 4);
    assertTrue(voting.answerVote(1, requestFrom("b")));
    newcomer.leaveCluster();
    newcomer.joinCluster("c1", 4);
    assertFalse(voting.answerVote(2, requestFrom("c")), "it has voted for b in this term");
  }

  private static RequestVote requestFrom(String candidate) {
    return new RequestVote("c1", CoreBench.ME, 4, CoreBench.server(candidate), 1, 1, false);
  }

  @Test
  void theCandidatesLogMustBeUpToDate() {
    long[][] indexTermAndGranted = {
      {3, 2, 1}, {4, 2, 1}, {2, 2, 0}, {1, 3, 1}, {0, 3, 1}, {9, 1, 0}, {3, 1, 0}, {0, 0, 0}};
    for (long[] row : indexTermAndGranted) {
      assertEquals(row[2] == 1, wouldVote("", 5, row[0], row[1]), "last entry " + row[0] + " of term " + row[1]);
    }
  }

  /** An operator was interrupted while recovering a cluster from its remaining servers. */
  @Test
  void aServerWhoseLogHasTheMembersOfAnotherClusterVotesForNobody() {
    assertTrue(wouldVote("c1", "", 5, 9, 9));
    assertFalse(wouldVote("c2", "", 5, 9, 9));
  }
}
