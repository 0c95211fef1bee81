package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SlowLinks;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Future;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slow link must not be mistaken for a dead server. {@link SlowLinks} checks the figures, in virtual time. */
@Simulated
@Tag("full")
class SlowLinksTest {

  @ParameterizedTest
  @CsvSource({"10, 0, 4, 1000000", "10, 100, 8, 500000", "20, 0, 16, 500000", "20, 100, 400, 5000",
    "100, 0, 64, 50000", "100, 100, 16, 500000", "20, 400, 100, 50000"})
  @Tag("full")
  void commandsFillTheLink(int megabits, int roundTrip, int callers, int size) {
    double share = new SlowLinks(1, Plant.NONE).limit(megabits, roundTrip)
      .commands(callers, size, megabits < 100 ? 8 : 2);
    System.out.printf("commands of %d bytes, %d Mbit/s, %d ms: %.0f %%%n", size, megabits, roundTrip, 100 * share);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 2", "10, 0, 4", "10, 100, 4", "20, 100, 6", "100, 0, 8", "100, 100, 12"})
  @Tag("full")
  void aSnapshotFillsTheLink(int megabits, int roundTrip, int megabytes) {
    double share = SlowLinks.snapshotting(1, Plant.NONE, megabytes << 20, 64 << 20)
      .followerReturns(megabits, roundTrip).snapshot(megabytes << 20);
    System.out.printf("a snapshot, %d Mbit/s, %d ms: %.0f %%%n", megabits, roundTrip, 100 * share);
  }

  @Test
  void aFollowerThatGainsGroundNeedsOnlyOneSnapshot() {
    SlowLinks.snapshotting(1, Plant.NONE, 900_000, 50_000).followerReturns(1, 20).catchesUpBeside(0.6);
  }

  @Test
  void aFollowerThatCannotCatchUpDoesNotFillTheDisk() {
    SlowLinks.snapshotting(1, Plant.NONE, 1 << 18, 200_000).followerReturns(0.25, 20).keepsTheLogBelow(20 << 18, 30);
  }

  @Test
  void theLogDoesNotWaitForASlowFollowerOnADiskWithLittleRoom() {
    Plant nearlyFull = new Plant() {
      @Override
      public Log believed(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<Optional<DiskUsage>> usage() {
            return Future.succeededFuture(Optional.of(new DiskUsage(0, 1 << 20, 1 << 22)));
          }
        };
      }
    };
    SlowLinks.snapshotting(1, nearlyFull, 1 << 18, 200_000).followerReturns(0.25, 20).keepsTheLogBelow(6 << 18, 30);
  }

  @Test
  @Tag("full")
  void chunksWaitForTheFollowersDisk() {
    SlowLinks.snapshotting(1, Plant.NONE, 12 << 20, 64 << 20).followerReturns(20, 100).withAHiccup().snapshot(12 << 20);
  }

  @Test
  void aBurstWaitsInTheLogAndNotOnTheLink() {
    new SlowLinks(1, Plant.NONE).limit(10, 0).keepsTheQueueShort();
  }

  @Test
  void aDeathBehindAFullLinkIsNoticedWithinAnElectionTimeout() {
    long millis = new SlowLinks(1, Plant.NONE).limit(10, 0).noticesADeath();
    assertTrue(millis <= RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT + 10, millis + " ms");
  }
}
