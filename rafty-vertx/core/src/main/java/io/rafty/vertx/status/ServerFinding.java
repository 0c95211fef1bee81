package io.rafty.vertx.status;

import io.rafty.vertx.conditions.ConditionKind;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A condition of one server, with what it means for the cluster.
 *
 * @param kind the stable name of a {@link ConditionKind}, or of a kind that only a later release has
 */
record ServerFinding(String kind, String subject, String detail, ConditionKind.Impact impact) {

  static ServerFinding of(ConditionKind kind, String subject, String detail) {
    return new ServerFinding(kind.stableName(), subject, detail, kind.impact());
  }

  /** Reads a condition of a report. Releases up to fdcaaf62 do not state its impact. */
  static Optional<ServerFinding> read(Object json) {
    if (json instanceof JsonObject condition && condition.getValue("kind") instanceof String kind
      && condition.getValue("detail") instanceof String detail) {
      return Optional.of(new ServerFinding(kind, condition.getValue("subject") instanceof String about ? about : "",
        detail,
        Stream.of(ConditionKind.Impact.values()).filter(each -> each.name().equals(condition.getValue("impact")))
          .findFirst().orElseGet(() -> ConditionKind.impactOf(kind))));
    }
    return Optional.empty();
  }

  boolean is(ConditionKind other) {
    return kind.equals(other.stableName());
  }

  boolean needsAttention() {
    return impact != ConditionKind.Impact.NONE;
  }

  boolean reducesFaultTolerance() {
    return impact == ConditionKind.Impact.FAULT_TOLERANCE;
  }

  JsonObject toJson() {
    return JsonObject.of("kind", kind, "subject", subject, "detail", detail, "attention", needsAttention(),
      "reducesFaultTolerance", reducesFaultTolerance());
  }
}
