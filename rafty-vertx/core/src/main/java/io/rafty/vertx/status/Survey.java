package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReport.Rival;
import io.rafty.vertx.internal.health.MemberReport.Sighting;
import io.rafty.vertx.internal.health.ReplicaComparison;
import io.rafty.vertx.internal.health.ReportedCondition;
import io.rafty.vertx.internal.health.StateFingerprint;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.AsyncResult;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the answers of the members prove about each server. */
final class Survey {

  private final NodeState own;
  private final Map<String, MemberReport> reports = new TreeMap<>();
  private final Map<String, String> errors = new TreeMap<>();
  private final Map<String, MissingReportCause.Cause> missing = new TreeMap<>();
  private final Map<String, List<ReportedCondition>> findings = new TreeMap<>();
  private final Optional<MemberReport> leader;
  private final Configuration configuration;
  private final ReplicaComparison comparison;
  private final SortedMap<String, Long> diverged;

  Survey(NodeState own, Map<String, ? extends AsyncResult<JsonObject>> answers) {
    this.own = own;
    answers.forEach((id, answer) -> {
      if (answer.failed()) {
        errors.put(id, String.valueOf(answer.cause().getMessage()));
        missing.put(id, MissingReportCause.causeOf(answer.cause()));
      } else {
        // one broken server must not hide the others
        Optional.ofNullable(answer.result()).map(MemberReport::read)
          .filter(report -> report.isComplete() && id.equals(report.id())).ifPresentOrElse(
            report -> reports.put(id, report),
            () -> errors.put(id, "the response is not a report of server '" + id + "'"));
      }
    });
    this.leader = reports.values().stream().filter(report -> report.isLeader() && !deposed(report))
      .max(Comparator.comparingLong(MemberReport::term));
    this.configuration = leader.flatMap(MemberReport::configuration).orElse(own.configuration());
    Map<String, StateFingerprint> fingerprints = new TreeMap<>();
    // a stopped server is known to be the one that differs, even if the majority that showed it does not respond now
    reports.forEach((id, report) -> report.fingerprint().filter(any -> !report.has(HealthConditionKind.OUTVOTED))
      .ifPresent(found -> fingerprints.put(id, found)));
    this.comparison = new ReplicaComparison(fingerprints, configuration);
    this.diverged = comparison.diverged();
    reports.forEach((id, report) -> report.conditions(HealthConditionKind.OUTVOTED).map(ReportedCondition::subject)
      .filter(index -> index.matches("\\d{1,18}")).findFirst()
      .ifPresent(index -> diverged.put(id, Long.valueOf(index))));
    members().forEach(member -> findings.put(member.id(), find(member.id())));
  }

  /** All members, and the server that has asked. */
  List<Member> members() {
    return (configuration.member(own.id()).isPresent() ? configuration
      : configuration.with(new Member(own.id(), "", MemberRole.LEARNER))).everybody();
  }

  /** The conditions of a server, and those that follow from the reports. */
  List<ReportedCondition> findings(String id) {
    return findings.getOrDefault(id, List.of());
  }

  private List<ReportedCondition> find(String id) {
    // every server reports who has diverged
    List<ReportedCondition> all = new ArrayList<>(report(id).conditions().stream()
      .filter(each -> !each.is(HealthConditionKind.DIVERGED) || each.subject().equals(id))
      .filter(each -> !each.is(HealthConditionKind.CATCH_UP_STALLED) || awaitedSnapshot(id).isEmpty()).toList());
    if (!runs(id) && !has(id, HealthConditionKind.STOPPED)) {
      all.add(ReportedCondition.derived(down(id) ? HealthConditionKind.STOPPED : HealthConditionKind.NO_REPORT, ""));
    }
    if (diverged.containsKey(id) && all.stream().noneMatch(each -> each.is(HealthConditionKind.DIVERGED))) {
      all.add(ReportedCondition.derived(HealthConditionKind.DIVERGED, ""));
    }
    repairCauses(id).filter(cause -> reports.keySet().stream()
        .anyMatch(other -> !other.equals(id) && repairCauses(other).anyMatch(cause::equals)))
      .forEach(cause -> all.add(ReportedCondition.derived(HealthConditionKind.REPAIRED_REPEATEDLY, cause)));
    return all;
  }

  private Stream<String> repairCauses(String id) {
    return report(id).conditions(HealthConditionKind.REPAIRED).map(ReportedCondition::subject)
      .filter(cause -> !cause.equals(HealthConditionKind.BY_OPERATOR));
  }

