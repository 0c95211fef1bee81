package io.rafty.vertx.internal.node.events;

import static io.rafty.vertx.internal.health.conditions.HealthConditionKind.CATCH_UP_STALLED;
import static io.rafty.vertx.internal.health.conditions.HealthConditionKind.REPLAYING_LOG;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower knows that three entries are committed, and applies none of them. */
class CatchUpReporterTest {

  private static final long PATIENCE_MILLIS = 1000;
  private static final long STALLED_MILLIS = 10_000;

  private final RaftCore core = CoreBench.of(List.of("a", "b", "c"), 1, 1, 1, 1).core();
  private final HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
  private final CatchUpTracker tracker = new CatchUpTracker(0, PATIENCE_MILLIS);
  private final CatchUpReporter reporter = new CatchUpReporter(conditions, tracker, 0, STALLED_MILLIS);

  @BeforeEach
  void hearFromTheLeader() {
    core.receive(0, 1,
      new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 1, CoreBench.server("b"), 3, 1, List.of(), 3));
    tracker.heard(3);
    tick(0);
  }

  private void tick(long now) {
    tracker.see(now, core.state());
    reporter.tick(now, core.state(), core.appliedState());
  }

  private void beginRestore() {
    core.appliedState().restored(new SnapshotMeta(3, 1, core.state().configuration(), 1));
  }

  @Test
  void aRestoreIsNoReplayEvenBeforeItIsReported() {
    tick(2 * PATIENCE_MILLIS);
    assertTrue(conditions.has(REPLAYING_LOG));
    beginRestore();
    tick(2 * PATIENCE_MILLIS);
    assertFalse(conditions.has(REPLAYING_LOG));
  }

  @Test
  void aRepairThatGetsNoSnapshotHasStalled() {
    core.appliedState().awaitState();
    tick(STALLED_MILLIS - 1);
    assertFalse(conditions.has(CATCH_UP_STALLED));
    tick(STALLED_MILLIS);
    assertTrue(conditions.has(CATCH_UP_STALLED));
    beginRestore();
    tick(2 * STALLED_MILLIS);
    assertFalse(conditions.has(CATCH_UP_STALLED));
  }
}
