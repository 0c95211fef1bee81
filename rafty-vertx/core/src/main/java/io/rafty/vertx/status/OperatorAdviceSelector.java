package io.rafty.vertx.status;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.ReportedCondition;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.status.OperatorAdvice.Progress;
import java.util.Comparator;
import java.util.Optional;

/**
 * Chooses the advice for a server. The advice must be safe to follow, so it depends on what the other servers can do.
 */
record OperatorAdviceSelector(Survey survey, String id) {

  private static final String FIND_DIVERGENCE = "Find the cause: a state machine that is not deterministic, two"
    + " versions, a changed constructor, or a damaged database. ";

  OperatorAdvice advise() {
    boolean isMissing = survey.down(id) || survey.empty(id);
    if (survey.starting(id)) {
      return whileCatchingUp();
    } else if (survey.isJustAdded(id)) {
      return awaitJoin();
    } else if (isMissing && !survey.canChangeMembers() && survey.anyForeign()) {
      return advice("choose-cluster", "Leave " + id + " as it is until you know which cluster is the right one.");
    } else if (isMissing && !survey.canChangeMembers() && survey.neverJoined(id)) {
      return advice("start", "Start the other servers: " + id + " was absent when this group was created, and cannot"
        + " vote until a leader admits it. Do not delete the group.");
    } else if (survey.showsDamage(id)) {
      return forDamage();
    }
    return switch (survey.condition(id)) {
      case WELL, STANDBY, LEAVING -> forFindings();
      case JOINING, LEADERLESS -> mostUrgent().isEmpty() && survey.isPreparing(id) ? awaitPhase() : forFindings();
      case REMOVED -> advice("stop", "Stop " + id + ". To use it again, move its data folder aside and start it.");
      case BEHIND -> !survey.setBack(id) ? whileCatchingUp()
        : advice("wait", "Do not stop any server until " + id + " has caught up. Find out whether it has an old copy of"
          + " its data folder, or a disk that loses synced data.");
      // a leader that was just elected has neither heard from the server nor lost it
      case CUT_OFF -> survey.leader().orElseThrow().conditions(HealthConditionKind.FOLLOWER_LOST)
        .noneMatch(lost -> lost.subject().equals(id))
        ? OperatorAdvice.await(Progress.LEADER, "Wait until the leader has reached " + id + ".")
        : advice("check-network", "If this persists, check the network and the keys between " + id + " and the"
          + " leader.");
      case UNREACHABLE -> advice("check-network", "Check that " + id + " runs, and that every server can reach it.");
      case SILENT ->
        advice("check-network", "If this persists, check that " + id + " runs, and check its network and keys.");
      case EMPTY -> survey.canChangeMembers() ? awaitJoin()
        : advice("restart", "If this persists, restart " + id + " with its own data folder: an empty server cannot"
          + " vote.");
      case DOWN -> advice("start", !survey.canChangeMembers() ? "Start " + id + " with its data folder."
        : "Start " + id + ". If it is permanently lost, "
          + (survey.configuration().isVoter(id) ? "replace it." : "remove it."));
      case DISK_LOW -> advice("free-space", "Free up space on the disk of " + id + ", or the server will stop. Do not"
        + " delete anything in its data folder.");
      case DISK_FULL -> advice("free-space", "Free up space on the disk of " + id + ", then restart the server. Do not"
        + " delete anything in its data folder.");
      case DISK_STALLED -> forLostDisk();
      case SNAPSHOTS_FAILING ->
        advice("check-disk", "Check the note of " + id + ", and the space and the permissions of its snapshot folder.");
      case DIVERGED -> forDivergence();
      case MACHINE_FAILED -> forFailedMachine(survey.report(id));
      case FOREIGN -> advice("choose-cluster", survey.canChangeMembers()
        ? "This cluster works: keep its servers running. Ask the server at the address of " + id + " alone for its"
          + " status: if it was restored or recovered, it says what to do. Otherwise, check its data folder and its"
          + " peers."
        : "Keep all data folders. Only if the cluster at the address of " + id + " has replaced this one on purpose, by"
          + " a recovery or restore, stop the servers of this one. Otherwise, stop the server at that address, and"
          + " bring back the other servers of this cluster.");
    };
  }

  private OperatorAdvice awaitJoin() {
    return OperatorAdvice.await(Progress.JOIN, "Wait for " + id + " to join. If it does not, check its peers.");
  }

  private OperatorAdvice awaitPhase() {
    String progress = LongPhase.of(survey, id).flatMap(phase -> phase.progress(survey, id)).orElseThrow();
    return OperatorAdvice.await(Progress.PHASE, "Wait for " + id + ", which is " + progress + ".");
  }

  private OperatorAdvice whileCatchingUp() {
    // a full quota stops the build of an index
    return LongPhase.stall(survey, id).map(this::seeFinding)
      .or(() -> LongPhase.of(survey, id).map(phase -> phase == LongPhase.INDEXING ? forFindings() : awaitPhase()))
      .orElseGet(() -> advice("wait", "If " + id + " does not catch up, check its disk, CPU and network."));
  }

