package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After lost writes, no node grants a lock until the old leases have expired, even if a wall clock is wrong. */
@Simulated
class LockPauseTest {

  private static final long MINUTE = 60_000;
  private static final String A = "a:7700";
  private static final String B = "b:7700";
  private static final String C = "c:7700";
  private static final String D = "d:7700";
  private static final String E = "e:7700";

  private final Fleet fleet = new Fleet(1);

  LockPauseTest() {
    fleet.respondsToEveryPoll = true;
    // Advance the time, so that a clock that is behind still shows a time after 1970.
    fleet.skipAnHour();
  }

  /** Node B bootstraps the cluster, and later continues it alone. Node D joins after the loss. */
  @ParameterizedTest
  @CsvSource({"d:7700, 0", "d:7700, 5", "b:7700, -5"})
  void aNodeThatJoinsWaits(String wrong, int minutes) {
    fleet.clockErrors.put(wrong, minutes * MINUTE);
    continueAloneAtB();

    start(D);

    assertGrantsNoLock(D);
  }

  @Test
  @Tag("full")
  void aNodeThatJoinsMuchLaterDoesNotWait() {
    continueAloneAtB();
    fleet.run(2 * MINUTE);

    start(D);

    assertTrue(lock(D).succeeded());
  }

  /** Node D is behind in the log, so node C continues the cluster. */
  @Test
  void aSurvivorWaitsAlthoughItKnowsNoOtherClock() {
    fleet.options.setMaxVoters(5);
    fleet.withoutClockReports.addAll(List.of(A, B, C, E));
    fleet.clockErrors.put(D, 5 * MINUTE);
    start(A, B, C, D, E);
    lock(A).await();
    fleet.run(2 * NODE_TIMEOUT);
    fleet.isolate(List.of(node(D)));
    lock(A);

    lose(C, A, B, E);

    assertGrantsNoLock(D);
  }

  private void continueAloneAtB() {
    start(B, C, E);
    lock(B).await();
    fleet.run(2 * NODE_TIMEOUT);
    lose(B, C, E);
    assertGrantsNoLock(B);
  }

  private void lose(String survivor, String... dead) {
    Stream.of(dead).map(this::node).forEach(fleet::kill);
    fleet.heal();
    fleet.run(4 * NODE_TIMEOUT);
    node(survivor).await(on -> on.manager.self().declareDead(Set.of(dead))).await();
  }

  private void assertGrantsNoLock(String address) {
    Future<?> early = lock(address);
    assertTrue(early.failed() && early.cause().getMessage().contains("leases have expired"), early::toString);
  }

  /** Asks for a free lock as soon as the node serves the shared data. */
  private Future<?> lock(String address) {
    for (int attempt = 0; attempt < 100 && node(address).await(on -> on.manager.sharedData()).failed(); attempt++) {
      fleet.run(200);
    }
    return node(address).await(on -> on.manager.lock("lock " + fleet.now(), 100));
  }

  private void start(String... addresses) {
    Stream.of(addresses).forEach(fleet::startAt);
    fleet.awaitJoins();
  }

  private SimNode node(String address) {
    return fleet.at(address).orElseThrow();
  }
}
