package io.rafty.vertx.status;

import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.MissingReportCause;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The only class that parses human-readable text: the notes of older releases, and the failures that a caller of {@link
 * ClusterStatus#of(NodeState, Map)} has collected itself. Unrecognized text leads to no conclusion.
 */
final class LegacyReportParser {

  private static final String OTHER_CLUSTER = "this server belongs to cluster ";

  private LegacyReportParser() {
  }

  /** Derives findings from a note, because releases up to 590f2758 report no conditions. */
  static Stream<ServerHealthFinding> findings(String note) {
    return Map.of("this server was removed", HealthConditionKind.REFUSED_AS_MEMBER,
      "this server has founded a second cluster", HealthConditionKind.FOUNDED_SECOND_CLUSTER,
      "this server was restored or recovered", HealthConditionKind.GAVE_WAY).entrySet().stream()
      .filter(known -> note.startsWith(known.getKey()))
      .map(known -> ServerHealthFinding.of(known.getValue(), "", note));
  }

  static MissingReportCause.Cause cause(String id, String failure) {
    if (failure.contains("Connection refused") || failure.contains("node '" + id + "' is not running")) {
      return MissingReportCause.Cause.DOWN;
    }
    return !failure.contains(OTHER_CLUSTER) ? MissingReportCause.Cause.UNKNOWN
      : failure.contains(OTHER_CLUSTER + "''") ? MissingReportCause.Cause.EMPTY
      : MissingReportCause.Cause.FOREIGN;
  }

  /** True if the text mentions a full disk. Releases up to fdcaaf62 have no condition for that. */
  static boolean namesFullDisk(String detail) {
    return detail.contains("No space left");
  }
}
