package io.rafty.vertx.internal.health;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind.Impact;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * A condition in a report. It carries its impact, so that an older release can evaluate a kind that it does not know.
 *
 * @param kind the stable name of a {@link HealthConditionKind}, or of a kind that only a later release has
 * @param detail empty if the condition was derived from figures
 */
public record ReportedCondition(String kind, String subject, String detail, Impact impact) {

  /** A condition that follows from the figures in one report or in several reports. */
  public static ReportedCondition derived(HealthConditionKind kind, String subject) {
    return new ReportedCondition(kind.stableName(), subject, "", kind.impact());
  }

  /** Reads a condition. If its impact is unknown to this release, it is derived from the kind. */
  static Optional<ReportedCondition> read(JsonObject json) {
    return Fields.text(json, "kind").flatMap(kind -> Fields.text(json, "detail").map(detail ->
      new ReportedCondition(kind, Fields.text(json, "subject").orElse(""), detail,
        Fields.constant(json, "impact", List.of(Impact.values())).orElse(HealthConditionKind.impactOf(kind)))));
  }

  public boolean is(HealthConditionKind other) {
    return kind.equals(other.stableName());
  }

  public boolean needsAttention() {
    return impact != Impact.NONE;
  }

  public boolean reducesFaultTolerance() {
    return impact == Impact.FAULT_TOLERANCE;
  }
}
