package io.rafty.vertx.status;

/** What an operator should do about one server. {@link ServerStatusText} has the texts. */
enum OperatorAdvice {

  NONE(""),
  LEAVE_AS_IT_IS("choose-cluster"),
  REPAIR_IF_DAMAGE_LASTS("repair"),
  KEEP_DAMAGED_DATA("check-disk"),
  RENEW_EXPIRED_CERTIFICATE("renew-certificate"),
  RENEW_CERTIFICATE("renew-certificate"),
  FIX_TRANSPORT("fix-application"),
  USE_DURABLE_SNAPSHOTS("fix-application"),
  FIX_KEYS("fix-keys"),
  FIND_CAUSE_OF_REPAIRS("check-disk"),
  SEE_FINDING("see-findings"),
  STOP_REMOVED("stop"),
  AWAIT_LOST_ENTRIES("wait"),
  AWAIT_CATCH_UP("wait"),
  AWAIT_PHASE("wait"),
  AWAIT_LEADER("wait"),
  CHECK_LINK_TO_LEADER("check-network"),
  CHECK_REACHABILITY("check-network"),
  CHECK_SILENT("check-network"),
  AWAIT_JOIN("wait"),
  RESTART_WITH_DATA("restart"),
  START_OR_REPLACE("start"),
  START_OR_REMOVE("start"),
  START_WITH_DATA("start"),
  START_INITIAL_MEMBERS("start"),
  FREE_SPACE("free-space"),
  FREE_SPACE_AND_RESTART("free-space"),
  RETURN_FOLDER_OR_REJOIN("check-disk"),
  RETURN_FOLDER("check-disk"),
  CHECK_DISK_OR_REPLACE("check-disk"),
  CHECK_DISK("check-disk"),
  CHECK_SNAPSHOT_FOLDER("check-disk"),
  REPAIR_DIVERGED("repair"),
  CHOOSE_STATE("choose-state"),
  REPAIR_FAILED("repair"),
  KEEP_FAILED_DATA("wait"),
  UPGRADE("upgrade"),
  UPGRADE_TO_REACHED("upgrade"),
  REVERT_CODE("fix-application"),
  DEPLOY_FIX("fix-application"),
  ASK_FOREIGN_SERVER("choose-cluster"),
  CHOOSE_CLUSTER("choose-cluster");

  /** The stable name of the action, for programs. Several constants may share a name. */
  final String action;

  OperatorAdvice(String action) {
    this.action = action;
  }
}
