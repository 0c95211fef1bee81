package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/** The lines of {@code rafty status} about periodic jobs. Several servers report the same, so each appears once. */
final class JobNotices {

  private static final List<HealthConditionKind> KINDS = List.of(HealthConditionKind.JOB_SCHEDULE_FAILING,
    HealthConditionKind.JOB_FAILED, HealthConditionKind.JOB_PAUSED);
  private static final int MAX_LINES_OF_A_KIND = 3;

  private JobNotices() {
  }

  /** Reads the status of a cluster, or of all groups. */
  static Stream<String> of(JsonObject status) {
    if (status.getValue("groups") instanceof JsonObject groups) {
      return groups.fieldNames().stream()
        .flatMap(name -> details(groups.getJsonObject(name)).map(detail -> "Group " + name + ": " + detail + "."));
    }
    return details(status).map(detail -> "Jobs: " + detail + ".");
  }

  private static Stream<String> details(JsonObject cluster) {
    List<JsonObject> findings = objects(cluster, "servers").flatMap(server -> objects(server, "findings")).toList();
    return KINDS.stream().flatMap(kind -> findings.stream()
      .filter(finding -> kind.stableName().equals(finding.getString("kind")))
      .map(finding -> finding.getString("detail")).distinct().limit(MAX_LINES_OF_A_KIND));
  }

  private static Stream<JsonObject> objects(JsonObject json, String field) {
    return json.getJsonArray(field, new JsonArray()).stream().map(JsonObject.class::cast);
  }
}
