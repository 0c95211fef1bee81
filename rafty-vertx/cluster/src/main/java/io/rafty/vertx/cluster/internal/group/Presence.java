package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.input.WrittenText;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a node answers in a {@link RollCall}.
 *
 * @param callerHost the IP address from which the question came
 * @param founds     whether the node would found a cluster if it finds none
 * @param durable    whether the node has a data folder
 * @param aside      whether the node keeps other shared data than its cluster, and so takes no copy of that
 */
public record Presence(String clusterName, String dns, String nodeId, String callerHost, boolean founds,
                       boolean durable, boolean aside, List<Seat> seats) {

  /**
   * The node's replica in a group.
   *
   * @param size    the number of members
   * @param leader  the address of the leader's node; empty without a majority
   * @param members the ids of all members, if this replica leads; otherwise empty
   */
  public record Seat(String group, ClusterId cluster, long size, String memberId, String leader, long commitIndex,
                     long lastIndex, List<String> members) {

    /** Of two clusters that meet, the larger one stays, so that a stray node cannot harm it; or else the older one. */
    static final Comparator<Seat> BY_RANK = Comparator.comparingLong(Seat::size).reversed()
      .thenComparing(Seat::cluster, ClusterId.OLDEST_FIRST);

    boolean outranks(Seat other) {
      return !cluster.equals(other.cluster) && BY_RANK.compare(this, other) < 0;
    }

    boolean hasLeader() {
      return !leader.isEmpty();
    }

    public JsonObject toJson() {
      return JsonObject.of("group", group, "cluster", cluster.text(), "size", size, "memberId", memberId,
        "leader", leader, "commitIndex", commitIndex, "lastIndex", lastIndex, "members", new JsonArray(members));
    }

    public static Seat of(Fields json) {
      return new Seat(json.text("group"), ClusterId.parse(json.text("cluster")), json.number("size"),
        json.text("memberId"), json.text("leader"), json.number("commitIndex"), json.number("lastIndex"),
        json.texts("members"));
    }
  }

  /** Why the node belongs to another application, if so. A pod may have got the address of one that has stopped. */
  public Optional<String> reasonToIgnore(RaftClusterOptions own) {
    if (!WrittenText.visible(clusterName).equals(WrittenText.visible(own.getClusterName()))) {
      return Optional.of("its option 'clusterName' is not '" + own.getClusterName() + "'");
    }
    boolean same = !WrittenText.visible(clusterName).equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME)
      || mayBeShortFor(dns, own.getDns()) || mayBeShortFor(own.getDns(), dns);
    return same ? Optional.empty() : Optional.of("its option 'dns' is not '" + own.getDns() + "'. If both names stand"
      + " for one application, set option 'clusterName' on all nodes");
  }

  /** Search domains complete a short name. */
  private static boolean mayBeShortFor(String name, String longer) {
    return name.isEmpty() || (longer + ".").regionMatches(true, 0, name + ".", 0, name.length() + 1);
  }

  public Optional<Seat> seat(String group) {
    return seats.stream().filter(seat -> seat.group().equals(group)).findFirst();
  }

  public JsonObject toJson() {
    JsonObject json = JsonObject.of("clusterName", clusterName, "dns", dns, "nodeId", nodeId, "callerHost", callerHost,
      "founds", founds, "durable", durable, "seats", Fields.array(seats, Seat::toJson));
    return aside ? json.put("aside", true) : json;
  }

  public static Presence of(Fields json) {
    return new Presence(json.text("clusterName"), json.text("dns"), json.text("nodeId"), json.text("callerHost"),
      json.flag("founds"), json.flag("durable"), json.has("aside") && json.flag("aside"),
      json.list("seats", Seat::of));
  }
}
