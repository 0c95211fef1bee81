package io.rafty.vertx.status;

import io.rafty.vertx.Member;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * The condition of one server.
 *
 * @param member    the server
 * @param leads     true only for a leader that answers, and is not known to be deposed
 * @param condition the most urgent fact about the server
 * @param summary   the condition as a phrase, such as "b is down"
 * @param detail    the server's own note, or why it gave no report; may be empty
 * @param next      what an operator must do about this server; empty if nothing
 * @param report    its {@link io.rafty.vertx.RaftNode#inspect report}, if it has answered
 */
public record ServerStatus(Member member, boolean leads, Condition condition, String summary, String detail,
                           String next, Optional<JsonObject> report) {

  /** The conditions of a server, the most urgent last. */
  public enum Condition {
    /** The server does its work. */
    WELL,
    /** The server has caught up, but has no vote: it is a spare, or a read replica. */
    STANDBY,
    /** The server is being added, or has no vote and is catching up. */
    JOINING,
    /** The server is being removed, and votes until that is done. */
    LEAVING,
    /** The server is no longer a member. */
    REMOVED,
    /** The server runs, but no leader confirms that it is up to date. */
    LEADERLESS,
    /** The server does not keep up with the leader, or is still starting. */
    BEHIND,
    /** The server answers, but the leader does not hear from it. */
    CUT_OFF,
    /** The leader hears from the server, but the server that was asked does not. */
    UNREACHABLE,
    /** The server does not answer: it may be dead, frozen or cut off. */
    SILENT,
    /** A server without data answers at the address. It has no vote until a majority has let it join. */
    EMPTY,
    /** The port of the server refuses connections, or its node has stopped. */
    DOWN,
    /** Less than 64 MiB are free, or less than both 5% and 4 GiB. */
    DISK_LOW,
    /** The node has stopped for lack of space, or is down and had hardly any at its last report. */
    DISK_FULL,
    /** The disk does not answer. */
    DISK_STALLED,
    /** Snapshots cannot be stored, so the log keeps growing. */
    SNAPSHOTS_FAILING,
    /** The state machine has failed at a command. The server still votes. */
    MACHINE_FAILED,
    /** A server of another cluster answers at the address, as after a recovery or a restore. */
    FOREIGN,
    /** The state of the server differs from that of others, so its answers may be wrong. It goes on serving. */
    DIVERGED
  }

  /** The status as JSON. {@code role} is the role as a member; {@code report} is left out if there is none. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("id", member.id()).put("address", member.address())
      .put("role", member.role().name()).put("leads", leads).put("answers", report.isPresent())
      .put("condition", condition.name()).put("summary", summary).put("detail", detail).put("next", next);
    if (!member.zone().isEmpty()) {
      json.put("zone", member.zone());
    }
    if (member.readReplica()) {
      json.put("readReplica", true);
    }
    report.ifPresent(present -> json.put("report", present));
    return json;
  }
}
