package io.rafty.vertx.status;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.Comparator;
import java.util.Optional;

/**
 * Chooses the advice for a server. The advice must be safe to follow, so it depends on what the other servers can do.
 */
record OperatorAdviceSelector(Survey survey) {

  OperatorAdvice advise(String id) {
    if (survey.starting(id)) {
      return whileCatchingUp(id);
    }
    if (survey.isJustAdded(id)) {
      return OperatorAdvice.AWAIT_JOIN;
    }
    if ((survey.down(id) || survey.empty(id)) && !survey.canChangeMembers() && survey.anyForeign()) {
      return OperatorAdvice.LEAVE_AS_IT_IS;
    }
    if ((survey.down(id) || survey.empty(id)) && !survey.canChangeMembers() && survey.neverJoined(id)) {
      return OperatorAdvice.START_INITIAL_MEMBERS;
    }
    if (survey.showsDamage(id)) {
      return survey.leader().isPresent()
        && Quorum.of(survey.configuration(), other -> survey.stores(other) && !survey.fragile(other))
        ? OperatorAdvice.REPAIR_IF_DAMAGE_LASTS : OperatorAdvice.KEEP_DAMAGED_DATA;
    }
    return switch (survey.condition(id)) {
      case WELL, STANDBY, LEAVING -> forFindings(id);
      case JOINING, LEADERLESS -> mostUrgent(id).isEmpty() && survey.isPreparing(id) ? OperatorAdvice.AWAIT_PHASE
        : forFindings(id);
      case REMOVED -> OperatorAdvice.STOP_REMOVED;
      case BEHIND -> survey.setBack(id) ? OperatorAdvice.AWAIT_LOST_ENTRIES : whileCatchingUp(id);
      case CUT_OFF -> survey.isAwaitedByLeader(id) ? OperatorAdvice.AWAIT_LEADER : OperatorAdvice.CHECK_LINK_TO_LEADER;
      case UNREACHABLE -> OperatorAdvice.CHECK_REACHABILITY;
      case SILENT -> OperatorAdvice.CHECK_SILENT;
      case EMPTY -> ifMembersCanChange(OperatorAdvice.AWAIT_JOIN, OperatorAdvice.RESTART_WITH_DATA);
      case DOWN -> ifMembersCanChange(survey.configuration().isVoter(id) ? OperatorAdvice.START_OR_REPLACE
        : OperatorAdvice.START_OR_REMOVE, OperatorAdvice.START_WITH_DATA);
      case DISK_LOW -> OperatorAdvice.FREE_SPACE;
      case DISK_FULL -> OperatorAdvice.FREE_SPACE_AND_RESTART;
      case DISK_STALLED -> survey.folderLost(id)
        ? ifMembersCanChange(OperatorAdvice.RETURN_FOLDER_OR_REJOIN, OperatorAdvice.RETURN_FOLDER)
        : ifMembersCanChange(OperatorAdvice.CHECK_DISK_OR_REPLACE, OperatorAdvice.CHECK_DISK);
      case SNAPSHOTS_FAILING -> OperatorAdvice.CHECK_SNAPSHOT_FOLDER;
      case DIVERGED -> survey.hasAgreeingMajority() ? OperatorAdvice.REPAIR_DIVERGED : OperatorAdvice.CHOOSE_STATE;
      case MACHINE_FAILED -> forFailedMachine(survey.report(id).orElseThrow());
      case FOREIGN -> ifMembersCanChange(OperatorAdvice.ASK_FOREIGN_SERVER, OperatorAdvice.CHOOSE_CLUSTER);
    };
  }

  private OperatorAdvice whileCatchingUp(String id) {
    if (LongPhase.stall(survey, id).isPresent()) {
      return OperatorAdvice.SEE_FINDING;
    }
    // a full quota stops the build of an index
    return LongPhase.of(survey, id).map(phase -> phase == LongPhase.INDEXING ? forFindings(id)
      : OperatorAdvice.AWAIT_PHASE).orElse(OperatorAdvice.AWAIT_CATCH_UP);
  }

  private OperatorAdvice ifMembersCanChange(OperatorAdvice withQuorum, OperatorAdvice withoutQuorum) {
    return survey.canChangeMembers() ? withQuorum : withoutQuorum;
  }

  private OperatorAdvice forFailedMachine(Report report) {
    if (report.needsNewDisk()) {
      return survey.leader().filter(leader -> leader.failedAt() == 0).isPresent() ? OperatorAdvice.REPAIR_FAILED
        : OperatorAdvice.KEEP_FAILED_DATA;
    }
    return report.hasIncompatibleCode() ? OperatorAdvice.REVERT_CODE
      : report.member().versions().isBelowReached() ? OperatorAdvice.UPGRADE_TO_REACHED
      : report.needsUpgrade() ? OperatorAdvice.UPGRADE : OperatorAdvice.DEPLOY_FIX;
  }

  /**
   * Returns the advice for a server's most urgent finding. Most conditions need no dedicated advice, because their
   * detail says what to do.
   */
  private OperatorAdvice forFindings(String id) {
    return mostUrgent(id).map(finding -> finding.is(HealthConditionKind.CERTIFICATE_EXPIRED)
      ? OperatorAdvice.RENEW_EXPIRED_CERTIFICATE
      : finding.is(HealthConditionKind.CERTIFICATE_EXPIRING) ? OperatorAdvice.RENEW_CERTIFICATE
      : finding.is(HealthConditionKind.INDEX_BUILDING) ? OperatorAdvice.AWAIT_PHASE
      : finding.is(HealthConditionKind.KEYS_FAILING) ? OperatorAdvice.FIX_KEYS
      : finding.is(HealthConditionKind.TRANSPORT_FAULTY) ? OperatorAdvice.FIX_TRANSPORT
      : finding.is(HealthConditionKind.SNAPSHOTS_NOT_DURABLE) ? OperatorAdvice.USE_DURABLE_SNAPSHOTS
      : finding.is(HealthConditionKind.REPAIRED_REPEATEDLY)
      ? OperatorAdvice.FIND_CAUSE_OF_REPAIRS : OperatorAdvice.SEE_FINDING)
      .orElse(OperatorAdvice.NONE);
  }

  /**
   * Returns the first of the findings with the highest impact; empty if no finding needs attention. The build of an
   * index comes last, because it ends by itself.
   */
  Optional<ServerHealthFinding> mostUrgent(String id) {
    if (survey.condition(id) == ServerStatus.Condition.BEHIND && LongPhase.stall(survey, id).isPresent()) {
      return LongPhase.stall(survey, id);
    }
    return survey.findings(id).stream().filter(ServerHealthFinding::needsAttention)
      .min(Comparator.comparing((ServerHealthFinding finding) -> !finding.reducesFaultTolerance())
        .thenComparing(finding -> finding.is(HealthConditionKind.INDEX_BUILDING)));
  }
}
