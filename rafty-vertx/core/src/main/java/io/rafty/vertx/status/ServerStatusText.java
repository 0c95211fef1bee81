package io.rafty.vertx.status;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.ReportedCondition;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.status.OperatorAdvice.Progress;
import io.vertx.core.json.JsonObject;

/** The texts that describe one server. No decision depends on them. */
record ServerStatusText(Survey survey, String id, OperatorAdvice advice) {

  String summary() {
    if (survey.starting(id) || advice.awaits() == Progress.PHASE) {
      return id + " " + LongPhase.of(survey, id).orElseThrow().summary
        + (survey.isPreparing(id) ? "" : ", but reports no progress");
    } else if (advice.awaits() == Progress.JOIN) {
      return id + " is joining, and has no data yet";
    } else if (advice.awaits() == Progress.LEADER) {
      return id + " is running, and the leader has not heard from it yet";
    }
    return id + (survey.showsDamage(id) ? " has damaged files" : condition());
  }

  private String condition() {
    boolean repaired = survey.has(id, HealthConditionKind.REPAIRED);
    boolean replica = survey.isReadReplica(id);
    return switch (survey.condition(id)) {
      case WELL -> survey.has(id, HealthConditionKind.CERTIFICATE_EXPIRED) ? " has a certificate that has expired"
        : survey.has(id, HealthConditionKind.CERTIFICATE_EXPIRING) ? " has a certificate that expires soon"
        : new OperatorAdviceSelector(survey, id).mostUrgent()
          .map(finding -> " needs attention (" + finding.kind() + ")")
          .orElse(repaired ? " is healthy, and was repaired within the last hour" : " is healthy");
      case STANDBY -> replica ? " is a read replica, and up to date" : " is up to date, and has no vote";
      case JOINING -> repaired ? " is being repaired, and has no vote yet"
        : replica ? " is a read replica, and not up to date" : " is joining, and has no vote yet";
      case LEAVING -> " is being removed";
      case REMOVED -> " was removed from the cluster";
      case LEADERLESS -> " is running, but no leader responds";
      case BEHIND -> survey.setBack(id) ? " has lost entries that it had stored, and is getting them again"
        : survey.report(id).hasJustStarted() ? " has just started, and is catching up" : " is behind";
      case CUT_OFF -> " is running, but the leader gets no response from it";
      case UNREACHABLE -> " does not respond to " + survey.own().id() + ", but the leader has not lost contact with it";
      case SILENT -> survey.own().running() ? " does not respond" : " cannot be asked";
      case DOWN -> " is down";
      case DISK_FULL -> survey.has(id, HealthConditionKind.DISK_FULL) ? " has stopped: its disk is full"
        : " is down, and its disk was almost full at its last report";
      case EMPTY -> survey.neverJoined(id) ? " is running, but has not joined yet" : " is running without its data";
      case FOREIGN -> " is missing: another cluster responds at its address";
      case DISK_LOW -> " is running out of disk space";
      case DISK_STALLED ->
        survey.has(id, HealthConditionKind.FOLDER_LOST) ? " has lost its data folder" : " has a stalled disk";
      case SNAPSHOTS_FAILING -> " cannot store snapshots";
      case DIVERGED -> " has a state that differs from others, at the latest since entry " + survey.diverged().get(id)
        + (survey.has(id, HealthConditionKind.OUTVOTED) ? ", and serves no requests" : "");
      case MACHINE_FAILED -> " has a state machine that failed at " + failedEntries(survey.report(id));
    };
  }

  /** Names the entry at which the state machine has failed, or those of the batch. */
  static String failedEntries(MemberReport report) {
    return report.failedUpTo() > report.failedAt()
      ? "one of the entries " + report.failedAt() + " to " + report.failedUpTo() : "entry " + report.failedAt();
  }

  /** A finding as JSON. One that was derived from figures has no detail of its own. */
  JsonObject toJson(ReportedCondition finding) {
    String detail = !finding.detail().isEmpty() ? finding.detail()
      : finding.is(HealthConditionKind.REPAIRED_REPEATEDLY) ? "another server was repaired for the same cause"
      : summary();
    return JsonObject.of("kind", finding.kind(), "subject", finding.subject(), "detail", detail,
      "attention", finding.needsAttention(), "reducesFaultTolerance", finding.reducesFaultTolerance());
  }
}
