package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A leader 'a' with an {@code idleSlowdown} of 10, and the followers 'b' and 'c'. */
class QuiescenceTest {

  private static final int SLOWDOWN = 10;
  private static final long BEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(options -> options.setIdleSlowdown(SLOWDOWN), List.of("a", "b", "c"), 1,
    1).elected().followedBy("b", "c");

  /** Time until the next heartbeat, which no follower has answered yet. */
  private long beat() {
    long before = leader.now();
    leader.taken();
    leader.passToDeadline();
    return leader.now() - before;
  }

  private Set<Integer> timeoutFactors() {
    Set<Integer> asked = new TreeSet<>();
    leader.taken().forEach(each -> asked.add(((Ready.SendAppend) each).message().timeoutFactor()));
    return asked;
  }

  private void becomesIdle(String... followers) {
    leader.leads(4 * TIMEOUT, followers);
    beat();
    leader.followedBy(followers);
    assertEquals(SLOWDOWN * BEAT, beat(), "it is idle");
    leader.followedBy(followers);
  }

  /** A follower that does not know would campaign. */
  @Test
  void itSlowsDownOnlyOnceAllFollowersKnowTheLongerTimeout() {
    leader.leads(3 * TIMEOUT - BEAT, "b", "c");
    beat();
    assertEquals(Set.of(SLOWDOWN), timeoutFactors());
    for (int i = 0; i < 5; i++) {
      beat();
      leader.appendsTo("b").forEach(leader::stored);
      assertEquals(BEAT, beat(), "c has not answered");
    }
    leader.followedBy("b", "c");
    assertTrue(beat() > (SLOWDOWN - 1) * BEAT);
  }

  @Test
  void aLeaderThatWasLateBeforeItSlowedDownDoesNotBlameItsFollowers() {
    leader.leads(3 * TIMEOUT - BEAT, "b", "c");
    beat();
    // the followers agree to the slowdown, but the leader loses the CPU before its next turn
    leader.taken().forEach(heartbeat -> leader.core().answered(leader.now(), (Ready.SendAppend) heartbeat,
      new AppendEntriesResponse(leader.core().term(), true, leader.core().lastIndex(), 0, 0)));
    leader.core().timerSet(leader.now(), leader.now());
    leader.pass(2 * TIMEOUT).core().timerSet(leader.now(), Long.MAX_VALUE);
    leader.pass(SLOWDOWN * BEAT).propose(Buffer.buffer("x"));
    assertTrue(leader.pass(BEAT).core().isLeader());
    assertFalse(leader.pass(TIMEOUT).core().isLeader());
  }

  @Test
  void aCommandEndsTheIdleStateAtOnce() {
    becomesIdle("b", "c");
    leader.propose(Buffer.buffer("x"));
    leader.turn();
    assertEquals(Set.of(1), timeoutFactors());
    leader.followedBy("b", "c");
    assertTrue(beat() <= BEAT);
  }

  @Test
  void aReadEndsTheIdleStateToo() {
    becomesIdle("b", "c");
    leader.core().readIndex(leader.now(), 77);
    leader.turn();
    assertEquals(Set.of(1), timeoutFactors());
  }

  @Test
  void aSuspicionOfItsFailureEndsTheIdleState() {
    becomesIdle("b", "c");
    assertTrue(leader.core().suspect(leader.now()));
    assertFalse(leader.core().suspect(leader.now()), "it is awake already");
    assertTrue(beat() <= BEAT);
  }

  /** When it is up again, it looks for a leader, and that ends the idle state. */
  @Test
  void aFollowerThatIsDownDoesNotPreventTheIdleState() {
    leader.leads(2 * TIMEOUT, "b");
    leader.propose(Buffer.buffer("which c lacks"));
    leader.followedBy("b");
    becomesIdle("b");
  }

  /** An idle leader rarely hears from them. Otherwise it would step down at the first command afterwards. */
  @Test
  void followersAreNotTakenForDeadBecauseTheLeaderWasIdle() {
    becomesIdle("b", "c");
    leader.pass(SLOWDOWN * BEAT);
    assertTrue(leader.core().suspect(leader.now()));
    leader.pass(1);
    assertTrue(leader.core().isLeader());
    assertTrue(leader.core().followers().stream().allMatch(NodeVitals.Follower::alive));
    for (int i = 0; i < 11; i++) {
      beat();
    }
    assertFalse(leader.core().isLeader(), "but from now on they are expected to answer as usual");
  }

