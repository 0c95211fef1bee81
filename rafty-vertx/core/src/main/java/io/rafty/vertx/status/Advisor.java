package io.rafty.vertx.status;

import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.quorum.Quorum;
import java.util.Comparator;
import java.util.Optional;

/** Chooses the advice for a server. It must be safe to follow, so it depends on what the other servers can do. */
record Advisor(Survey survey) {

  Advice advise(String id) {
    if ((survey.down(id) || survey.empty(id)) && !survey.canChangeMembers() && survey.anyForeign()) {
      return Advice.LEAVE_AS_IT_IS;
    }
    if ((survey.down(id) || survey.empty(id)) && !survey.canChangeMembers() && survey.neverJoined(id)) {
      return Advice.START_INITIAL_MEMBERS;
    }
    if (survey.showsDamage(id)) {
      return survey.leader().isPresent()
        && Quorum.of(survey.configuration(), other -> survey.stores(other) && !survey.fragile(other))
        ? Advice.REPAIR_IF_DAMAGE_LASTS : Advice.KEEP_DAMAGED_DATA;
    }
    return switch (survey.condition(id)) {
      case WELL, STANDBY, JOINING, LEAVING, LEADERLESS -> forFindings(id);
      case REMOVED -> Advice.STOP_REMOVED;
      case BEHIND -> survey.setBack(id) ? Advice.AWAIT_LOST_ENTRIES : Advice.AWAIT_CATCH_UP;
      case CUT_OFF -> Advice.CHECK_LINK_TO_LEADER;
      case UNREACHABLE -> Advice.CHECK_REACHABILITY;
      case SILENT -> Advice.CHECK_SILENT;
      case EMPTY -> ifMembersCanChange(Advice.AWAIT_JOIN, Advice.RESTART_WITH_DATA);
      case DOWN -> ifMembersCanChange(survey.configuration().isVoter(id) ? Advice.START_OR_REPLACE
        : Advice.START_OR_REMOVE, Advice.START_WITH_DATA);
      case DISK_LOW -> Advice.FREE_SPACE;
      case DISK_FULL -> Advice.FREE_SPACE_AND_RESTART;
      case DISK_STALLED -> survey.folderLost(id)
        ? ifMembersCanChange(Advice.RETURN_FOLDER_OR_REJOIN, Advice.RETURN_FOLDER)
        : ifMembersCanChange(Advice.CHECK_DISK_OR_REPLACE, Advice.CHECK_DISK);
      case SNAPSHOTS_FAILING -> Advice.CHECK_SNAPSHOT_FOLDER;
      case DIVERGED -> survey.hasAgreeingMajority() ? Advice.REPAIR_DIVERGED : Advice.CHOOSE_STATE;
      case MACHINE_FAILED -> forFailedMachine(survey.report(id).orElseThrow());
      case FOREIGN -> ifMembersCanChange(Advice.ASK_FOREIGN_SERVER, Advice.CHOOSE_CLUSTER);
    };
  }

  private Advice ifMembersCanChange(Advice withQuorum, Advice withoutQuorum) {
    return survey.canChangeMembers() ? withQuorum : withoutQuorum;
  }

  private Advice forFailedMachine(Report report) {
    if (report.needsNewDisk()) {
      return survey.leader().filter(leader -> leader.failedAt() == 0).isPresent() ? Advice.REPAIR_FAILED
        : Advice.KEEP_FAILED_DATA;
    }
    return report.needsUpgrade() ? Advice.UPGRADE : Advice.DEPLOY_FIX;
  }

  /** A kind needs no advice of its own: its detail says what to do. */
  private Advice forFindings(String id) {
    return mostUrgent(id).map(finding -> finding.is(ConditionKind.CERTIFICATE_EXPIRED)
      ? Advice.RENEW_EXPIRED_CERTIFICATE
      : finding.is(ConditionKind.CERTIFICATE_EXPIRING) ? Advice.RENEW_CERTIFICATE
      : finding.is(ConditionKind.KEYS_FAILING) ? Advice.FIX_KEYS
      : finding.is(ConditionKind.TRANSPORT_FAULTY) ? Advice.FIX_TRANSPORT
      : finding.is(ConditionKind.SNAPSHOTS_NOT_DURABLE) ? Advice.USE_DURABLE_SNAPSHOTS
      : finding.is(ConditionKind.REPAIRED_REPEATEDLY) ? Advice.FIND_CAUSE_OF_REPAIRS : Advice.SEE_FINDING)
      .orElse(Advice.NONE);
  }

  /** The first of the findings with the highest impact, if any needs attention. */
  Optional<Finding> mostUrgent(String id) {
    return survey.findings(id).stream().filter(Finding::needsAttention)
      .min(Comparator.comparing(finding -> !finding.reducesFaultTolerance()));
  }
}
