package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.internal.health.MemberReport.Rival;
import io.rafty.vertx.internal.health.MemberReport.Sighting;
import io.rafty.vertx.internal.health.ReplicaComparison;
import io.rafty.vertx.internal.health.StateFingerprint;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.AsyncResult;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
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
  private final Map<String, Report> reports = new TreeMap<>();
  private final Map<String, String> errors = new TreeMap<>();
  private final Map<String, MissingReportCause.Cause> missing = new TreeMap<>();
  private final Map<String, List<ServerHealthFinding>> findings = new TreeMap<>();
  private final Optional<Report> leader;
  private final Configuration configuration;
  private final ReplicaComparison comparison;
  private final SortedMap<String, Long> diverged;

  Survey(NodeState own, Map<String, ? extends AsyncResult<JsonObject>> answers) {
    this.own = own;
    answers.forEach((id, answer) -> {
      if (answer.failed()) {
        errors.put(id, String.valueOf(answer.cause().getMessage()));
        MissingReportCause.Cause cause = MissingReportCause.causeOf(answer.cause());
        missing.put(id, cause != MissingReportCause.Cause.UNKNOWN
          ? cause : LegacyReportParser.cause(id, detail(id)));
      } else {
        Report.read(answer.result()).filter(report -> id.equals(report.id())).ifPresentOrElse(
          report -> reports.put(id, report),
          () -> errors.put(id, "the response is not a report of server '" + id + "'"));
      }
    });
    this.leader = reports.values().stream().filter(report -> report.leads() && !deposed(report))
      .max(Comparator.comparingLong(Report::term));
    this.configuration = leader.map(Report::configuration).orElse(own.configuration());
    Map<String, StateFingerprint> fingerprints = new TreeMap<>();
    // a stopped server is known to be the one that differs, even if the majority that showed it does not respond now
    reports.forEach((id, report) -> report.machine().fingerprint().filter(any -> outvotedAt(id).isEmpty())
      .ifPresent(found -> fingerprints.put(id, found)));
    this.comparison = ReplicaComparison.of(fingerprints, configuration);
    this.diverged = comparison.diverged();
    reports.keySet().forEach(id -> outvotedAt(id).ifPresent(index -> diverged.put(id, index)));
    members().forEach(member -> findings.put(member.id(), find(member.id())));
  }

  /** All members, and the server that has asked. */
  List<Member> members() {
    return (configuration.member(own.id()).isPresent() ? configuration
      : configuration.with(new Member(own.id(), "", MemberRole.LEARNER))).everybody();
  }

  /** The conditions of a server, and those that follow from the reports. */
  List<ServerHealthFinding> findings(String id) {
    return findings.getOrDefault(id, List.of());
  }

  private List<ServerHealthFinding> find(String id) {
    // every server reports who has diverged
    List<ServerHealthFinding> all = new ArrayList<>(report(id).stream().flatMap(Report::conditions)
      .filter(each -> !each.is(HealthConditionKind.DIVERGED) || each.subject().equals(id))
      .filter(each -> !each.is(HealthConditionKind.CATCH_UP_STALLED) || awaitedSnapshot(id).isEmpty()).toList());
    Map<HealthConditionKind, Boolean> derived = new EnumMap<>(HealthConditionKind.class);
    derived.put(HealthConditionKind.STOPPED, down(id));
    derived.put(HealthConditionKind.DISK_FULL, down(id) && outOfSpace(id));
    derived.put(HealthConditionKind.NO_REPORT, silent(id));
    derived.put(HealthConditionKind.FOLDER_LOST, folderLost(id));
    derived.put(HealthConditionKind.DISK_LOW, running(id).filter(Report::diskLow).isPresent());
    derived.put(HealthConditionKind.DISK_STALLED, running(id).filter(Report::diskStalled).isPresent());
    derived.put(HealthConditionKind.STATE_MACHINE_FAILED, machineFailed(id));
    derived.put(HealthConditionKind.DIVERGED, diverged.containsKey(id));
    derived.forEach((kind, holds) -> {
      if (holds && all.stream().noneMatch(each -> each.is(kind))) {
        all.add(ServerHealthFinding.of(kind, "", ""));
      }
    });
    repairCauses(id).filter(cause -> reports.keySet().stream()
        .anyMatch(other -> !other.equals(id) && repairCauses(other).anyMatch(cause::equals)))
      .forEach(cause -> all.add(ServerHealthFinding.of(HealthConditionKind.REPAIRED_REPEATEDLY, cause, "")));
    return all;
  }

  private Stream<String> repairCauses(String id) {
    return report(id).stream().flatMap(Report::conditions).filter(each -> each.is(HealthConditionKind.REPAIRED))
      .map(ServerHealthFinding::subject).filter(cause -> !cause.equals(HealthConditionKind.BY_OPERATOR));
  }

  Optional<Report> report(String id) {
    return Optional.ofNullable(reports.get(id));
  }

  boolean hasAgreeingMajority() {
    return comparison.hasMajority() || comparison.diverged().isEmpty();
  }

  /** The entry at which a server has stopped serving, because a majority had another state. */
  Optional<Long> outvotedAt(String id) {
    return running(id).stream().flatMap(Report::conditions)
      .filter(each -> each.is(HealthConditionKind.OUTVOTED) && each.subject().matches("\\d{1,18}"))
      .map(each -> Long.valueOf(each.subject())).findFirst();
  }

  boolean anyForeign() {
    return missing.containsValue(MissingReportCause.Cause.FOREIGN);
  }

  /** The servers whose state differs, each with the first entry after which that is known. */
  Map<String, Long> diverged() {
    return diverged;
  }

  private boolean deposed(Report claimant) {
    return reports.values().stream()
      .anyMatch(other -> other.term() > claimant.term() && claimant.configuration().isVoter(other.id()));
  }

  NodeState own() {
    return own;
  }

  Optional<Report> leader() {
    return leader;
  }

  /** The leader's members if a leader answers, since those of the server that asks may be out of date. */
  Configuration configuration() {
    return configuration;
  }

  /** The report of a member whose node runs. */
  Optional<Report> running(String id) {
    return Optional.ofNullable(reports.get(id)).filter(Report::running);
  }

  /** True if the server is known to be able to store entries. */
  boolean stores(String id) {
    return running(id).filter(report -> !report.diskStalled() && !report.folderLost()).isPresent() && !removed(id)
      && !lags(id);
  }

  /** True if the server votes, but might not return after a restart. */
  boolean fragile(String id) {
    return findings(id).stream().anyMatch(ServerHealthFinding::reducesFaultTolerance);
  }

  boolean damaged(String id) {
    return reported(id, HealthConditionKind.DAMAGED).isPresent();
  }

  /** True if the vote of the server would commit nothing until it has caught up. */
  boolean lags(String id) {
    return leader.filter(report -> report.seesLagging(id)).isPresent();
  }

  boolean setBack(String id) {
    return leader.filter(report -> report.seesSetBack(id)).isPresent();
  }

  boolean folderLost(String id) {
    return running(id).filter(Report::folderLost).isPresent();
  }

  /** True if the server works only for as long as its connections stay open. */
  boolean certificateExpired(String id) {
    return reported(id, HealthConditionKind.CERTIFICATE_EXPIRED).isPresent();
  }

  boolean certificateExpiring(String id) {
    return reported(id, HealthConditionKind.CERTIFICATE_EXPIRING).isPresent();
  }

  boolean machineFailed(String id) {
    return running(id).filter(report -> report.failedAt() > 0).isPresent();
  }

  /** True if the state machine of a follower could not take over soon. */
  boolean appliesLate(String id) {
    return leader.filter(report -> !report.id().equals(id)).isPresent()
      && running(id).filter(report -> !report.caughtUp()).isPresent();
  }

  boolean heard(String id) {
    return leader.filter(report -> report.id().equals(id) || report.hears().contains(id)).isPresent();
  }

  /** True if nothing is known about the server. Silence is no proof that it is down. */
  boolean silent(String id) {
    return running(id).isEmpty() && !down(id);
  }

  /** True if the leader has added the server, and the asking server has not learned that yet. */
  boolean isJustAdded(String id) {
    return own.configuration().member(id).isEmpty() && !configuration.isVoter(id) && !reports.containsKey(id)
      && !errors.containsKey(id);
  }

  /** True if the leader has neither heard from a server nor lost it, as right after its election. */
  boolean isAwaitedByLeader(String id) {
    return !heard(id) && leader.filter(report -> report.conditions()
      .noneMatch(each -> each.is(HealthConditionKind.FOLLOWER_LOST) && each.subject().equals(id))).isPresent();
  }

  boolean down(String id) {
    return reports.containsKey(id) ? !reports.get(id).running()
      : missing.get(id) == MissingReportCause.Cause.DOWN;
  }

  /** True if the server is {@link #down} only because it is still reading its data. */
  boolean starting(String id) {
    return down(id) && reported(id, HealthConditionKind.STARTING).isPresent();
  }

  /** True if the server is in a {@link LongPhase}, and makes progress. */
  boolean isPreparing(String id) {
    return LongPhase.of(this, id).isPresent() && LongPhase.stall(this, id).isEmpty();
  }

  /** The progress of the snapshot that the leader is taking for a running server; empty if that work hangs. */
  Optional<String> awaitedSnapshot(String id) {
    return leader.filter(report -> running(id).isPresent()
        && reported(report.id(), HealthConditionKind.CALL_OVERDUE).isEmpty()).stream().flatMap(Report::conditions)
      .filter(each -> each.is(HealthConditionKind.TAKING_SNAPSHOT) && each.subject().equals(id))
      .map(ServerHealthFinding::detail).findFirst();
  }

  boolean isWitness(String id) {
    return configuration.member(id).filter(member -> member.role().witnesses()).isPresent();
  }

  /** True if the asking server follows a leader, but has not received the current members from that leader yet. */
  boolean lacksMembers() {
    return leader.isEmpty() && reported(own.id(), HealthConditionKind.REFUSED_AS_MEMBER).isEmpty()
      && own.leaderId().filter(id -> !id.equals(own.id()))
        .filter(id -> configuration.member(id).isEmpty() || configuration.member(own.id()).isEmpty()).isPresent();
  }

  boolean removed(String id) {
    return reported(id, HealthConditionKind.REFUSED_AS_MEMBER).isPresent() || configuration.member(id).isEmpty()
      && !(lacksMembers() && LongPhase.of(this, id).isPresent())
      && (own.configuration().member(id).isPresent()
        || own.configuration().removed().stream().anyMatch(server -> server.name().equals(id)));
  }

  /** The detail of a condition that a server reports. */
  Optional<String> reported(String id, HealthConditionKind kind) {
    return report(id).stream().flatMap(Report::conditions).filter(each -> each.is(kind))
      .map(ServerHealthFinding::detail)
      .findFirst();
  }

  /** Another cluster that a member has met, if possible one with a leader. */
  Optional<Rival> rival() {
    return reports.values().stream().flatMap(Report::rivals).max(Comparator.comparing(Rival::led));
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
    Stream<String> failingPeers = running(id).filter(report -> !report.leader().isEmpty()).stream()
      .flatMap(Report::conditions).filter(each -> each.is(HealthConditionKind.PEER_FAILING))
      .map(ServerHealthFinding::detail);
    return Stream.concat(Stream.of(detail(id)), failingPeers).filter(part -> !part.isEmpty())
      .collect(Collectors.joining("; "));
  }

  /** The constant that describes the member best. */
  Condition condition(String id) {
    return running(id).map(this::condition).orElseGet(() -> absence(id));
  }

  private Condition absence(String id) {
    if (starting(id)) {
      return Condition.BEHIND;
    } else if (down(id)) {
      return outOfSpace(id) || lastSeenLow(id) ? Condition.DISK_FULL : Condition.DOWN;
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
      .min(Comparator.comparingLong(Sighting::ago)).filter(seen -> Report.nearlyFull(seen.freeBytes(), 0)).isPresent();
  }

  boolean outOfSpace(String id) {
    return reported(id, HealthConditionKind.DISK_FULL).isPresent() || LegacyReportParser.namesFullDisk(detail(id));
  }

  private Condition condition(Report report) {
    String id = report.id();
    if (removed(id)) {
      return Condition.REMOVED;
    } else if (report.diskStalled() || report.folderLost()) {
      return Condition.DISK_STALLED;
    } else if (report.failedAt() > 0) {
      return Condition.MACHINE_FAILED;
    } else if (diverged.containsKey(id)) {
      return Condition.DIVERGED;
    } else if (report.diskLow()) {
      return Condition.DISK_LOW;
    } else if (!report.snapshotTrouble().isEmpty()) {
      return Condition.SNAPSHOTS_FAILING;
    } else if (!configuration.isVoter(id)) {
      return report.caughtUp() && heard(id) ? Condition.STANDBY : Condition.JOINING;
    } else if (leader.isEmpty()) {
      return Condition.LEADERLESS;
    } else if (!heard(id)) {
      return report.hasJustStarted() ? Condition.BEHIND : Condition.CUT_OFF;
    } else if (configuration.members().stream().noneMatch(member -> member.id().equals(id))) {
      return Condition.LEAVING;
    }
    return report.caughtUp() && !lags(id) ? Condition.WELL : Condition.BEHIND;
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
    return damaged(id)
      && List.of(Condition.WELL, Condition.STANDBY, Condition.SNAPSHOTS_FAILING).contains(condition(id));
  }

  boolean canChangeMembers() {
    return leader.isPresent() && Quorum.of(configuration, id -> stores(id) && heard(id));
  }
}
