package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.health.MemberReport;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What a leader has learned about the code of the other members.
 *
 * @param successors the responses of the voters that may lead, the best successor first. It omits a silent voter unless
 *     that voter may be alive
 * @param ignoresSilent true if members without a report do not count, because the cluster has had no command yet
 * @param versions the versions that all members have, and that are not recorded yet, by state machine
 */
public record UpgradeSurvey(List<Response> responses, List<Response> successors, boolean ignoresSilent,
                            SortedMap<String, Integer> versions) {

  /** A member and its report. The report is empty if the member did not respond. */
  public record Response(Member member, Optional<MemberReport> report) {

    /** True if each member has responded, and reads the formats of a level of {@link MemberReport}. */
    public static boolean allRead(List<Response> responses, int formatLevel) {
      return responses.stream()
        .allMatch(each -> each.report.filter(report -> report.formatLevel() >= formatLevel).isPresent());
    }

    /** The version of a state machine on this member; 0 if the member is silent, or lacks that state machine. */
    public int version(String name) {
      return report.map(known -> known.machineVersions().get(name)).orElse(0);
    }
  }

  /**
   * The content of the entry that records an upgrade. No entry is written if both parts are empty.
   *
   * @param versions the versions that count as reached
   * @param records for each state machine, the record that it gets in {@code applyUpgradeRecord} on every server
   */
  public record Decision(SortedMap<String, Integer> versions, JsonObject records) {
  }
}
