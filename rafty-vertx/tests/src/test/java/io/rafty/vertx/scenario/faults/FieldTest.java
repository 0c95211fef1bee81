package io.rafty.vertx.scenario.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Seeds;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code -Drafty.seeds=N} seeds of {@link FieldRun}. */
@Simulated
@Tag("full")
class FieldTest {

  @Test
  void throughputReturnsAndTheStatusIsTrue() {
    Seeds.check("FieldTest", Depth.seedCount(2, 6), seed -> FieldRun.run(seed, Plant.NONE));
  }

  /** In this seed, a firewall drops the calls of the preferred server, which could therefore not win an election. */
  @Test
  void aPreferredServerThatCannotCallOthersIsNotOfferedTheLeadership() {
    FieldRun.run(4_000_158, Plant.NONE);
  }

  /**
   * These combinations cover a load that exceeds the links, state machines that hang while links are saturated or
   * followers are slow, and a backlog that a new leader inherits.
   */
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"SATURATED_LINKS | each has links of 1[0-3].*",
    "SATURATED_LINKS LEADER_HANGS | each has links of 1[0-3].*leader . hangs.*",
    "NARROW_LINKS_OF_LEADER OLD_IMAGE LEADER_HANGS | leader . has links.*old image.*leader . hangs.*",
    "FOLLOWER_HANGS FOLLOWER_HANGS | . hangs.*, . hangs.*",
    "NARROW_LINKS LEADER_STALLS | each has links.*leader . has disks that stall.*",
    "SLOW_APPLY LEADER_HANGS | each takes .. ms to apply.*leader . hangs.*"})
  void theInvariantsHoldInRareCombinationsOfProblems(String faults, String played) {
    List<FieldRun.Fault> script = Stream.of(faults.split(" ")).map(FieldRun.Fault::valueOf).toList();
    // a fault may be impossible at its moment, for example without a leader, so the next seed is tried then
    assertTrue(LongStream.range(0, 20).mapToObj(seed -> String.join(", ", FieldRun.run(seed, Plant.NONE, script)))
      .anyMatch(troubles -> troubles.matches(played)));
  }
}
