package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class StatePairsTest {

  private record Work(boolean isPaused, List<String> queue) {
  }

  private record Server(Optional<Work> work, long failedAt) {
  }

  private final StatePairs<Server> pairs = new StatePairs<Server>("a server")
    .state("paused", server -> Internals.isSet(server, "work.isPaused"))
    .state("busy", server -> Internals.isSet(server, "work.queue"))
    .state("failed", server -> Internals.isSet(server, "failedAt"))
    .exclusive("a failure empties the queue", "failed", "busy");

  @Test
  void statesThatHoldSeparatelyAreNoPair() {
    pairs.observe(new Server(Optional.of(new Work(true, List.of())), 0));
    pairs.observe(new Server(Optional.of(new Work(false, List.of("job"))), 0));
    pairs.observe(new Server(Optional.empty(), 7));
    assertEquals(List.of("paused + busy", "paused + failed"), pairs.missing());

    pairs.observe(new Server(Optional.of(new Work(true, List.of("job"))), 0));
    assertEquals("Pairs of states in a server: 1 of 2 reached (3 states, 1 impossible pairs)\n"
      + "  missing: paused + failed", pairs.toString());
  }

  @Test
  void anImpossiblePairThatOccursFailsTheCheck() {
    pairs.observe(new Server(Optional.of(new Work(true, List.of("job"))), 7));
    assertEquals(List.of("busy + failed (a failure empties the queue)"), pairs.contradictions());
    assertThrows(AssertionError.class, () -> pairs.check(0, seed -> { }));
  }

  @Test
  void aPairThatNoSeedCanProvokeIsReportedButNotSearchedFor() {
    pairs.unprovoked("a failure is brief", List.of("failed"), List.of("paused"));

    assertFalse(pairs.isMissing("paused", "failed"));
    assertTrue(pairs.isMissing("paused", "busy"));
    assertTrue(pairs.toString().endsWith("missing: paused + failed (not required: a failure is brief)"));
  }

  @Test
  void aProbeOfARenamedFieldFails() {
    Server server = new Server(Optional.of(new Work(false, List.of())), 0);
    assertFalse(Internals.isSet(server, "work.isPaused"));
    assertTrue(assertThrows(AssertionError.class, () -> Internals.isSet(server, "work.paused")).getMessage()
      .contains("no field 'paused'"));
  }
}
