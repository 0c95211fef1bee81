package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node answers in a {@link RollCall}.
 *
 * @param callerHost the IP address from which the question came
 * @param founds     whether the node would found a cluster if it finds none
 * @param durable    whether the node has a data folder
 * @param aside      whether the node keeps other shared data than its cluster, and so takes no copy of that
 * @param missing    as {@link DeadNodeDetector#lastMissing()}
 */
public record RollCallResponse(ApplicationIdentity application, String nodeId, String callerHost, boolean founds,
                               boolean durable, boolean aside, LastCertainCluster lastCertain,
                               List<ReplicaInfo> replicas, Map<String, String> missing, List<String> declaredDead) {

  /** What a node in a cluster in doubt knows of its last cluster that was not. */
  public enum LastCertainCluster {
    /** There is no doubt, or no such cluster. */
    NEW,
    /** Most voters of that cluster are in this one. */
    MAJORITY,
    /** Each of its members answers, or is gone. */
    ACCOUNTED,
    /** It may still be running. */
    MINORITY
  }

  /**
   * The node's replica in a group.
   *
   * @param size     the number of members; in doubt, that of the cluster which it continues
   * @param leader   the address of the leader's node; empty without a majority
   * @param lastTerm of the last entry; 0 with a majority, on disk, and from release 590f2758
   * @param members  the ids of all members, if this replica leads; otherwise empty
   */
  public record ReplicaInfo(String group, ClusterId cluster, long size, String memberId, String leader,
                            long commitIndex, long lastIndex, long lastTerm, boolean inDoubt, List<String> members) {

    static final Comparator<ReplicaInfo> BY_AGE = Comparator.comparing(ReplicaInfo::cluster, ClusterId.OLDEST_FIRST);

    /** Of two clusters that meet, the larger one stays, so that a stray node cannot harm it; or else the older one. */
    static final Comparator<ReplicaInfo> BY_RANK = Comparator.comparingLong(ReplicaInfo::size)
      .reversed().thenComparing(BY_AGE);

    private static final Comparator<ReplicaInfo> BY_COMMIT = Comparator.comparingLong(ReplicaInfo::commitIndex)
      .thenComparingLong(ReplicaInfo::lastIndex).thenComparing(ReplicaInfo::memberId);
    private static final Comparator<ReplicaInfo> BY_LOG = Comparator.comparingLong(ReplicaInfo::lastTerm)
      .thenComparingLong(ReplicaInfo::lastIndex).thenComparing(ReplicaInfo::memberId);

    /** The seat of a replica that is not running yet. */
    public static ReplicaInfo reserved(String group, ClusterId cluster) {
      return new ReplicaInfo(group, cluster, 0, "", "", 0, 0, 0, false, List.of());
    }

    boolean outranks(ReplicaInfo other) {
      return !cluster.equals(other.cluster) && !other.supersedes(this)
        && (supersedes(other) || BY_RANK.compare(this, other) < 0);
    }

    /** True if the other is a splinter of this cluster, whatever their sizes: HA verticles run only here. */
    boolean supersedes(ReplicaInfo other) {
      return !inDoubt && other.inDoubt && isKinOf(other.cluster);
    }

    /** True if one of the two clusters continues the other, or both a third. */
    boolean isKinOf(ClusterId other) {
      return !cluster.equals(other) && cluster.origin().equals(other.origin());
    }

    /** As in an election (Raft paper, section 5.4.1), if all terms are known. With two orders, none might win. */
    boolean hasNewerLogThan(List<ReplicaInfo> others) {
      Comparator<ReplicaInfo> order = lastTerm == 0 || others.stream().anyMatch(other -> other.lastTerm == 0)
        ? BY_COMMIT
        : BY_LOG;
      return others.stream().allMatch(other -> order.compare(this, other) > 0);
    }

    /**
     * For a node of release 590f2758, which knows no doubt, and would run HA verticles in any cluster that it joins. It
     * does not join one without a leader, nor leave a majority for one without a size. So it also keeps its data, if
     * others have taken it for gone.
     */
    public ReplicaInfo forOlderRelease(boolean mayJoin) {
      return !inDoubt && cluster.gap().isEmpty() ? this : new ReplicaInfo(group, cluster, 0, memberId,
        mayJoin || !inDoubt ? leader : "", commitIndex, lastIndex, lastTerm, inDoubt, members);
    }

    public boolean hasLeader() {
      return !leader.isEmpty();
    }

    public JsonObject toJson() {
      JsonObject json = JsonObject.of("group", group, "cluster", cluster.text(), "size", size, "memberId", memberId,
        "leader", leader, "commitIndex", commitIndex, "lastIndex", lastIndex, "members", new JsonArray(members));
      if (lastTerm > 0) {
        json.put("lastTerm", lastTerm);
      }
      return inDoubt ? json.put("inDoubt", true) : json;
    }

    public static ReplicaInfo of(Fields json) {
      return new ReplicaInfo(json.text("group"), ClusterId.parse(json.text("cluster")), json.number("size"),
        json.text("memberId"), json.text("leader"), json.number("commitIndex"), json.number("lastIndex"),
        json.has("lastTerm") ? json.number("lastTerm") : 0, json.has("inDoubt") && json.flag("inDoubt"),
        json.texts("members"));
    }
  }

  /** All that a node of another application is told. */
  public static RollCallResponse forOtherApplication(ApplicationIdentity masked) {
    return new RollCallResponse(masked, "", "", false, false, false, LastCertainCluster.NEW, List.of(), Map.of(),
      List.of());
  }

  /** Why the node belongs to another application, if so. */
  public Optional<String> reasonToIgnore(RaftClusterOptions own) {
    return ApplicationIdentity.of(own).reasonToIgnore(application);
  }

  public Optional<ReplicaInfo> replicaIn(String group) {
    return replicas.stream().filter(replica -> replica.group().equals(group)).findFirst();
  }

  /** The id of the first node that used this node's data folder. Only one process at a time can open a folder. */
  Optional<String> folderId() {
    return replicaIn(Group.DATA).filter(replica -> durable).map(replica -> Replica.nodeId(replica.memberId()))
      .filter(id -> !id.isEmpty());
  }

  public JsonObject toJson() {
    JsonObject json = JsonObject.of("clusterName", application.clusterName(), "dns", application.dns(),
      "nodeId", nodeId, "callerHost", callerHost, "founds", founds, "durable", durable,
      "seats", Fields.array(replicas, ReplicaInfo::toJson));
    if (!application.program().isEmpty()) {
      json.put("program", application.program());
    }
    if (lastCertain != LastCertainCluster.NEW) {
      json.put("standing", lastCertain.name());
    }
    if (!missing.isEmpty() || !declaredDead.isEmpty()) {
      json.put("missing", new JsonObject(Map.copyOf(missing))).put("declaredDead", new JsonArray(declaredDead));
    }
    return aside ? json.put("aside", true) : json;
  }

  public static RollCallResponse of(Fields json) {
    ApplicationIdentity application = new ApplicationIdentity(json.text("clusterName"), json.text("dns"),
      json.has("program") ? json.text("program") : "", false);
    return new RollCallResponse(application, json.text("nodeId"), json.text("callerHost"), json.flag("founds"),
      json.flag("durable"), json.has("aside") && json.flag("aside"),
      json.has("standing") ? LastCertainCluster.valueOf(json.text("standing")) : LastCertainCluster.NEW,
      json.list("seats", ReplicaInfo::of), json.has("missing") ? json.object("missing").textsByName() : Map.of(),
      json.has("declaredDead") ? json.texts("declaredDead") : List.of());
  }
}
