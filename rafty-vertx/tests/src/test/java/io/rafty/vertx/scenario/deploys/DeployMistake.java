package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A mistake in a release of a service.
 *
 * @param script   starts the cluster, says how an operator follows each message, and attempts the deployment
 * @param messages what the mistake must provoke, each at least in one run
 */
record DeployMistake(String name, Consumer<DeployRun> script, Set<DeployMessage> messages) {

  private static final int SEEDS = Depth.seedCount(1, 5);
  /** Below this number, more seeds are played while a message has not been followed. */
  private static final int MAX_SEEDS = 30;

  static DeployMistake of(String name, Consumer<DeployRun> script, DeployMessage... messages) {
    return new DeployMistake(name, script, Set.of(messages));
  }

  /** Fails unless each message appears, and the cluster recovers when the operator follows it. */
  void assertAdviceHelps() {
    Set<DeployMessage> missing = EnumSet.copyOf(messages);
    int played = 0;
    for (int seed : Depth.seeds(Math.max(SEEDS, MAX_SEEDS)).toArray()) {
      if (played++ < SEEDS || !missing.isEmpty()) {
        missing.removeAll(play(seed, false));
      }
    }
    assertEquals(Set.of(), missing, "messages that were never reached");
  }

  /** Fails unless the cluster recovers when the operator rolls back, if the deployment has reached no new version. */
  void assertRollbackHelps() {
    Depth.seeds(SEEDS).forEach(seed -> play(seed, true));
  }

  private Set<DeployMessage> play(int seed, boolean rollsBack) {
    // each mistake gets its own faults
    DeployRun run = new DeployRun(31L * seed + name.hashCode(), rollsBack);
    try {
      script.accept(run);
      return run.followed();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(name + ", seed " + seed + ": " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
