package io.rafty.vertx.status;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.status.ServerStatus.Condition;
import java.util.Locale;

/** The status texts of one server. No decision depends on them. */
record ServerStatusText(Survey survey, String id) {

  private static final String FIND_DIVERGENCE = "Find the cause: a state machine that is not deterministic, two"
    + " versions, a changed constructor, or a damaged database. ";
  private static final String UPGRADE_OR_PUT_BACK = "%s cannot decode an entry. If its version is older than the"
    + " leader's, upgrade it. If it is newer, put back the command, field, constant or subtype that it has renamed or"
    + " removed. To delete something that no stored value has any more, run rafty snapshot while the code still has it,"
    + " and then deploy again.";

  String summary() {
    Condition condition = survey.condition(id);
    boolean repaired = survey.reported(id, HealthConditionKind.REPAIRED).isPresent();
    boolean replica = survey.isReadReplica(id);
    OperatorAdvice advice = new OperatorAdviceSelector(survey).advise(id);
    if (survey.starting(id) || advice == OperatorAdvice.AWAIT_PHASE) {
      return id + " " + phase().summary + (survey.isPreparing(id) ? "" : ", but reports no progress");
    } else if (advice == OperatorAdvice.AWAIT_JOIN) {
      return id + " is joining, and has no data yet";
    } else if (advice == OperatorAdvice.AWAIT_LEADER) {
      return id + " is running, and the leader has not heard from it yet";
    }
    return id + (survey.showsDamage(id) ? " has damaged files" : switch (condition) {
      case WELL -> survey.certificateExpired(id) ? " has a certificate that has expired"
        : survey.certificateExpiring(id) ? " has a certificate that expires soon"
        : new OperatorAdviceSelector(survey).mostUrgent(id).map(finding -> " needs attention (" + finding.kind() + ")")
          .orElse(repaired ? " is healthy, and was repaired within the last hour" : " is healthy");
      case STANDBY -> replica ? " is a read replica, and up to date" : " is up to date, and has no vote";
      case JOINING -> repaired ? " is being repaired, and has no vote yet"
        : replica ? " is a read replica, and not up to date" : " is joining, and has no vote yet";
      case LEAVING -> " is being removed";
      case REMOVED -> " was removed from the cluster";
      case LEADERLESS -> " is running, but no leader responds";
      case BEHIND -> survey.setBack(id) ? " has lost entries that it had stored, and is getting them again"
        : survey.running(id).filter(Report::hasJustStarted).isPresent() ? " has just started, and is catching up"
        : " is behind";
      case CUT_OFF -> " is running, but the leader gets no response from it";
      case UNREACHABLE -> " does not respond to " + survey.own().id() + ", but the leader has not lost contact with it";
      case SILENT -> survey.own().running() ? " does not respond" : " cannot be asked";
      case DOWN -> " is down";
      case DISK_FULL -> survey.outOfSpace(id) ? " has stopped: its disk is full"
        : " is down, and its disk was almost full at its last report";
      case EMPTY -> survey.neverJoined(id) ? " is running, but has not joined yet" : " is running without its data";
      case FOREIGN -> " is missing: another cluster responds at its address";
      case DISK_LOW -> " is running out of disk space";
      case DISK_STALLED -> survey.folderLost(id) ? " has lost its data folder" : " has a stalled disk";
      case SNAPSHOTS_FAILING -> " cannot store snapshots";
      case DIVERGED -> " has a state that differs from others, at the latest since entry " + survey.diverged().get(id)
        + (survey.outvotedAt(id).isPresent() ? ", and serves no requests" : "");
      case MACHINE_FAILED -> " has a state machine that failed at " + survey.report(id).orElseThrow().failed();
    });
  }

  private LongPhase phase() {
    return LongPhase.of(survey, id).orElseThrow();
  }

  /** Adds a detail to a finding that has no detail because it was derived from the reports. */
  ServerHealthFinding described(ServerHealthFinding finding) {
    return !finding.detail().isEmpty() ? finding : new ServerHealthFinding(finding.kind(), finding.subject(),
      finding.is(HealthConditionKind.REPAIRED_REPEATEDLY) ? "another server was repaired for the same cause"
        : summary(),
      finding.impact());
  }

  String step(OperatorAdvice advice) {
    String detail = new OperatorAdviceSelector(survey).mostUrgent(id).map(ServerHealthFinding::detail).orElse("");
    return switch (advice) {
      case SEE_FINDING -> "On " + id + ", " + detail + (detail.endsWith(".") ? "" : ".");
      case AWAIT_PHASE -> "Wait for " + id + ", which is " + phase().progress(survey, id).orElseThrow() + ".";
      case AWAIT_LEADER -> "Wait until the leader has reached " + id + ".";
      case FIX_KEYS -> "Fix the key and secret files of " + id + " (" + detail + "). Until then, do not restart any"
        + " server: it may be unable to rejoin.";
      case FIND_CAUSE_OF_REPAIRS -> "Do not restart any more servers: " + id + " and another server have needed a"
        + " repair for the same cause within an hour (" + survey.reported(id, HealthConditionKind.REPAIRED).orElse("")
        + "). Check that the data folder and any database are on a durable volume.";
      default -> String.format(Locale.ROOT, template(advice).replace("%s", "%1$s"), id, ShellWord.operand(id));
    };
  }

