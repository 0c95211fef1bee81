package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.spi.EntryType;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader 'a' commits with 'b', and judges 'c'. */
class FollowerHealthTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected();
  private final FollowerHealth health = leader.leadership().health();
  private final List<String> events = new ArrayList<>();
  private final HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) ->
    events.add(kind + " " + subject + (detail.isEmpty() ? " ends" : figure > 0 ? " by " + figure : "")));

  /** Proposes a command every 100 ms. 'c' responds to each message, but stores entries only up to {@code index}. */
  private void cStoresUpTo(long index, long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      leader.propose(Buffer.buffer("x"));
      leader.pass(100).sync().taken().stream().map(Ready.SendAppend.class::cast).forEach(sent ->
        leader.stored(sent, Math.min(sent.to().equals("c") ? index : Long.MAX_VALUE,
          sent.message().prevLogIndex() + sent.message().entries().size())));
    }
  }

  @Test
  void aFollowerThatHasNotAnsweredANewLeaderIsNeitherHealthyNorBehind() {
    leader.followedBy("b");
    assertFalse(health.isHealthy("c") || health.isCaughtUp("c") || health.isAlive("c"));
    assertFalse(health.isBehind("c") || health.isGone("c"));
    assertTrue(health.mayBeAlive("c") && health.isNew("c"));
    leader.leads(TIMEOUT + 100, "b");
    assertFalse(health.mayBeAlive("c") || health.isNew("c"));
    assertTrue(health.isBehind("c"));
  }

  @Test
  void aFollowerWhoseDiskStallsGoesFromCaughtUpOverBehindToGoneWhileItAnswers() {
    leader.followedBy("b", "c");
    long stored = leader.core().lastIndex();
    cStoresUpTo(stored, 400);
    assertTrue(health.isCaughtUp("c"));
    cStoresUpTo(stored, 500);
    assertTrue(health.isHealthy("c") && !health.isCaughtUp("c"));
    cStoresUpTo(stored, 500);
    assertTrue(health.isAlive("c") && health.isBehind("c") && !health.isHealthy("c"));
    cStoresUpTo(stored, 18 * TIMEOUT);
    assertFalse(health.isGone("c"));
    cStoresUpTo(stored, 5 * TIMEOUT);
    assertTrue(health.isAlive("c") && health.isGone("c"));
    assertTrue(health.isCaughtUp("b"));
  }

  @Test
  void aSilentFollowerThatHasEverythingIsGoneButNotBehind() {
    leader.followedBy("b", "c").leads(19 * TIMEOUT, "b");
    assertFalse(health.isGone("c"));
    leader.leads(2 * TIMEOUT, "b");
    assertTrue(health.isGone("c"));
    assertEquals(0, health.lag("c"));
  }

  @Test
  void aFollowerThatTheCommitsWaitForStoresSlowlyWithoutBeingBehind() {
    leader.followedBy("b", "c");
    long stored = leader.propose(Buffer.buffer("x")) - 1;
    for (long passed = 0; passed <= TIMEOUT + 100; passed += 100) {
      leader.sync().appendsTo("c").forEach(sent -> leader.stored(sent, stored));
      leader.pass(100);
    }
    assertTrue(health.storesSlowly("c"));
    assertFalse(health.isBehind("c"));
  }

  @Test
  void theLeaderIsHealthyAndAStrangerIsNot() {
    assertTrue(health.isHealthy("a"));
    assertFalse(health.isHealthy("z") || health.mayBeAlive("z") || health.isGone("z"));
  }

  @Test
  void aFollowerIsUnresponsiveFromAFailedMessageUntilItsNextAnswer() {
    leader.followedBy("b", "c").passToDeadline().appendsTo("c").forEach(sent -> leader.core().lost(leader.now(), sent));
    assertTrue(health.isAlive("c") && health.isUnreachable("c") && !health.isResponsive("c"));
    leader.passToDeadline().followedBy("b", "c");
    assertTrue(health.isResponsive("c"));
  }

  /** Otherwise the follower would lose its vote to a learner whose answer has merely arrived first. */
  @Test
  void aFollowerStillCountsAsNewAfterOneMissedHeartbeat() {
    leader.leads(2 * RaftOptions.DEFAULT_HEARTBEAT_INTERVAL, "b");
    assertTrue(health.isNew("c"));
  }

  /** The report identifies voters by their position, which differs between configurations. */
  @Test
  void aReportOfUnreachableVotersCountsOnceTheFollowerHasTheCurrentConfiguration() {
    leader.cannotCall("c", 1);
    leader.followedBy("b", "c").leadership().append(EntryType.CONFIGURATION,
      leader.core().state().configuration().with(CoreBench.member("l", MemberRole.LEARNER, 0)).toBuffer());
    assertFalse(health.cannotCall("c", "a"));
    leader.sync().appendsTo("c").forEach(leader::stored);
    assertTrue(health.cannotCall("c", "a"));
  }

  /** Returns the changes of the followers' conditions since the last call. */
  private List<String> reported() {
    events.clear();
    leader.core().describe(conditions);
    leader.core().describeFollowers(conditions);
    return List.copyOf(events);
  }

  @Test
  void aFollowerThatFallsBehindIsReportedUntilItHasCaughtUp() {
    long stored = leader.followedBy("b", "c").core().lastIndex();
    assertEquals(List.of(), reported());
    cStoresUpTo(stored, 2 * TIMEOUT);
    assertEquals(List.of("FOLLOWER_BEHIND c by " + (leader.core().lastIndex() - stored)), reported());
    assertEquals(List.of("c"), leader.core().lagging());
    assertEquals(List.of(), reported(), "it is reported once");
    leader.leads(TIMEOUT, "b", "c");
    assertEquals(List.of("FOLLOWER_BEHIND c ends"), reported());
    assertEquals(List.of(), leader.core().lagging());
  }

  @Test
  void aFollowerThatWasBehindAndThenLostRecoversWithOneEvent() {
    cStoresUpTo(leader.followedBy("b", "c").core().lastIndex(), 2 * TIMEOUT);
    reported();
    leader.leads(2 * TIMEOUT, "b");
    assertEquals(List.of("FOLLOWER_LOST c"), reported());
    assertEquals(List.of("b"), leader.core().liveFollowers());
    leader.leads(TIMEOUT, "b", "c");
    assertEquals(List.of("FOLLOWER_LOST c ends"), reported());
    assertEquals(List.of(), conditions.all());
  }

  /** A deposed leader can no longer tell whether its followers have recovered. */
  @Test
  void aDeposedLeaderForgetsTheConditionsOfItsFollowers() {
    leader.leads(2 * TIMEOUT, "b");
    assertEquals(List.of("FOLLOWER_LOST c"), reported());
    assertEquals(List.of(), reported(), "a leader remembers");
    leader.append(3, "b", 2, 2, 2);
    assertEquals(List.of(), reported());
    assertEquals(List.of(), conditions.all());
  }

  /**
   * The follower's data folder is an old copy. The entries that it had acknowledged must not count towards a commit.
   */
  @Test
  void aFollowerThatRefusesWhatItHadAcknowledgedIsReportedAndGetsTheEntriesAgain() {
    Ready.SendAppend heartbeat = leader.followedBy("b", "c").passToDeadline().appendsTo("c").get(0);
    leader.answer(heartbeat, new AppendEntriesResponse(2, false, 0, 0, 2));
    assertEquals(0, leader.leadership().matchIndex("c"));
    assertEquals(List.of("c"), leader.core().setBack());
    assertTrue(reported().contains("FOLLOWER_SET_BACK c"));
    leader.stored(leader.appendsTo("c").get(0));
    Ready.SendAppend again = leader.appendsTo("c").get(0);
    assertEquals(2, again.message().entries().get(0).index());
    leader.stored(again);
    assertTrue(reported().contains("FOLLOWER_SET_BACK c ends"));
    assertEquals(List.of(), leader.core().setBack());
  }

  @Test
  void aFollowerThatIsStoringRecentEntriesDoesNotStoreSlowly() {
    leader.followedBy("b", "c").propose(Buffer.buffer("x"));
    leader.followedBy("b").leads(TIMEOUT / 2, "b");
    assertFalse(health.storesSlowly("b") || health.storesSlowly("c"));
  }

  /**
   * A member may be removed for being silent, and the new leader does not know how long it was silent before this term.
   */
  @Test
  void theSilenceOfAMemberCountsFromTheElection() {
    leader.leads(5 * TIMEOUT, "b");
    assertEquals(5 * TIMEOUT, health.unreachedFor("c"));
  }
}
