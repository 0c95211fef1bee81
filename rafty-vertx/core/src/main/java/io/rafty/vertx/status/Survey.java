package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.divergence.Comparison;
import io.rafty.vertx.divergence.Fingerprint;
import io.rafty.vertx.quorum.Quorum;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.AsyncResult;
import io.vertx.core.json.JsonObject;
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

  private static final String REFUSAL = "this server belongs to cluster ";

  private final NodeState own;
  private final Map<String, Report> reports = new TreeMap<>();
  private final Map<String, String> errors = new TreeMap<>();
  private final Optional<Report> leader;
  private final Configuration configuration;
  private final Comparison comparison;
  private final SortedMap<String, Long> diverged;

  Survey(NodeState own, Map<String, ? extends AsyncResult<JsonObject>> answers) {
    this.own = own;
    answers.forEach((id, answer) -> {
      if (answer.failed()) {
        errors.put(id, String.valueOf(answer.cause().getMessage()));
      } else {
        Report.read(answer.result()).filter(report -> id.equals(report.id())).ifPresentOrElse(
          report -> reports.put(id, report), () -> errors.put(id, "the answer is not a report of server '" + id + "'"));
      }
    });
    this.leader = reports.values().stream().filter(report -> report.leads() && !deposed(report))
      .max(Comparator.comparingLong(Report::term));
    this.configuration = leader.map(Report::configuration).orElse(own.configuration());
    Map<String, Fingerprint> fingerprints = new TreeMap<>();
    reports.forEach((id, report) -> Fingerprint.in(report.json()).ifPresent(found -> fingerprints.put(id, found)));
    this.comparison = Comparison.of(fingerprints, configuration);
    this.diverged = comparison.diverged();
  }

  /** The servers whose state differs, each with the first entry after which that is known. */
  SortedMap<String, Long> diverged() {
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
    return damaged(id) || certificateExpired(id);
  }

  boolean damaged(String id) {
    return reported(id, ConditionKind.DAMAGED).isPresent();
  }

  /** True if the vote of the server would commit nothing until it has caught up. */
  boolean lags(String id) {
    return leader.filter(report -> report.seesLagging(id)).isPresent();
  }

  private boolean setBack(String id) {
    return leader.filter(report -> report.seesSetBack(id)).isPresent();
  }

  private boolean folderLost(String id) {
    return running(id).filter(Report::folderLost).isPresent();
  }

  /** True if the server works only for as long as its connections stay open. */
  boolean certificateExpired(String id) {
    return reported(id, ConditionKind.CERTIFICATE_EXPIRED).isPresent();
  }

  private boolean certificateExpiring(String id) {
    return reported(id, ConditionKind.CERTIFICATE_EXPIRING).isPresent();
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

  /** The reasons arrive as text. One that is not recognized leaves the server unknown, which is never false. */
  private boolean down(String id) {
    return reports.containsKey(id) ? !reports.get(id).running()
      : detail(id).contains("Connection refused") || detail(id).contains("node '" + id + "' is not running");
  }

  boolean removed(String id) {
    return reported(id, ConditionKind.REFUSED_AS_MEMBER).isPresent() || configuration.member(id).isEmpty()
      && (own.configuration().member(id).isPresent()
        || own.configuration().removed().stream().anyMatch(server -> server.name().equals(id)));
  }

  /** The detail of a condition that a server reports. */
  Optional<String> reported(String id, ConditionKind kind) {
    return Optional.ofNullable(reports.get(id)).flatMap(report -> report.condition(kind));
  }

  /** Another cluster that a member has met, if possible one with a leader. */
  Optional<Report.Rival> rival() {
    return reports.values().stream().flatMap(Report::rivals).max(Comparator.comparing(Report.Rival::led));
  }

  String detail(String id) {
    return reports.containsKey(id) ? reports.get(id).note() : errors.getOrDefault(id, "");
  }

  /** The note names failing peers only while the server has no leader. */
  private String shownDetail(String id) {
    Stream<String> failingPeers = running(id).filter(report -> !report.leader().isEmpty()).stream()
      .flatMap(report -> report.conditions(ConditionKind.PEER_FAILING));
    return Stream.concat(Stream.of(detail(id)), failingPeers).filter(part -> !part.isEmpty())
      .collect(Collectors.joining("; "));
  }

  List<ServerStatus> servers() {
    Configuration shown = configuration.member(own.id()).isPresent() ? configuration
      : configuration.with(new Member(own.id(), "", MemberRole.LEARNER));
    return shown.everybody().stream().map(member -> {
      String id = member.id();
      Condition condition = running(id).map(this::condition).orElseGet(() -> absence(id));
      return new ServerStatus(member, leader.filter(report -> report.id().equals(id)).isPresent(), condition,
        summary(id, condition), shownDetail(id), next(id, condition).replace("%s", id),
        Optional.ofNullable(reports.get(id)).map(Report::json));
    }).toList();
  }

  private Condition absence(String id) {
    if (down(id)) {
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
    return errors.getOrDefault(id, "").contains(REFUSAL) && !empty(id);
  }

  boolean empty(String id) {
    return errors.getOrDefault(id, "").contains(REFUSAL + "''");
  }

  private boolean lastSeenLow(String id) {
    return reports.values().stream().flatMap(report -> report.sightings().stream()).filter(seen -> seen.id().equals(id))
      .min(Comparator.comparingLong(Report.Sighting::ago)).filter(Report.Sighting::diskLow).isPresent();
  }

  private boolean outOfSpace(String id) {
    return detail(id).contains("No space left");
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
      return Condition.CUT_OFF;
    } else if (configuration.members().stream().noneMatch(member -> member.id().equals(id))) {
      return Condition.LEAVING;
    }
    return report.caughtUp() && !lags(id) ? Condition.WELL : Condition.BEHIND;
  }

  private boolean isReadReplica(String id) {
    return configuration.member(id).filter(Member::readReplica).isPresent();
  }

  private String summary(String id, Condition condition) {
    if (showsDamage(id, condition)) {
      return id + " has damaged files";
    }
    return switch (condition) {
      case WELL -> id + (certificateExpired(id) ? " has a certificate that has expired"
        : certificateExpiring(id) ? " has a certificate that expires soon" : " is well");
      case STANDBY -> id + (isReadReplica(id) ? " is a read replica, and up to date"
        : " is up to date, and has no vote");
      case JOINING -> id + (isReadReplica(id) ? " is a read replica, and not up to date"
        : " is joining, and has no vote yet");
      case LEAVING -> id + " is being removed";
      case REMOVED -> id + " was removed from the cluster";
      case LEADERLESS -> id + " runs, but no leader answers";
      case BEHIND -> id + (setBack(id) ? " has lost entries that it had stored, and is getting them again"
        : " is behind");
      case CUT_OFF -> id + " runs, but the leader does not hear from it";
      case UNREACHABLE -> id + " does not answer " + own.id() + ", but the leader has not lost it";
      case SILENT -> id + (own.running() ? " does not answer" : " cannot be asked");
      case DOWN -> id + " is down";
      case DISK_FULL -> id + (outOfSpace(id) ? " has stopped: its disk is full"
        : " is down, and its disk was almost full at its last report");
      case EMPTY -> id + " runs without its data";
      case FOREIGN -> id + " is missing: another cluster answers at its address";
      case DISK_LOW -> id + " is running out of disk space";
      case DISK_STALLED -> id + (folderLost(id) ? " has lost its data folder" : " has a disk that does not answer");
      case SNAPSHOTS_FAILING -> id + " cannot store snapshots";
      case DIVERGED -> id + " has a state that differs from others, at the latest since entry " + diverged.get(id);
      case MACHINE_FAILED -> id + " has a state machine that failed at " + reports.get(id).failed();
    };
  }

  /** The step for a server, with {@code %s} for its id. */
  private String next(String id, Condition condition) {
    if ((down(id) || empty(id)) && !canChangeMembers() && errors.keySet().stream().anyMatch(this::foreign)) {
      return "Leave %s as it is until you know which cluster is the right one.";
    }
    if (showsDamage(id, condition)) {
      boolean dispensable = leader.isPresent() && Quorum.of(configuration, other -> stores(other) && !fragile(other));
      return "Keep %s running while it replaces its damaged files, and check its disk. If this lasts, "
        + (dispensable ? "see its note, or run rafty repair %s." : "see its note, and keep its data.");
    }
    return switch (condition) {
      case WELL, STANDBY, JOINING, LEAVING, LEADERLESS -> certificateExpired(id)
        ? "Renew the expired certificate that the note of %s names. Until then, restart no server: it may not return."
        : certificateExpiring(id) ? "Renew the certificate that the note of %s names, before it expires."
        : customPartStep(id);
      case REMOVED -> "Stop %s. To use it again, move its data folder aside and start it.";
      case BEHIND -> setBack(id) ? "Stop no server until %s has caught up. Find out whether it has an old copy"
        + " of its data folder, or a disk that loses synced data."
        : "If %s does not catch up, check its disk, CPU and network.";
      case CUT_OFF -> "If this lasts, check the network and the keys between %s and the leader.";
      case UNREACHABLE -> "Check that %s runs, and that every server can reach it.";
      case SILENT -> "Check that %s runs, and check its network and keys.";
      case EMPTY -> canChangeMembers() ? "Wait for %s to join. If it does not, check its peers."
        : "If this lasts, restart %s with its own data folder: an empty server cannot vote.";
      case DOWN -> canChangeMembers()
        ? "Start %s. If it is permanently lost, " + (configuration.isVoter(id) ? "replace it." : "remove it.")
        : "Start %s with its data folder.";
      case DISK_LOW -> "Make room on the disk of %s, or the server will stop. Delete nothing in its data folder.";
      case DISK_FULL -> "Make room on the disk of %s, then restart the server. Delete nothing in its data folder.";
      case DISK_STALLED -> folderLost(id) ? "Put the data folder of %s back, or it stops at the next command. "
        + (canChangeMembers()
        ? "If the folder is gone, restart the server with its peers."
          : "If the folder is gone, first read what you need.")
        : "Check the disk of %s. "
        + (canChangeMembers() ? "If it is broken, replace the server." : "Keep its data.");
      case SNAPSHOTS_FAILING -> "Check the note of %s, and the space and the permissions of its snapshot folder.";
      case DIVERGED -> "Find the cause: a state machine that is not deterministic, two versions, or a damaged"
        + " database. " + (
        comparison.hasMajority() ? "Then run rafty repair %s, so that it gets the state of the others."
          : "No majority agrees: choose the state to keep, move the leadership there with rafty lead, and run rafty"
            + " repair for the other servers, one at a time.");
      case MACHINE_FAILED -> reports.get(id).needsNewDisk()
        ? leader().filter(leader -> leader.failedAt() == 0).isPresent()
          ? "Run rafty repair %s. A restart is no cure."
          : "Keep the disk of %s until the cluster works: there is no state that could replace it."
        : reports.get(id).needsUpgrade() ? "%s cannot decode an entry. If its version is older than the leader's,"
          + " upgrade it. If it is newer, put back the command or field that it has renamed or removed."
        : "Restart %s with a version that can apply the command. If its note names a local cause, such as a full disk,"
          + " correct that instead.";
      case FOREIGN -> canChangeMembers()
        ? "This cluster works: keep its servers running. Ask the server at the address of %s alone for its status: if"
          + " it was restored or recovered, it says what to do. Otherwise, check its data folder and its peers."
        : "Keep all data folders. Only if the cluster at the address of %s has replaced this one on purpose, by a"
          + " recovery or restore, stop the servers of this one. Otherwise, stop the server at that address, and bring"
          + " back the other servers of this cluster.";
    };
  }

  private String customPartStep(String id) {
    if (reported(id, ConditionKind.TRANSPORT_FAULTY).isPresent()) {
      return "Fix the transport of the application, as the note of %s says.";
    }
    return reported(id, ConditionKind.SNAPSHOTS_NOT_DURABLE).isEmpty() ? ""
      : "Give %s a durable snapshot store: its snapshots are in memory, so its log keeps growing.";
  }

  /** Released enums get no new constant, so damage is shown in the texts of the milder conditions. */
  private boolean showsDamage(String id, Condition condition) {
    return damaged(id) && List.of(Condition.WELL, Condition.STANDBY, Condition.SNAPSHOTS_FAILING).contains(condition);
  }

  private boolean canChangeMembers() {
    return leader.isPresent() && Quorum.of(configuration, id -> stores(id) && heard(id));
  }
}
