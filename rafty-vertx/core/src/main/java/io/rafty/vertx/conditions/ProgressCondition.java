package io.rafty.vertx.conditions;

import java.util.function.Supplier;

/** A condition whose detail shows the progress of long work. Each new detail is logged, so updates are limited. */
public final class ProgressCondition {

  /** The minimum time between two reports of progress. */
  public static final long INTERVAL_MILLIS = 2000;

  private final HealthConditions conditions;
  private final HealthConditionKind kind;
  private long updatedAt;

  public ProgressCondition(HealthConditions conditions, HealthConditionKind kind) {
    this.conditions = conditions;
    this.kind = kind;
  }

  /** Begins the condition at once, or updates its detail if that is due. */
  public void update(long now, Supplier<String> detail) {
    if (!conditions.has(kind) || now - updatedAt >= INTERVAL_MILLIS) {
      updatedAt = now;
      conditions.set(kind, detail.get());
    }
  }

  public void end() {
    conditions.clear(kind, "");
  }
}
