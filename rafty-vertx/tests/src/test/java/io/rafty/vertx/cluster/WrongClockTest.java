package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Stories;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests fencing tokens and warnings in a cluster in which a node's wall clock is wrong. */
@Simulated
@Tag("full")
class WrongClockTest {

  private static final long YEAR = 365 * 86_400_000L;
  private static final long MINUTE = 60_000;
  private static final String A = "a:7700";
  private static final String B = "b:7700";
  private static final String C = "c:7700";
  private static final String D = "d:7700";

  private Fleet fleet = newFleet(1);
  private long lastToken;

  private static Fleet newFleet(long seed) {
    Fleet fleet = new Fleet(seed);
    fleet.respondsToEveryPoll = true;
    // Advance the time, so that a clock that is a year behind still shows a time after 1970.
    for (int hour = 0; hour < 2 * 365 * 24; hour++) {
      fleet.skipAnHour();
    }
    return fleet;
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, -1", "2, 1", "2, -1"})
  void aNodeThatJoinsWithAWrongClockDoesNotMoveTheTokens(int others, int years) {
    start(Stream.of(A, B).limit(others).toArray(String[]::new));
    assertNextTokenIsCurrent(A);
    fleet.clockErrors.put(C, years * YEAR);

    start(C);

    assertNextTokenIsCurrent(C);
    restartAll(A);
    assertNextTokenIsCurrent(A);
  }

  /** The node with the lowest address bootstraps the cluster. */
  @ParameterizedTest
  @CsvSource({"a:7700, 1", "a:7700, -1", "c:7700, 1", "c:7700, -1"})
  void twoClocksOutvoteAThirdAfterAFullRestart(String wrong, int years) {
    start(A, B, C);
    assertNextTokenIsCurrent(A);
    fleet.clockErrors.put(wrong, years * YEAR);

    restartAll(A, B, C);

    assertNextTokenIsCurrent(wrong);
    assertNextTokenIsCurrent(B);
  }

  @ParameterizedTest
  @CsvSource({"a:7700, 1", "a:7700, -1", "b:7700, 1", "b:7700, -1"})
  void tokensIncreaseWhenTwoNodesRestartWithClocksThatDisagree(String wrong, int years) {
    start(A, B);
    assertNextTokenIsCurrent(A);
    fleet.clockErrors.put(wrong, years * YEAR);

    restartAll(A, B);

    nextToken(A);
    nextToken(B);
  }

  @Test
  void aClockThatWasNotUsedRaisesTheTokensOnceAMajorityConfirmsIt() {
    fleet.clockErrors.put(A, -YEAR);
    start(A);
    nextToken(A);
    start(B);
    nextToken(B);

    fleet.clockErrors.clear();
    fleet.run(2 * NODE_TIMEOUT);

    assertNextTokenIsCurrent(A);
  }

  @Test
  void aClockThatWasNotUsedDoesNotRaiseTheTokensWhenItsNodeIsLeftAlone() {
    start(A);
    nextToken(A);
    fleet.clockErrors.put(B, YEAR);
    start(B);

    node(A).leave();
    fleet.run(4 * NODE_TIMEOUT);

    assertNextTokenIsCurrent(B);
  }

  @Test
  void tokensThatAreAheadStillIncreaseAcrossAPartitionAfterTheClockIsCorrected() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    fleet.clockErrors.put(A, YEAR);
    start(A);
    nextToken(A);
    start(B, C);
    fleet.clockErrors.clear();
    fleet.run(NODE_TIMEOUT);

    partitionAndMerge(B, C);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void tokensIncreaseWhenTheNodeWithTheWrongClockContinuesAloneAndReturns(int years) {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    fleet.clockErrors.put(C, years * YEAR);
    start(A, B, C);
    assertNextTokenIsCurrent(A);
    fleet.run(NODE_TIMEOUT);

    partitionAndMerge(C, A);

    assertNextTokenIsCurrent(A);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void tokensIncreaseAcrossALossOfQuorumThatLeavesTwoClocksThatDisagree(int years) {
    List<String> majority = List.of(A, B, "e:7700");
    fleet.options.setMaxVoters(5);
    fleet.clockErrors.put(D, years * YEAR);
    start(A, B, C, D, "e:7700");
    assertNextTokenIsCurrent(A);
    fleet.run(2 * NODE_TIMEOUT);
    fleet.isolate(List.of(node(C), node(D)));
    nextToken(A);
    nextToken(A);
    majority.forEach(address -> fleet.kill(node(address)));
    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);

    node(C).await(on -> on.manager.self().declareDead(Set.copyOf(majority))).await();
    fleet.run(4 * NODE_TIMEOUT);

    assertNextTokenIsCurrent(D);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void aSoleSurvivorWithAWrongClockUsesTheClocksThatItHeardLast(int years) {
    fleet.clockErrors.put(C, years * YEAR);
    start(A, B, C);
    assertNextTokenIsCurrent(A);
    fleet.run(NODE_TIMEOUT);
    fleet.isolate(List.of(node(C)));
    nextToken(A);
    List.of(node(A), node(B)).forEach(fleet::kill);
    fleet.run(2 * MINUTE);

    node(C).await(on -> on.manager.self().declareDead(Set.of(A, B))).await();
    fleet.run(4 * NODE_TIMEOUT);

    assertNextTokenIsCurrent(C);
  }

  /** The wall clock moves on while a machine is suspended, but the monotonic clock does not. */
  @Test
  void aNodeThatIsAloneAfterASuspensionUsesItsOwnClock() {
    fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
    start(A, B, C);
    nextToken(A);
    fleet.run(NODE_TIMEOUT);
    fleet.isolate(List.of(node(C)));

    fleet.skipAnHour();
    fleet.run(4 * NODE_TIMEOUT);

    assertNextTokenIsCurrent(C);
  }

  @Test
  void nodesThatReportNoClockNeitherVoteNorKeepTheTokensFromBeingRaised() {
    fleet.withoutClockReports.addAll(List.of(B, C));
    start(A, B, C);
    assertNextTokenIsCurrent(A);
    fleet.skipAnHour();

    restartAll(A, B, C);

    assertNextTokenIsCurrent(A);
    fleet.run(NODE_TIMEOUT);
    assertFalse(log().contains("clock"), this::log);
  }

  @Test
  void everyNodeReportsTheWrongClockOnceAndStaysReady() {
    start(A, B);
    nextToken(A);
    fleet.run(NODE_TIMEOUT);
    fleet.clockErrors.put(C, YEAR + 10 * MINUTE);
    start(C);
    fleet.run(3 * MINUTE);

    String warning = "the clock of the node at c:7700 is 365 days ahead of the clocks of most nodes";
    assertEquals(3, log().lines().filter(line -> line.contains(warning)).count(), this::log);
    for (SimNode node : fleet.nodes()) {
      assertTrue(node.manager.overview().ready());
      assertTrue(node.manager.warnings().get(0).startsWith(warning), node.manager.warnings()::toString);
    }

    fleet.clockErrors.clear();
    fleet.run(NODE_TIMEOUT);

    fleet.nodes().forEach(node -> assertEquals(List.of(), node.manager.warnings()));
    assertEquals(3, log().lines().filter(line -> line.contains("no longer disagree")).count(), this::log);
  }

  @Test
  void twoNodesDoNotGuessWhichClockIsWrong() {
    fleet.clockErrors.put(B, 11 * MINUTE / 2);
    start(A, B);
    fleet.run(NODE_TIMEOUT);

    assertEquals(2, log().lines().filter(line -> line.contains("the clock of the node at b:7700 is 5 minutes ahead of"
      + " the clock of the node at a:7700, and no majority of the nodes agrees on the time")).count(), this::log);
  }

  @Test
  void aPausedNodeDoesNotTakeLateResponsesForWrongClocks() {
    start(A, B, C);
    nextToken(A);

    node(C).freeze(2 * MINUTE);
    fleet.run(3 * MINUTE);

    assertFalse(log().contains("clock"), this::log);
  }

  /** One of three clocks is wrong at any time, by any amount, while nodes restart and the network fails. */
  @Test
  @Tag("full")
  void tokensIncreaseUnderRandomFaultsWithOneWrongClock() {
    for (long seed : Depth.seeds(Depth.seedCount(4)).toArray()) {
      fleet = newFleet(seed);
      lastToken = 0;
      try {
        playRandomFaults(seed % 2 == 0 ? OnLostMajority.WAIT : OnLostMajority.CONTINUE);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
  }

  private void playRandomFaults(OnLostMajority mode) {
    List<String> all = List.of(A, B, C);
    fleet.options.setOnLostMajority(mode);
    start(A, B, C);
    nextToken(A);
    for (int round = 0; round < 6; round++) {
      fleet.clockErrors.clear();
      fleet.run(NODE_TIMEOUT);
      fleet.clockErrors.put(fleet.any(all), fleet.any(List.of(-YEAR, -2 * MINUTE, 2 * MINUTE, YEAR)));
      fleet.run(fleet.random.nextLong(NODE_TIMEOUT));
      String victim = fleet.any(all);
      switch (fleet.random.nextInt(3)) {
        case 0 -> restartAll(A, B, C);
        case 1 -> {
          fleet.kill(node(victim));
          fleet.run(fleet.random.nextLong(2 * NODE_TIMEOUT));
          start(victim);
        }
        default -> {
          // Wait before the partition: if a node's clock jumps just as the node is cut off, that looks like a suspended
          // machine, whose clock is right.
          fleet.run(NODE_TIMEOUT);
          fleet.isolate(List.of(node(victim)));
          fleet.run(fleet.random.nextLong(4 * NODE_TIMEOUT));
          fleet.heal();
          fleet.run(4 * NODE_TIMEOUT);
        }
      }
      nextToken(fleet.any(all));
    }
  }

  private void partitionAndMerge(String alone, String other) {
    fleet.isolate(List.of(node(alone)));
    nextTokenAfterAWhile(other);
    nextTokenAfterAWhile(alone);
    fleet.heal();
    nextTokenAfterAWhile(other);
  }

  private void nextTokenAfterAWhile(String address) {
    fleet.run(4 * NODE_TIMEOUT);
    nextToken(address);
  }

  private void start(String... addresses) {
    Stream.of(addresses).forEach(fleet::startAt);
    fleet.awaitJoins();
  }

  /**
   * Kills all nodes, and starts nodes at these addresses. The outage lasts longer than the skew between the correct
   * clocks.
   */
  private void restartAll(String... addresses) {
    fleet.nodes().forEach(fleet::kill);
    fleet.run(NODE_TIMEOUT);
    start(addresses);
  }

  private SimNode node(String address) {
    return fleet.at(address).orElseThrow();
  }

  private void nextToken(String address) {
    long token = node(address).await(on -> on.manager.sharedData()
      .compose(data -> data.withLock("lock", 4 * NODE_TIMEOUT, lock -> Future.succeededFuture(lock.token())))).await();
    assertTrue(token > lastToken, () -> address + " gets token " + token + " after " + lastToken);
    lastToken = token;
  }

  private void assertNextTokenIsCurrent(String address) {
    nextToken(address);
    long ahead = lastToken / 1000 - fleet.wallClock();
    assertTrue(Math.abs(ahead) < MINUTE, () -> "the token of " + address + " is " + ahead + " ms ahead");
  }

  private String log() {
    return Stories.last(Integer.MAX_VALUE, fleet.world);
  }
}
