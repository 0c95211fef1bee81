package io.rafty.vertx.status;

import io.rafty.vertx.status.ClusterStatus.Health;

/** The state of a cluster, as one server sees it. {@link ClusterStatusText} has the sentences. */
enum Situation {

  SELF_NOT_RUNNING(Health.UNKNOWN, "ask-another"),
  SELF_STARTING(Health.UNKNOWN, "wait"),
  SELF_CATCHING_UP(Health.UNKNOWN, "wait"),
  SELF_REMOVED(Health.UNKNOWN, "ask-another"),
  SELF_NOT_JOINED(Health.UNKNOWN, "wait"),
  LEADER_SLOW(Health.UNKNOWN, "wait"),
  LEADER_UNREACHABLE(Health.UNKNOWN, "ask-another"),
  PERHAPS_REPLACED(Health.UNKNOWN, "choose-cluster"),
  OTHERS_WITHOUT_DATA(Health.UNKNOWN, "restart"),
  PERHAPS_CUT_OFF(Health.UNKNOWN, "ask-another"),
  SELF_IS_SECOND_CLUSTER(Health.STOPPED, "choose-cluster"),
  SELF_GAVE_WAY(Health.STOPPED, "choose-cluster"),
  LEADER_CANNOT_APPLY(Health.STOPPED, "wait"),
  ELECTING(Health.STOPPED, "wait"),
  QUORUM_PREPARING(Health.STOPPED, "wait"),
  MACHINES_FAILED(Health.STOPPED, "fix-application"),
  ONLY_WITNESSES(Health.STOPPED, "start"),
  REPLACED(Health.STOPPED, "choose-cluster"),
  FAILED_LEADER_NEEDED(Health.STOPPED, "restart"),
  OUTVOTED_LEADER(Health.STOPPED, "start"),
  TOO_FEW_CAN_STORE(Health.STOPPED, "check-disk"),
  NO_QUORUM(Health.STOPPED, "start"),
  TWO_CLUSTERS(Health.AT_RISK, "choose-cluster"),
  REPLICAS_DIFFER(Health.AT_RISK, "choose-state"),
  NEXT_LOSS_STOPS(Health.AT_RISK, "add-servers"),
  NEXT_LOSS_MAY_STOP(Health.AT_RISK, "add-servers"),
  TOLERATES_LOSS(Health.WELL, "");

  /** The best health that a cluster can have in this situation. */
  final Health health;
  /** The recommended action, unless the advice for a particular server takes precedence. */
  final String action;

  Situation(Health health, String action) {
    this.health = health;
    this.action = action;
  }

  /** True if there is one cluster with one state, and it applies commands. */
  boolean isRoutine() {
    return this == TOLERATES_LOSS || this == NEXT_LOSS_STOPS || this == NEXT_LOSS_MAY_STOP;
  }
}