  /** The report of a server, which has no fields if the server has sent none. */
  MemberReport report(String id) {
    return reports.getOrDefault(id, MemberReport.NONE);
  }

  /** True if the server reports a condition of this kind. */
  boolean has(String id, HealthConditionKind kind) {
    return report(id).has(kind);
  }

  boolean hasAgreeingMajority() {
    return comparison.hasMajority() || comparison.diverged().isEmpty();
  }

  boolean anyForeign() {
    return missing.containsValue(MissingReportCause.Cause.FOREIGN);
  }

  /** The servers whose state differs, each with the first entry after which that is known. */
  Map<String, Long> diverged() {
    return diverged;
  }

  private boolean deposed(MemberReport claimant) {
    return reports.values().stream().anyMatch(other ->
      other.term() > claimant.term() && claimant.configuration().orElseThrow().isVoter(other.id()));
  }

  NodeState own() {
    return own;
  }

  Optional<MemberReport> leader() {
    return leader;
  }

  /** The leader's members if a leader answers, since those of the server that asks may be out of date. */
  Configuration configuration() {
    return configuration;
  }

  boolean runs(String id) {
    return report(id).isRunning();
  }

  /** True if the server is known to be able to store entries. */
  boolean stores(String id) {
    return runs(id) && !has(id, HealthConditionKind.DISK_STALLED) && !has(id, HealthConditionKind.FOLDER_LOST)
      && !removed(id) && !lags(id);
  }

  /** True if the server votes, but might not return after a restart. */
  boolean fragile(String id) {
    return findings(id).stream().anyMatch(ReportedCondition::reducesFaultTolerance);
  }

  /** True if the vote of the server would commit nothing until it has caught up. */
  boolean lags(String id) {
    return leader.filter(report -> report.lagging().contains(id)).isPresent();
  }

  boolean setBack(String id) {
    return leader.filter(report -> report.setBack().contains(id)).isPresent();
  }

  /** True if the state machine of a follower could not take over soon. */
  boolean appliesLate(String id) {
    return leader.filter(report -> !report.id().equals(id)).isPresent() && runs(id) && !report(id).isCaughtUp();
  }

  boolean heard(String id) {
    return leader.filter(report -> report.id().equals(id) || report.liveFollowers().contains(id)).isPresent();
  }

  /** True if nothing is known about the server. Silence is no proof that it is down. */
  boolean silent(String id) {
    return !runs(id) && !down(id);
  }

  /** True if the leader has added the server, and the asking server has not learned that yet. */
  boolean isJustAdded(String id) {
    return own.configuration().member(id).isEmpty() && !configuration.isVoter(id) && !reports.containsKey(id)
      && !errors.containsKey(id);
  }

  boolean down(String id) {
    return reports.containsKey(id) ? !runs(id) : missing.get(id) == MissingReportCause.Cause.DOWN;
  }

  /** True if the server is {@link #down} only because it is still reading its data. */
  boolean starting(String id) {
    return down(id) && has(id, HealthConditionKind.STARTING);
  }

  /** True if the server is in a {@link LongPhase}, and makes progress. */
  boolean isPreparing(String id) {
    return LongPhase.of(this, id).isPresent() && LongPhase.stall(this, id).isEmpty();
  }

  /** The progress of the snapshot that the leader is taking for a running server; empty if that work hangs. */
  Optional<String> awaitedSnapshot(String id) {
    return leader.filter(report -> runs(id) && !report.has(HealthConditionKind.CALL_OVERDUE)).stream()
      .flatMap(report -> report.conditions(HealthConditionKind.TAKING_SNAPSHOT))
      .filter(each -> each.subject().equals(id)).map(ReportedCondition::detail).findFirst();
  }

  boolean isWitness(String id) {
    return configuration.member(id).filter(member -> member.role().witnesses()).isPresent();
  }

  /** True if the asking server follows a leader, but has not received the current members from that leader yet. */
  boolean lacksMembers() {
    return leader.isEmpty() && !has(own.id(), HealthConditionKind.REFUSED_AS_MEMBER)
      && own.leaderId().filter(id -> !id.equals(own.id()))
        .filter(id -> configuration.member(id).isEmpty() || configuration.member(own.id()).isEmpty()).isPresent();
  }

  boolean removed(String id) {
    return has(id, HealthConditionKind.REFUSED_AS_MEMBER) || configuration.member(id).isEmpty()
      && !(lacksMembers() && LongPhase.of(this, id).isPresent())
      && (own.configuration().member(id).isPresent()
        || own.configuration().removed().stream().anyMatch(server -> server.name().equals(id)));
  }