  /** Returns the text of the advice, with {@code %s} for the server's id, and {@code %2$s} for it in a command. */
  private static String template(OperatorAdvice advice) {
    return switch (advice) {
      case NONE, SEE_FINDING, AWAIT_PHASE, AWAIT_LEADER, FIX_KEYS, FIND_CAUSE_OF_REPAIRS -> "";
      case LEAVE_AS_IT_IS -> "Leave %s as it is until you know which cluster is the right one.";
      case REPAIR_IF_DAMAGE_LASTS, KEEP_DAMAGED_DATA -> "Keep %s running while it replaces its damaged files, and check"
        + " its disk. If this persists, see its note, "
        + (advice == OperatorAdvice.KEEP_DAMAGED_DATA ? "and keep its data."
        : "or run rafty repair %2$s.");
      case RENEW_EXPIRED_CERTIFICATE -> "Renew the expired certificate that the note of %s names. Until then, do not"
        + " restart any server: it may be unable to rejoin.";
      case RENEW_CERTIFICATE -> "Renew the certificate that the note of %s names, before it expires.";
      case FIX_TRANSPORT -> "Fix the transport of the application, as the note of %s says.";
      case USE_DURABLE_SNAPSHOTS -> "Give %s a durable snapshot store: its snapshots are in memory, so its log keeps"
        + " growing.";
      case STOP_REMOVED -> "Stop %s. To use it again, move its data folder aside and start it.";
      case AWAIT_LOST_ENTRIES -> "Do not stop any server until %s has caught up. Find out whether it has an old copy of"
        + " its data folder, or a disk that loses synced data.";
      case AWAIT_CATCH_UP -> "If %s does not catch up, check its disk, CPU and network.";
      case CHECK_LINK_TO_LEADER -> "If this persists, check the network and the keys between %s and the leader.";
      case CHECK_REACHABILITY -> "Check that %s runs, and that every server can reach it.";
      case CHECK_SILENT -> "If this persists, check that %s runs, and check its network and keys.";
      case AWAIT_JOIN -> "Wait for %s to join. If it does not, check its peers.";
      case RESTART_WITH_DATA -> "If this persists, restart %s with its own data folder: an empty server cannot vote.";
      case START_OR_REPLACE -> "Start %s. If it is permanently lost, replace it.";
      case START_OR_REMOVE -> "Start %s. If it is permanently lost, remove it.";
      case START_WITH_DATA -> "Start %s with its data folder.";
      case START_INITIAL_MEMBERS -> "Start the other servers: %s was absent when this group was created, and cannot"
        + " vote until a leader admits it. Do not delete the group.";
      case FREE_SPACE -> "Free up space on the disk of %s, or the server will stop. Do not delete anything in its data"
        + " folder.";
      case FREE_SPACE_AND_RESTART -> "Free up space on the disk of %s, then restart the server. Do not delete anything"
        + " in its data folder.";
      case RETURN_FOLDER_OR_REJOIN, RETURN_FOLDER -> "Put the data folder of %s back, or the server will stop at the"
        + " next command. If the folder is gone, " + (advice == OperatorAdvice.RETURN_FOLDER ? "read the data that you"
        + " need from the server before it stops."
        : "restart the server with its peers.");
      case CHECK_DISK_OR_REPLACE -> "Check the disk of %s. If it is broken, replace the server.";
      case CHECK_DISK -> "Check the disk of %s. Keep its data.";
      case CHECK_SNAPSHOT_FOLDER -> "Check the note of %s, and the space and the permissions of its snapshot folder.";
      case REPAIR_DIVERGED -> FIND_DIVERGENCE + "If the fix changes the code, raise machineVersion. As soon as %s has"
        + " the fix, run rafty repair %2$s, so that it gets the state of the others.";
      case CHOOSE_STATE -> FIND_DIVERGENCE + "No majority agrees: choose the state to keep, move the leadership there"
        + " with rafty lead, and run rafty repair for the other servers, one at a time.";
      case REPAIR_FAILED -> "Run rafty repair %2$s. A restart does not fix this.";
      case KEEP_FAILED_DATA -> "Keep the disk of %s until the cluster works: there is no state that could replace it.";
      case UPGRADE -> UPGRADE_OR_PUT_BACK;
      case UPGRADE_TO_REACHED -> "Upgrade %s: the cluster has reached a version that its code lacks, as its note"
        + " explains. A reached version cannot be rolled back.";
      case REVERT_CODE -> "The code of %s does not fit the stored data, as its note explains. Stop the deployment, and"
        + " start it with the code that the data was written by. Keep its data folder, which is unchanged.";
      case DEPLOY_FIX -> "Restart %s with a version that can apply the command. If its note names a local cause, such"
        + " as a full disk, correct that instead.";
      case ASK_FOREIGN_SERVER -> "This cluster works: keep its servers running. Ask the server at the address of %s"
        + " alone for its status: if it was restored or recovered, it says what to do. Otherwise, check its data folder"
        + " and its peers.";
      case CHOOSE_CLUSTER -> "Keep all data folders. Only if the cluster at the address of %s has replaced this one on"
        + " purpose, by a recovery or restore, stop the servers of this one. Otherwise, stop the server at that"
        + " address, and bring back the other servers of this cluster.";
    };
  }
}
