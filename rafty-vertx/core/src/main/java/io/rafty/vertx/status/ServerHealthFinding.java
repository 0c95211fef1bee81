package io.rafty.vertx.status;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.vertx.core.json.JsonObject;

/**
 * A condition of one server, with what it means for the cluster.
 *
 * @param kind the stable name of a {@link HealthConditionKind}, or of a kind that only a later release has
 */
record ServerHealthFinding(String kind, String subject, String detail, HealthConditionKind.Impact impact) {

  static ServerHealthFinding of(HealthConditionKind kind, String subject, String detail) {
    return new ServerHealthFinding(kind.stableName(), subject, detail, kind.impact());
  }

  static ServerHealthFinding of(MemberReport.Condition reported) {
    NodeCondition condition = reported.condition();
    return new ServerHealthFinding(condition.kind(), condition.subject(), condition.detail(), reported.impact());
  }

  boolean is(HealthConditionKind other) {
    return kind.equals(other.stableName());
  }

  boolean needsAttention() {
    return impact != HealthConditionKind.Impact.NONE;
  }

  boolean reducesFaultTolerance() {
    return impact == HealthConditionKind.Impact.FAULT_TOLERANCE;
  }

  JsonObject toJson() {
    return JsonObject.of("kind", kind, "subject", subject, "detail", detail, "attention", needsAttention(),
      "reducesFaultTolerance", reducesFaultTolerance());
  }
}