  private OperatorAdvice forDamage() {
    String keep = "Keep " + id + " running while it replaces its damaged files, and check its disk. If this persists,"
      + " see its note, ";
    return survey.leader().isPresent()
      && Quorum.of(survey.configuration(), other -> survey.stores(other) && !survey.fragile(other))
      ? advice("repair", keep + "or run " + repairCommand() + ".") : advice("check-disk", keep + "and keep its data.");
  }

  private OperatorAdvice forLostDisk() {
    if (survey.has(id, HealthConditionKind.FOLDER_LOST)) {
      return advice("check-disk", "Put the data folder of " + id + " back, or the server will stop at the next command."
        + " If the folder is gone, " + (survey.canChangeMembers() ? "restart the server with its peers."
        : "read the data that you need from the server before it stops."));
    }
    return advice("check-disk", "Check the disk of " + id + ". "
      + (survey.canChangeMembers() ? "If it is broken, replace the server." : "Keep its data."));
  }

  private OperatorAdvice forDivergence() {
    return survey.hasAgreeingMajority()
      ? advice("repair", FIND_DIVERGENCE + "If the fix changes the code, raise machineVersion. As soon"
        + " as " + id + " has the fix, run " + repairCommand() + ", so that it gets the state of the others.")
      : advice("choose-state", FIND_DIVERGENCE + "No majority agrees: choose the state to keep, move the leadership"
        + " there with rafty lead, and run rafty repair for the other servers, one at a time.");
  }

  private OperatorAdvice forFailedMachine(MemberReport report) {
    if (report.needsNewDisk()) {
      return survey.leader().filter(leader -> !leader.has(HealthConditionKind.STATE_MACHINE_FAILED)).isPresent()
        ? advice("repair", "Run " + repairCommand() + ". A restart does not fix this.")
        : advice("wait", "Keep the disk of " + id + " until the cluster works: there is no state that could replace"
          + " it.");
    } else if (report.hasIncompatibleCode()) {
      return advice("fix-application", "The code of " + id + " does not fit the stored data, as its note explains. Stop"
        + " the deployment, and start it with the code that the data was written by. Keep its data folder, which is"
        + " unchanged.");
    } else if (report.isBelowReachedVersion()) {
      return advice("upgrade", "Upgrade " + id + ": the cluster has reached a version that its code lacks, as its note"
        + " explains. A reached version cannot be rolled back.");
    } else if (report.needsUpgrade()) {
      return advice("upgrade", id + " cannot decode an entry. If its version is older than the leader's, upgrade it. If"
        + " it is newer, put back the command, field, constant or subtype that it has renamed or removed. To delete"
        + " something that no stored value has any more, run rafty snapshot while the code still has it, and then"
        + " deploy again.");
    }
    return advice("fix-application", "Restart " + id + " with a version that can apply the command. If its note names a"
      + " local cause, such as a full disk, correct that instead.");
  }

  private OperatorAdvice forFindings() {
    return mostUrgent().map(this::forFinding).orElse(OperatorAdvice.NONE);
  }

  /** Most kinds of conditions need no case here, because their detail says what to do. */
  private OperatorAdvice forFinding(ReportedCondition finding) {
    return HealthConditionKind.named(finding.kind()).map(kind -> switch (kind) {
      case INDEX_BUILDING -> awaitPhase();
      case CERTIFICATE_EXPIRED -> advice("renew-certificate", "Renew the expired certificate that the note"
        + " of " + id + " names. Until then, do not restart any server: it may be unable to rejoin.");
      case CERTIFICATE_EXPIRING ->
        advice("renew-certificate", "Renew the certificate that the note of " + id + " names, before it expires.");
      case KEYS_FAILING -> advice("fix-keys", "Fix the key and secret files of " + id + " (" + finding.detail() + ")."
        + " Until then, do not restart any server: it may be unable to rejoin.");
      case TRANSPORT_FAULTY ->
        advice("fix-application", "Fix the transport of the application, as the note of " + id + " says.");
      case SNAPSHOTS_NOT_DURABLE -> advice("fix-application", "Give " + id + " a durable snapshot store: its snapshots"
        + " are in memory, so its log keeps growing.");
      case REPAIRED_REPEATEDLY -> advice("check-disk", "Do not restart any more servers: " + id + " and another server"
        + " have needed a repair for the same cause within an hour ("
        + survey.reported(id, HealthConditionKind.REPAIRED).orElse("")
        + "). Check that the data folder and any database are on a durable volume.");
      default -> seeFinding(finding);
    }).orElseGet(() -> seeFinding(finding));
  }

  private OperatorAdvice seeFinding(ReportedCondition finding) {
    return advice("see-findings",
      "On " + id + ", " + finding.detail() + (finding.detail().endsWith(".") ? "" : "."));
  }

  /**
   * Returns the first of the findings with the highest impact; empty if no finding needs attention. The build of an
   * index comes last, because it ends by itself.
   */
  Optional<ReportedCondition> mostUrgent() {
    return survey.findings(id).stream().filter(ReportedCondition::needsAttention)
      .min(Comparator.comparing((ReportedCondition finding) -> !finding.reducesFaultTolerance())
        .thenComparing(finding -> finding.is(HealthConditionKind.INDEX_BUILDING)));
  }

  private String repairCommand() {
    return "rafty repair " + ShellWord.operand(id);
  }

  private static OperatorAdvice advice(String action, String text) {
    return new OperatorAdvice(action, text, Progress.NONE);
  }
}
