package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.RequestVote;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which waits are prolonged when a server's own thread is late, and by how much. The timeouts are 500 to 1,000
 * ms.
 */
class LatenessTest {

  private static final List<String> VOTERS = List.of("a", "b", "c");

  private static CoreBench leader() {
    return CoreBench.of(options -> options.setLeaseReads(true), VOTERS, 1, 1).elected().followedBy("b", "c");
  }

  private static CoreBench follower() {
    CoreBench bench = CoreBench.of(VOTERS, 1, 1);
    bench.pass(0).append(1, "b", 1, 1, 1);
    return bench;
  }

  /** Fires the timer that is due now with a delay of {@code millis}. */
  private static CoreBench late(CoreBench bench, long millis) {
    bench.core().timerSet(bench.now(), bench.now());
    bench.pass(millis).core().timerSet(bench.now(), Long.MAX_VALUE);
    return bench;
  }

  private static boolean grantsPreVote(CoreBench bench, long now) {
    long call = 1_000 + now;
    bench.core().receive(now, call,
      new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2, CoreBench.server("c"), 1, 1, true));
    return bench.turn().voteAnswer(call).voteGranted();
  }

  @Test
  void checkQuorumCountsOnlyTheTimeInWhichTheLeaderWasNotLate() {
    CoreBench bench = late(leader().pass(400), 2_000).pass(600);
    assertTrue(bench.core().isLeader());
    assertFalse(bench.pass(1).core().isLeader());
  }

  @Test
  void allLatenessTogetherProlongsCheckQuorumByAtMostThreeTimeouts() {
    CoreBench bench = leader();
    for (int i = 0; i < 8; i++) {
      late(bench, 500);
    }
    assertTrue(bench.core().isLeader());
    assertFalse(late(bench, 100).core().isLeader());
  }

  @Test
  void latenessBeforeTheLastResponseExcusesNothing() {
    CoreBench bench = late(leader(), 2_000).followedBy("b", "c");
    assertFalse(bench.pass(1_001).core().isLeader());
  }

  @Test
  void eachWaitGetsTheWholeLimitHoweverLateTheServerWasBefore() {
    CoreBench bench = leader();
    for (int i = 0; i < 5; i++) {
      assertTrue(late(late(bench, 2_000), 1_900).followedBy("b", "c").core().isLeader());
    }
  }

  @Test
  void theUsualDelayOfATimerIsNoLateness() {
    CoreBench bench = leader();
    for (int i = 0; i < 41; i++) {
      late(bench, 25);
    }
    assertFalse(bench.core().isLeader());
  }

  @Test
  void latenessProlongsTheLimitOfTheDiskByAtMostThreeTimeouts() {
    CoreBench bench = leader();
    bench.propose(Buffer.buffer("command"));
    bench.turn();
    for (int i = 0; i < 8; i++) {
      late(bench, 500).appendsTo("b").forEach(bench::stored);
    }
    assertTrue(bench.core().isLeader());
    assertFalse(late(bench, 100).core().isLeader());
  }

  @Test
  void aLeaseEndsByTheRealClock() {
    CoreBench bench = leader();
    bench.core().readIndex(bench.now(), 100);
    assertTrue(bench.turn().isAnswered(100));

    late(bench, 450).core().readIndex(bench.now(), 101);
    assertFalse(bench.turn().isAnswered(101));
  }

  @Test
  void aLateFollowerWaitsLongerForItsLeaderButAtMostThreeTimeouts() {
    CoreBench bench = late(follower(), 3_499);
    assertEquals(List.of(), bench.votesAsked());
    assertEquals(2, late(bench, 501).votesAsked().size());
  }

  @Test
  void aFollowerRefusesCandidatesBeforeItsOverdueTimerHasFired() {
    CoreBench bench = follower();
    bench.core().timerSet(bench.now(), bench.now() + 150);
    assertFalse(grantsPreVote(bench, bench.now() + 3_499));
    assertTrue(grantsPreVote(bench, bench.now() + 3_500));
  }

  @Test
  void earlierLatenessDoesNotDelayTheElectionAfterABrokenConnection() {
    CoreBench bench = late(follower(), 2_000);
    bench.core().disconnected(bench.now(), "b");
    assertEquals(2, bench.pass(5).votesAsked().size());
  }

  @Test
  void aFollowerChecksItsLatenessOnlyWhileAHeartbeatIsOverdue() {
    CoreBench bench = follower();
    long first = bench.core().nextLatenessCheck(0);
    assertEquals(bench.now() + 150, first);
    assertEquals(first + 50, bench.core().nextLatenessCheck(first));
    assertEquals(Long.MAX_VALUE, bench.pass(1_000).core().nextLatenessCheck(first), "it has no leader");
  }

  @Test
  void anOverdueTimerExcusesOnlyTheTimeSinceItWasDue() {
    CoreBench bench = follower();
    bench.core().timerSet(bench.now(), bench.now() + 600);
    assertTrue(grantsPreVote(bench, bench.now() + 700));
  }

  @Test
  void aTurnThatTakesLongCountsAsLateness() {
    CoreBench bench = leader();
    bench.core().timerSet(bench.now(), bench.now());
    bench.core().timerSet(bench.now() + 2_000, Long.MAX_VALUE);
    assertTrue(bench.pass(2_500).core().isLeader());
  }

  @Test
  void latenessBeforeAWriteDoesNotExcuseTheDisk() {
    CoreBench bench = late(leader(), 2_000).followedBy("b", "c");
    bench.propose(Buffer.buffer("command"));
    bench.turn();
    assertEquals(bench.now(), bench.core().writingSince());
    for (int i = 0; i < 11; i++) {
      bench.pass(100).appendsTo("b").forEach(bench::stored);
    }
    assertFalse(bench.core().isLeader());
  }
}
