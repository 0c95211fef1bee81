package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.loop.ServiceSummary.MigrationRun;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** Adds up the steps of migrations that this server has evaluated as the leader. Nothing of it is replicated. */
final class MigrationHistory {

  /** The steps of one migration. */
  private static final class Totals {
    private final StateMigrationRunner.Definition<?, ?> migration;
    private final long beganAt;
    private long endedAt;
    private long steps;
    private long visited;
    private Set<String> locked = Set.of();

    private Totals(StateMigrationRunner.Definition<?, ?> migration, long now) {
      this.migration = migration;
      this.beganAt = now;
      this.endedAt = now;
    }
  }

  /** A step that may still be rolled back. */
  private record PendingStep(int version, long visited, Set<String> locked) {
  }

  private final LongSupplier clock;
  private final Map<Integer, Totals> byVersion = new TreeMap<>();
  private Optional<PendingStep> pending = Optional.empty();

  MigrationHistory(LongSupplier clock) {
    this.clock = clock;
  }

  /** Called before each step. */
  void began(StateMigrationRunner.Definition<?, ?> migration) {
    byVersion.computeIfAbsent(migration.version(), first -> new Totals(migration, clock.getAsLong()));
  }

  /** Called when a step has visited its elements. {@code locked} has the stored paths of all locks so far. */
  void visited(int version, long elements, Set<String> locked) {
    pending = Optional.of(new PendingStep(version, elements, locked));
  }

  /** Called when the latest step has passed all checks. */
  void kept() {
    pending.ifPresent(step -> {
      Totals totals = Objects.requireNonNull(byVersion.get(step.version));
      totals.steps++;
      totals.visited += step.visited;
      totals.locked = step.locked;
      totals.endedAt = clock.getAsLong();
    });
    pending = Optional.empty();
  }

  /** Returns the runs in version order. {@code names} converts stored paths to the names in the code. */
  List<MigrationRun> runs(UnaryOperator<Set<String>> names) {
    return byVersion.values().stream().map(totals -> new MigrationRun(totals.migration.version(),
      totals.migration.name(), totals.migration.isBackfill(), totals.steps, totals.visited,
      names.apply(totals.locked), totals.endedAt - totals.beganAt)).toList();
  }
}
