package io.rafty.vertx.explore;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.explore.Action.Kind;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Executes random actions on small clusters: {@code -Drafty.seeds=N} times, with the seeds from {@code
 * -Drafty.explore.from=S} on.
 */
@Simulated
@Tag("full")
class FuzzerTest {

  static final Set<Judge> JUDGES = EnumSet.allOf(Judge.class);

  private static final long FROM = Depth.firstSeed("rafty.explore.from");
  private static final long RUNS = Depth.seedCount(1_500, 5_000);
  private static final int FORGETFUL_RUNS = 2_000;

  @Test
  void noRunBreaksARule() {
    breakNothing(new Fuzzer(JUDGES), FROM, RUNS, "test -Dtest=FuzzerTest");
  }

  @Test
  void noRunWithReadsAndLateMessagesBreaksARule() {
    breakNothing(new Fuzzer(JUDGES).withReadsAndLateMessages(), FROM, Math.max(1, RUNS / 3),
      "test -Dtest=FuzzerTest");
  }

  @Test
  void noRunGivesADeletedGroupTwoSuccessors() {
    breakNothing(new Fuzzer(JUDGES).deleting(), FROM, Math.max(1, RUNS / 5), "test -Dtest=FuzzerTest");
  }

  /** Fails with the first run in which a judge finds a broken rule. */
  static void breakNothing(Fuzzer fuzzer, long from, long runs, String command) {
    for (long seed = from; seed < from + runs; seed++) {
      Optional<Fuzzer.Failure> failure = fuzzer.run(seed);
      if (failure.isPresent()) {
        Verdict verdict = failure.get().verdict();
        Trace trace = failure.get().trace().shortened(verdict.judge());
        fail(trace.explained(verdict) + "\nrepeat it with: ./mvnw -B -f rafty-vertx " + command
          + " -Drafty.seeds=1 -Drafty.explore.from=" + seed);
      }
    }
  }

  /** The judges must detect a disk whose writes are never durable: a crash resets it to the server's start. */
  @Test
  @Tag("judges")
  void aDiskThatForgetsIsDetected() {
    Set<Judge> found = EnumSet.noneOf(Judge.class);
    for (long seed = 0; seed < FORGETFUL_RUNS && found.size() < 3; seed++) {
      Map<Integer, Disk> started = new HashMap<>();
      World.Steps forgetful = (from, name, step) -> {
        if (!from.runs()) {
          started.put(from.number(), from.disk());
        }
        boolean crash = name instanceof Action action && action.kind() == Kind.CRASH;
        return crash ? from.crash(started.get(from.number())) : step.apply(from);
      };
      new Fuzzer(JUDGES).run(seed, forgetful)
        .ifPresent(failure -> found.add(failure.verdict().judge()));
    }
    assertTrue(found.size() >= 3, () -> "only these judges found something: " + found);
  }
}
