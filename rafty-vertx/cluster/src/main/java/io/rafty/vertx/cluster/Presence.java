package io.rafty.vertx.cluster;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * What a node answers in a {@link RollCall}.
 *
 * @param callerHost the IP address from which the question came
 * @param founds     whether the node would found a cluster if it finds none
 * @param durable    whether the node has a data folder
 */
record Presence(String clusterName, String nodeId, String callerHost, boolean founds, boolean durable,
                List<Seat> seats) {

  /**
   * The node's replica in a group.
   *
   * @param leader  the address of the leader's node; empty without a majority
   * @param members the ids of all members, if this replica leads; otherwise empty
   */
  record Seat(String group, ClusterId cluster, String memberId, String leader, long commitIndex, long lastIndex,
              List<String> members) {

    boolean hasLeader() {
      return !leader.isEmpty();
    }

    JsonObject toJson() {
      return JsonObject.of("group", group, "cluster", cluster.text(), "memberId", memberId, "leader", leader,
        "commitIndex", commitIndex, "lastIndex", lastIndex, "members", new JsonArray(members));
    }

    static Seat of(Fields json) {
      return new Seat(json.text("group"), ClusterId.parse(json.text("cluster")), json.text("memberId"),
        json.text("leader"), json.number("commitIndex"), json.number("lastIndex"), json.texts("members"));
    }
  }

  Optional<Seat> seat(String group) {
    return seats.stream().filter(seat -> seat.group().equals(group)).findFirst();
  }

  JsonObject toJson() {
    return JsonObject.of("clusterName", clusterName, "nodeId", nodeId, "callerHost", callerHost, "founds", founds,
      "durable", durable, "seats", Fields.array(seats, Seat::toJson));
  }

  static Presence of(Fields json) {
    return new Presence(json.text("clusterName"), json.text("nodeId"), json.text("callerHost"), json.flag("founds"),
      json.flag("durable"), json.list("seats", Seat::of));
  }
}