  /** Leaders of many groups in one process can then send their heartbeats together. */
  @Test
  void idleLeadersSendTheirHeartbeatsAtTheSameTimes() {
    becomesIdle("b", "c");
    beat();
    assertEquals(0, leader.now() % BEAT);
  }

  @Test
  void withoutTheOptionItIsNeverIdle() {
    CoreBench busy = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
    busy.leads(10 * TIMEOUT, "b", "c");
    long before = busy.now();
    busy.passToDeadline();
    assertEquals(BEAT, busy.now() - before);
    assertEquals(1, busy.appendsTo("b").get(0).message().timeoutFactor());
  }

  @Test
  void aLiveFollowerThatLacksEntriesKeepsTheLeaderAwake() {
    leader.propose(Buffer.buffer("which the disk of c does not store"));
    leader.followedBy("b");
    for (long passed = 0; passed < 5 * TIMEOUT; passed += BEAT) {
      assertEquals(BEAT, beat());
      leader.taken().stream().map(Ready.SendAppend.class::cast)
        .forEach(each -> leader.stored(each, each.to().equals("b") ? 3 : 2));
    }
  }

  @Test
  void aLeaderThatWasWokenStaysAwakeAlthoughItsFollowersDoNotKnowYet() {
    becomesIdle("b", "c");
    leader.core().suspect(leader.now());
    leader.turn();
    assertEquals(BEAT, beat());
  }

  @Test
  void aFollowerThatIsDownIsStillDownWhenTheLeaderWakes() {
    becomesIdle("b");
    leader.core().suspect(leader.now());
    assertEquals(List.of(true, false), leader.core().followers().stream().map(NodeVitals.Follower::alive).toList());
  }

  @Test
  void followersHaveAWholeElectionTimeoutToAnswerASlowHeartbeat() {
    becomesIdle("b", "c");
    beat();
    assertTrue(leader.pass(TIMEOUT).core().isLeader());
  }

  @Test
  void noVoterLosesItsVoteBecauseHeartbeatsAreRare() {
    CoreBench idle = CoreBench.of(options -> options.setIdleSlowdown(50).setHeartbeatInterval(160)
      .setMaxElectionTimeout(750), List.of("a", "b", "c", "d"), 1, 1).elected();
    idle.followedBy("b", "c", "d").leads(60 * TIMEOUT, "b", "c", "d");
    assertEquals(2, idle.core().state().lastIndex(), "the members have never changed");
  }

  private static CoreBench node(String address) {
    List<Member> members = List.of(new Member("a", address, MemberRole.VOTER).in(1),
      CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("c", MemberRole.VOTER, 0));
    return CoreBench.with(options -> options.setIdleSlowdown(50).setAddress(address), members, 1, 1);
  }

  @Test
  void groupsSendTheirHeartbeatsTogetherAndNeverLate() {
    for (int offset = 0; offset < BEAT; offset += 7) {
      CoreBench group = node("at-a/groups/g").elected().followedBy("b", "c").pass(offset);
      group.propose(Buffer.buffer("x"));
      group.followedBy("b", "c").leads(BEAT, "b", "c");
      assertNextHeartbeat(group, BEAT / 2, BEAT);
      assertNextHeartbeat(group.leads(4 * TIMEOUT, "b", "c"), 10 * BEAT, 50 * BEAT);
    }
  }

  private static void assertNextHeartbeat(CoreBench group, long multipleOf, long within) {
    long last = group.passToDeadline().followedBy("b", "c").now();
    assertEquals(1, group.passToDeadline().appendsTo("b").size());
    assertEquals(0, group.now() % multipleOf);
    assertEquals(within, group.now() - last);
  }

  /** Timeouts that were rounded would split votes. */
  @Test
  void theFollowerOfAGroupWakesOnTheBeatButKeepsItsRandomTimeout() {
    CoreBench alone = node("at-a");
    CoreBench group = node("at-a/groups/g");
    List.of(alone, group).forEach(follower -> follower.append(1, "b", 1, 1, 1));
    assertEquals(List.of(), group.passToDeadline().votesAsked());
    assertEquals(0, group.now() % BEAT);
    assertEquals(alone.core().deadline(), group.core().deadline());
  }

  @Test
  void aFollowerThatWasLostShortlyBeforeTheSlowdownDoesNotCountAsAliveAgain() {
    leader.leads(3 * TIMEOUT / 2, "b", "c").leads(TIMEOUT + BEAT, "b");
    for (long passed = 0; passed < 2 * TIMEOUT; passed += BEAT) {
      assertEquals(List.of("b"), leader.leads(BEAT, "b").core().liveFollowers(), passed + " ms later");
    }
  }
}
