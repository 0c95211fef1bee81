package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.BusyServers;
import io.rafty.vertx.sim.Plant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures how long servers that have enough CPU time need to replace a leader, in virtual time. */
@Simulated
class FailoverTimeTest {

  private static final int SEEDS = Depth.seedCount(15);

  /**
   * Explains the expected times: the earlier of two random timeouts between 500 and 1,000 ms has a median of 646 ms.
   * With leases, voters wait 500 ms.
   */
  @ParameterizedTest(name = "{0}, leases {1}")
  @CsvSource({"KILLED, false, 15", "KILLED, true, 520", "FROZEN, false, 720", "CUT_OFF, false, 720"})
  @Tag("full")
  void aLostLeaderIsReplacedAsSoonAsTheTimeoutsAllow(LeaderLoss loss, boolean leases, long mostMillis) {
    long[] millis = LongStream.range(0, SEEDS).map(seed -> {
      BusyServers servers = new BusyServers(seed, Plant.NONE, 3, 1, options -> options.setLeaseReads(leases)).settle();
      servers.sendSteadily(100);
      servers.run(500);
      return loss.failover(servers);
    }).sorted().toArray();

    String seen = loss + (leases ? " with leases" : "") + ": median " + millis[SEEDS / 2] + " ms, "
      + LongStream.of(millis).summaryStatistics();
    System.out.println(seen);
    assertTrue(millis[SEEDS / 2] <= mostMillis, seen);
  }
}
