package io.rafty.vertx.status;

import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.conditions.MissingReport;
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

  /** Releases up to 590f2758 report no conditions, only a note. */
  static Stream<ServerFinding> findings(String note) {
    return Map.of("this server was removed", ConditionKind.REFUSED_AS_MEMBER,
      "this server has founded a second cluster", ConditionKind.FOUNDED_SECOND_CLUSTER,
      "this server was restored or recovered", ConditionKind.GAVE_WAY).entrySet().stream()
      .filter(known -> note.startsWith(known.getKey())).map(known -> ServerFinding.of(known.getValue(), "", note));
  }

  static MissingReport.Cause cause(String id, String failure) {
    if (failure.contains("Connection refused") || failure.contains("node '" + id + "' is not running")) {
      return MissingReport.Cause.DOWN;
    }
    return !failure.contains(OTHER_CLUSTER) ? MissingReport.Cause.UNKNOWN
      : failure.contains(OTHER_CLUSTER + "''") ? MissingReport.Cause.EMPTY : MissingReport.Cause.FOREIGN;
  }

  /** Releases up to fdcaaf62 have no condition for a full disk. */
  static boolean namesFullDisk(String detail) {
    return detail.contains("No space left");
  }
}
