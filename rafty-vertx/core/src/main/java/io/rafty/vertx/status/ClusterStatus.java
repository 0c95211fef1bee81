package io.rafty.vertx.status;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Whether a cluster works, and what an operator must do, as far as one of its servers can tell. A {@link
 * Diagnosis} adds the data that programs decide by.
 *
 * @param server   the id of the server that has asked the others
 * @param health   the verdict for programs
 * @param headline the verdict for people, such as "Works; can lose 1 more"
 * @param next     what to do first; empty if nothing
 * @param margin   how many more of the servers that are known to work it can lose, whichever they are, and still work.
 *                 Negative if it has lost too many; empty if the health is unknown
 * @param servers  all members and the server that has asked, sorted by id
 * @param zones    whether the cluster survives the loss of a zone, and if not, why. Empty if no member names a zone, or
 *                 if the cluster is not known to work
 */
public record ClusterStatus(String server, Health health, String headline, String next, OptionalInt margin,
                            List<ServerStatus> servers, String zones) {

  /** The verdicts. */
  public enum Health {
    /** The cluster works, can lose a server, and needs nothing. */
    WELL,
    /**
     * The cluster works, but the next loss stops it, or a server needs attention, or replicas differ, or a peer belongs
     * to a second cluster.
     */
    AT_RISK,
    /** The cluster does not apply commands. */
    STOPPED,
    /** This server cannot tell. Another one may. */
    UNKNOWN
  }

  /** The status of a cluster without zones. */
  public ClusterStatus(String server, Health health, String headline, String next, OptionalInt margin,
                       List<ServerStatus> servers) {
    this(server, health, headline, next, margin, servers, "");
  }

  /** Copies the list. */
  public ClusterStatus {
    servers = List.copyOf(servers);
  }

  /** Asks all members for their reports, and judges them, as {@link Diagnosis#of(RaftNode)} does. */
  public static Future<ClusterStatus> of(RaftNode node) {
    return Diagnosis.of(node).map(Diagnosis::status);
  }

  /**
   * Judges reports that the caller has collected.
   *
   * @param own     the state of the node that has asked
   * @param answers the results of {@link RaftNode#inspect} by member id, including that of the node itself
   */
  public static ClusterStatus of(NodeState own, Map<String, ? extends AsyncResult<JsonObject>> answers) {
    return Diagnosis.of(own, answers).status();
  }

  /** The status as JSON. {@code margin}, {@code leader} and {@code zones} are left out if they are unknown. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("server", server).put("health", health.name()).put("headline", headline)
      .put("next", next);
    if (!zones.isEmpty()) {
      json.put("zones", zones);
    }
    margin.ifPresent(known -> json.put("margin", known));
    servers.stream().filter(ServerStatus::leads).forEach(leader -> json.put("leader", leader.member().id()));
    return json.put("servers", new JsonArray(servers.stream().map(ServerStatus::toJson).toList()));
  }
}
