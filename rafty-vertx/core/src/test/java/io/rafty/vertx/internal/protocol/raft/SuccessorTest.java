package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests which followers the leader 'a' passes over as its successor, because they could not serve well. */
class SuccessorTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final long BEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;

  /** These maps hold what the followers report. A follower stores all entries, unless {@code storesUpTo} limits it. */
  private final Map<String, Long> storesUpTo = new HashMap<>();
  private final Map<String, Long> applyDelay = new HashMap<>();
  private final Map<String, Long> cannotCall = new HashMap<>();
  private CoreBench leader;

  /** The voters 'b' and 'c' have these priorities, and the leader has the priority 9. */
  private void leads(int b, int c) {
    leader = CoreBench.with(options -> options.setPriority(9), List.of(voter("a", 9), voter("b", b), voter("c", c)), 1,
      1).elected().followedBy("b", "c");
  }

  private static Member voter(String id, int priority) {
    return CoreBench.member(id, MemberRole.VOTER, priority);
  }

  private void followersAnswer() {
    for (Ready.Send each : leader.taken()) {
      if (each instanceof Ready.SendAppend sent) {
        long stored = Math.min(storesUpTo.getOrDefault(sent.to(), Long.MAX_VALUE),
          sent.message().prevLogIndex() + sent.message().entries().size());
        leader.answer(sent, new AppendEntriesResponse(leader.core().term(), true, stored,
          cannotCall.getOrDefault(sent.to(), 0L), applyDelay.getOrDefault(sent.to(), 0L)));
      }
    }
  }

  /**
   * Returns the server to which the leader begins to hand over within {@code millis}, or "nobody". The leader's disk
   * finishes no write meanwhile.
   */
  private String successorWithin(long millis) {
    for (long passed = 0; passed < millis && !leader.leadership().transferring(); passed += BEAT) {
      followersAnswer();
      leader.pass(BEAT);
    }
    return leader.leadership().transferring()
      ? assertThrows(RejectedException.class, leader.core()::admit).leaderId() : "nobody";
  }

  /** Returns the successor that the leader picks if an operator requests a transfer without a target. */
  private String choice() {
    assertEquals("nobody", successorWithin(2 * BEAT));
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer());
    return successorWithin(0);
  }

  /** From now on, this follower stores nothing, and lacks a committed entry for longer than an election timeout. */
  private void fallsBehind(String id) {
    storesUpTo.put(id, leader.propose(Buffer.buffer("x")) - 1);
    leader.sync();
    assertEquals("nobody", successorWithin(2 * TIMEOUT));
  }

  @Test
  void aVoterWhoseStateDiffersIsPassedOver() {
    leads(5, 0);
    leader.core().appliedState().compared(Map.of("a", false, "b", true, "c", false));
    assertEquals("c", choice());
  }

  @Test
  void aVoterThatNoQuorumCanCallIsPassedOver() {
    leader = CoreBench.with(UnaryOperator.identity(), List.of(voter("a", 0), voter("b", 5), voter("c", 0),
      voter("d", 0)), 1, 1).elected().followedBy("b", "c", "d");
    cannotCall.putAll(Map.of("c", 0b10L, "d", 0b10L));
    assertNotEquals("b", choice());
  }

  @Test
  void ofVotersThatApplySlowlyTheFastestIsPicked() {
    leads(5, 0);
    applyDelay.putAll(Map.of("b", 9 * TIMEOUT, "c", 3 * TIMEOUT));
    assertEquals("c", choice());
  }

  /** The voter with the stalled disk could not catch up before the transfer times out. */
  @Test
  void aVoterWithAStalledDiskIsPassedOverEvenForOneThatAppliesSlowly() {
    leads(5, 0);
    applyDelay.put("c", 3 * TIMEOUT);
    fallsBehind("b");
    assertEquals("c", choice());
  }

  /** The leaving voter would have to step down as soon as the change is complete. */
  @Test
  void duringAChangeOfVotersAVoterThatIsLeavingIsPassedOver() {
    leader = CoreBench.with(UnaryOperator.identity(), List.of(voter("a", 0), voter("b", 5), voter("c", 0)), 1, 1);
    leader.append(1, "b", 1, 1, 1, new LogEntry(2, 1, EntryType.CONFIGURATION,
      leader.core().state().configuration().jointWith(List.of(voter("a", 0), voter("c", 0))).toBuffer()));
    leader.sync().elected().sync();
    storesUpTo.putAll(Map.of("b", 2L, "c", 2L));
    assertEquals("c", choice());
  }

  @Test
  void aLeaderThatMustGoPrefersAnUpToDateVoterToAHigherPriority() {
    leads(5, 0);
    fallsBehind("b");
    leader.core().appliedState().compared(Map.of("a", true, "b", false, "c", false));
    assertEquals("c", successorWithin(TIMEOUT));
  }

  @Test
  void aLeaderThatIsFarBehindHandsOverOnlyToAVoterThatIsMuchFaster() {
    leads(0, 0);
    applyDelay.putAll(Map.of("b", 9 * TIMEOUT, "c", 9 * TIMEOUT));
    leader.core().appliedState().delay(10 * TIMEOUT);
    assertEquals("nobody", successorWithin(3 * TIMEOUT), "leadership would move in circles");
    applyDelay.remove("c");
    assertEquals("c", successorWithin(3 * TIMEOUT));
  }

  @Test
  void aLeaderThatCannotReadWhatAFollowerNeedsHandsOverUnlessItIsRepairedSoon() {
    leads(0, 0);
    fallsBehind("b");
    leader.core().snapshots().unreadable(true);
    assertEquals("nobody", successorWithin(TIMEOUT));
    leader.core().snapshots().unreadable(false);
    assertEquals("nobody", successorWithin(10 * TIMEOUT));
    leader.core().snapshots().unreadable(true);
    assertEquals("c", successorWithin(10 * TIMEOUT));
  }

  /** If all disks are slow, each new leader would otherwise hand over again. */
  @Test
  void aLeaderWithASlowDiskStaysIfTheOtherDisksAreHardlyFaster() {
    leads(0, 0);
    long stored = leader.leads(3 * TIMEOUT, "b", "c").propose(Buffer.buffer("x")) - 1;
    leader.turn();
    storesUpTo.putAll(Map.of("b", stored, "c", stored));
    assertEquals("nobody", successorWithin(RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT));
    storesUpTo.clear();
    assertEquals("nobody", successorWithin(TIMEOUT - RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT));
  }

  /** Each attempt delays requests, so a server that restarts again and again must not get one each time. */
  @Test
  void aVoterThatHasFailedToTakeOverGainsNothingByARestart() {
    leads(10, 0);
    assertEquals("b", successorWithin(3 * TIMEOUT));
    leader.leads(3 * TIMEOUT, "c");
    assertEquals("nobody", successorWithin(3 * TIMEOUT));
  }

  /** The operator chooses the state to keep by choosing the leader. */
  @Test
  void whileNoMajorityAgreesOnAStateAPriorityMovesNothing() {
    leads(10, 0);
    leader.core().appliedState().comparedWithoutMajority();
    assertEquals("nobody", successorWithin(3 * TIMEOUT));
    leader.core().appliedState().compared(Map.of("a", false, "b", false, "c", false));
    assertEquals("b", successorWithin(3 * TIMEOUT));
  }

  @Test
  void aTransferToAVoterThatAppliesSlowlyIsRejectedUnlessTheLeaderIsAboutAsSlow() {
    leads(0, 0);
    applyDelay.putAll(Map.of("b", 10 * TIMEOUT, "c", 10 * TIMEOUT));
    successorWithin(2 * BEAT);
    assertEquals(RejectedException.Reason.TRANSFER_FAILED,
      leader.refusal(leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer("b"))).reason());
    leader.core().appliedState().delay(9 * TIMEOUT);
    leader.request(CommandRequest.Kind.TRANSFER, Buffer.buffer("b"));
    assertEquals("b", successorWithin(0));
  }

  /** Otherwise the cluster would have no leader for an election timeout. */
  @Test
  void aLeaderWhoseRemovalIsCommittedAsksTheBestVoterToTakeOver() {
    leads(5, 0);
    leader.removeProved("a");
    leader.sync();
    followersAnswer();
    assertFalse(leader.core().isLeader());
    assertEquals(List.of("b"), leader.taken().stream().filter(Ready.SendAppend.class::isInstance)
      .map(Ready.SendAppend.class::cast).filter(sent -> sent.message().timeoutNow())
      .map(Ready.SendAppend::to).toList());
  }

  /** No request to take over is sent, so the leader would wait forever for its answer. */
  @Test
  void aLeaderWhoseOnlySuccessorLacksEntriesLeavesWithoutAHandover() {
    leader = CoreBench.with(options -> options, List.of(voter("a", 0), voter("b", 0),
      CoreBench.member("c", MemberRole.WITNESS, 0), CoreBench.member("d", MemberRole.WITNESS, 0)), 1, 1)
      .elected().followedBy("b", "c", "d");
    leader.removeProved("a");
    leader.core().members().leave(leader.now());
    storesUpTo.put("b", leader.sync().core().lastIndex() - 1);
    followersAnswer();
    assertTrue(leader.core().members().hasLeft());
  }
}
