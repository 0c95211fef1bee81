package io.rafty.vertx.status;

import io.rafty.vertx.conditions.HealthConditionKind;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A condition of one server, with what it means for the cluster.
 *
 * @param kind the stable name of a {@link HealthConditionKind}, or of a kind that only a later release has
 */
record ServerHealthFinding(String kind, String subject, String detail, HealthConditionKind.Impact impact) {

  static ServerHealthFinding of(HealthConditionKind kind, String subject, String detail) {
    return new ServerHealthFinding(kind.stableName(), subject, detail, kind.impact());
  }

  /** Reads a condition of a report. Releases up to fdcaaf62 do not state its impact. */
  static Optional<ServerHealthFinding> read(Object json) {
    if (json instanceof JsonObject condition && condition.getValue("kind") instanceof String kind
      && condition.getValue("detail") instanceof String detail) {
      return Optional.of(new ServerHealthFinding(kind, condition.getValue("subject") instanceof String about
        ? about : "",
        detail,
        Stream.of(HealthConditionKind.Impact.values()).filter(each -> each.name().equals(condition.getValue("impact")))
          .findFirst().orElseGet(() -> HealthConditionKind.impactOf(kind))));
    }
    return Optional.empty();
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
