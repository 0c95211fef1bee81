package io.rafty.vertx.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.protocol.CoreBench;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader 'a' commits with 'b', and judges 'c'. */
class FollowerHealthTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected();
  private final FollowerHealth health = leader.leadership().health();

  /** A command arrives every 100 ms. 'c' answers each message, but has stored only so much. */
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
}
