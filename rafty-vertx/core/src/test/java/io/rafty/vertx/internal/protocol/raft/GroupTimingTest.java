package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.JoinRequest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the timers of 'a' in one of the many groups of a server. Together, the groups must not overload that server.
 */
class GroupTimingTest {

  private static final long BEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;
  private static final long MIN = RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT;
  private static final long MAX = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final String ADDRESS = "at-a/groups/g";

  private RaftOptions options;
  private CoreBench group = node(ADDRESS, 10);

  private CoreBench node(String address, int idleSlowdown) {
    return CoreBench.with(limits -> options = limits.setIdleSlowdown(idleSlowdown).setAddress(address),
      List.of(new Member("a", address, MemberRole.VOTER).in(1), CoreBench.member("b", MemberRole.VOTER, 0),
        CoreBench.member("c", MemberRole.VOTER, 0)), 1, 1);
  }

  /** Returns the milliseconds until the server asks for pre-votes. No server answers these requests. */
  private long nextCampaign() {
    long start = group.now();
    group.taken();
    for (int i = 0; i < 100 && group.votesAsked().isEmpty(); i++) {
      group.passToDeadline();
    }
    return group.now() - start;
  }

  private void assertWaits(long factor) {
    long wait = nextCampaign();
    assertTrue(wait >= factor * MIN && wait <= factor * MAX, wait + " ms with a factor of " + factor);
  }

  private void hasNoLeaderForLong() {
    for (int i = 0; i < 6; i++) {
      nextCampaign();
    }
  }

  /** Simulates an overloaded server, which multiplies its election timeouts by this factor. */
  private void stretch(int factor) {
    options.setMinElectionTimeout(factor * MIN).setMaxElectionTimeout(factor * MAX);
    group.core().stretched(group.now(), factor);
  }

  /** The milliseconds between two heartbeats to 'b'. */
  private long heartbeatInterval() {
    nextHeartbeat();
    long start = group.now();
    nextHeartbeat();
    return group.now() - start;
  }

  private void nextHeartbeat() {
    for (int i = 0; i < 100; i++) {
      List<Ready.Send> sent = group.passToDeadline().taken();
      sent.forEach(each -> group.stored((Ready.SendAppend) each));
      if (!sent.isEmpty()) {
        return;
      }
    }
    throw new AssertionError("the leader sends no heartbeats");
  }

  @Test
  void withoutALeaderItCampaignsLessAndLessOftenUpToALimit() {
    List.of(1, 1, 2, 4, 8, 8).forEach(this::assertWaits);
    group.append(1, "b", 1, 1, 1);
    List.of(1, 1, 2).forEach(this::assertWaits);
  }

  /** Nothing would tell such a node or group that another server is back. */
  @Test
  void neitherASingleNodeNorAGroupThatNeverRestsCampaignsLessOften() {
    group = node("at-a", 10);
    List.of(1, 1, 1, 1, 1).forEach(this::assertWaits);
    group = node(ADDRESS, 1);
    List.of(1, 1, 1, 1, 1).forEach(this::assertWaits);
  }

  @Test
  void stretchedTimeoutsAreDoubledAtMostOnce() {
    stretch(4);
    List.of(4, 4, 8, 8, 8).forEach(this::assertWaits);
  }

  @Test
  void theReturnOfAnotherServerEndsTheLongWait() {
    hasNoLeaderForLong();
    group.core().encouraged(group.now());
    assertWaits(1);
  }

  /** Without a random timeout, thousands of groups would campaign at the same moment. */
  @Test
  void theReturnOfAnotherServerLateInTheWaitBeginsARandomTimeout() {
    hasNoLeaderForLong();
    group.pass(2 * MAX).core().encouraged(group.now());
    assertWaits(1);
  }

  @Test
  void anIntroductionOfAMemberEndsTheLongWait() {
    hasNoLeaderForLong();
    group.core().receive(group.now(), 7, new JoinRequest(CoreBench.CLUSTER, CoreBench.server("b"), "at-b", List.of()));
    assertWaits(1);
  }

  /** A shorter wait would cut the running election short, and the next election too. */
  @Test
  void theReturnOfAnotherServerDoesNotShortenTheWaitForAnElection() {
    hasNoLeaderForLong();
    for (long term = 2; term <= 4; term++) {
      assertTrue(group.wins(term, "b", 1, 1));
    }
    group.core().encouraged(group.now());
    assertWaits(4);
  }

  @Test
  void stretchingAlsoProlongsTheWaitThatIsInProgress() {
    group.append(1, "b", 1, 1, 1);
    stretch(4);
    assertWaits(4);
    assertTrue(group.wins(2, "c", 1, 1));
    stretch(16);
    assertWaits(16);
  }

  /** The followers may run on servers that are not overloaded, and would campaign after the usual timeout. */
  @Test
  void anOverloadedLeaderSendsFewerHeartbeatsButEnoughForTheUsualTimeout() {
    group.elected().followedBy("b", "c");
    for (int factor : List.of(2, 16)) {
      stretch(factor);
      group.propose(Buffer.buffer("x"));
      group.followedBy("b", "c");
      long interval = heartbeatInterval();
      assertTrue(interval > BEAT && interval < MIN, interval + " ms with a factor of " + factor);
    }
  }

  /** Elections and suspected failures hit all groups of a server at the same time, but requests do not. */
  @Test
  void aGroupRestsSoonAfterItsElectionButNotAfterARead() {
    group.elected().followedBy("b", "c").leads(MIN, "b", "c");
    assertTrue(heartbeatInterval() > BEAT);
    group.core().readIndex(group.now(), 7);
    group.followedBy("b", "c").leads(MIN, "b", "c");
    assertEquals(BEAT, heartbeatInterval());
  }

  /** Otherwise the leader would become idle again at once, and notice only much later that its followers are gone. */
  @Test
  void aSuspectedLeaderRestsAgainOnlyOnceItsFollowersHaveAnswered() {
    group.elected().followedBy("b", "c").leads(4 * MAX, "b", "c");
    assertTrue(group.core().suspect(group.now()));
    group.leads(MIN);
    assertFalse(group.core().suspect(group.now()), "it is still awake");
  }

  @Test
  void aLeaderHandsOverOnlyToTheVoterWhoseServerLeadsFewerGroups() {
    group.elected().followedBy("b", "c").core().lessBusy(group.now(), "c");
    assertEquals("c", assertThrows(RejectedException.class, group.core()::admit).leaderId());
  }

  /** The suggestion to hand the group to a less busy server holds only for the moment at which it is made. */
  @Test
  void aVoterThatIsUnreachableDoesNotGetTheGroupLater() {
    group.elected().followedBy("b", "c").passToDeadline().appendsTo("c")
      .forEach(sent -> group.core().lost(group.now(), sent));
    group.core().lessBusy(group.now(), "c");
    assertFalse(group.leads(MIN, "b", "c").leadership().transferring());
  }
}