  /** The detail of a condition that a server reports. */
  Optional<String> reported(String id, HealthConditionKind kind) {
    return report(id).conditions(kind).map(ReportedCondition::detail).findFirst();
  }

  /** Another cluster that a member has met, if possible one with a leader. */
  Optional<Rival> rival() {
    return reports.values().stream().flatMap(report -> report.otherClusters().stream())
      .max(Comparator.comparing(Rival::led));
  }

  String detail(String id) {
    return starting(id) ? reported(id, HealthConditionKind.STARTING).orElseThrow()
      : reports.containsKey(id) ? reports.get(id).note() : errors.getOrDefault(id, "");
  }

  /** The note names failing peers only while the server has no leader. */
  String shownDetail(String id) {
    if (empty(id)) {
      // its rejection only says that it belongs to no cluster
      return "";
    }
    Stream<String> failingPeers = report(id).conditions(HealthConditionKind.PEER_FAILING)
      .filter(any -> !report(id).leader().isEmpty()).map(ReportedCondition::detail);
    return Stream.concat(Stream.of(detail(id)), failingPeers).filter(part -> !part.isEmpty())
      .collect(Collectors.joining("; "));
  }

  /** The constant that describes the member best. */
  Condition condition(String id) {
    return runs(id) ? condition(report(id)) : absence(id);
  }

  private Condition absence(String id) {
    if (starting(id)) {
      return Condition.BEHIND;
    } else if (down(id)) {
      return has(id, HealthConditionKind.DISK_FULL) || lastSeenLow(id) ? Condition.DISK_FULL : Condition.DOWN;
    } else if (foreign(id)) {
      return Condition.FOREIGN;
    } else if (empty(id)) {
      return Condition.EMPTY;
    }
    return heard(id) ? Condition.UNREACHABLE : Condition.SILENT;
  }

  /** True if a server of another cluster answers in place of the member, which may still run elsewhere. */
  boolean foreign(String id) {
    return missing.get(id) == MissingReportCause.Cause.FOREIGN;
  }

  boolean empty(String id) {
    return missing.get(id) == MissingReportCause.Cause.EMPTY;
  }

  private boolean lastSeenLow(String id) {
    return reports.values().stream().flatMap(report -> report.sightingOf(id).stream())
      .min(Comparator.comparingLong(Sighting::ago)).filter(Sighting::isNearlyFull).isPresent();
  }

  private Condition condition(MemberReport report) {
    String id = report.id();
    if (removed(id)) {
      return Condition.REMOVED;
    } else if (report.has(HealthConditionKind.DISK_STALLED) || report.has(HealthConditionKind.FOLDER_LOST)) {
      return Condition.DISK_STALLED;
    } else if (report.has(HealthConditionKind.STATE_MACHINE_FAILED)) {
      return Condition.MACHINE_FAILED;
    } else if (diverged.containsKey(id)) {
      return Condition.DIVERGED;
    } else if (report.has(HealthConditionKind.DISK_LOW)) {
      return Condition.DISK_LOW;
    } else if (report.has(HealthConditionKind.SNAPSHOTS_FAILING)) {
      return Condition.SNAPSHOTS_FAILING;
    } else if (!configuration.isVoter(id)) {
      return report.isCaughtUp() && heard(id) ? Condition.STANDBY : Condition.JOINING;
    } else if (leader.isEmpty()) {
      return Condition.LEADERLESS;
    } else if (!heard(id)) {
      return report.hasJustStarted() ? Condition.BEHIND : Condition.CUT_OFF;
    } else if (configuration.members().stream().noneMatch(member -> member.id().equals(id))) {
      return Condition.LEAVING;
    }
    return report.isCaughtUp() && !lags(id) ? Condition.WELL : Condition.BEHIND;
  }

  /** True if the group was bootstrapped without this member, and no leader has admitted it since. It cannot vote. */
  boolean neverJoined(String id) {
    return configuration.member(id).filter(member -> member.incarnation() == 0).isPresent()
      && configuration.members().stream().anyMatch(member -> member.incarnation() != 0);
  }

  boolean isReadReplica(String id) {
    return configuration.member(id).filter(Member::readReplica).isPresent();
  }

  /** Damage is not a condition of its own, and is shown beside the milder conditions. */
  boolean showsDamage(String id) {
    return has(id, HealthConditionKind.DAMAGED)
      && List.of(Condition.WELL, Condition.STANDBY, Condition.SNAPSHOTS_FAILING).contains(condition(id));
  }

  boolean canChangeMembers() {
    return leader.isPresent() && Quorum.of(configuration, id -> stores(id) && heard(id));
  }
}
