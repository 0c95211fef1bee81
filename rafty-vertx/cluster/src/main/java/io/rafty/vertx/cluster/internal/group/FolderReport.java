package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node with a data folder says about that folder in a {@link RollCallResponse}.
 *
 * @param memberId the id of the folder, which its copies share; empty while the folder is empty or has not been read
 * @param cluster the id of the data group's cluster; empty if the folder has not joined a cluster
 * @param address the address of the node; empty unless the replica is running
 * @param lastTerm the term of the last entry; a running replica may report an earlier term
 * @param lastIndex the index of the last entry on the disk
 * @param history empty unless the replica is running
 * @param followers if the replica leads, the ids of the members that are accepting its entries
 */
public record FolderReport(Stage stage, String memberId, String cluster, String address, long lastTerm, long lastIndex,
                           Optional<MarkerHistory> history, List<String> followers) {

  static final FolderReport UNREAD = new FolderReport(Stage.IDLE, "", "", "", 0, 0, Optional.empty(), List.of());

  /** Compares logs as an election does (Raft paper, section 5.4.1). */
  static final Comparator<FolderReport> BY_LOG =
    Comparator.comparingLong(FolderReport::lastTerm).thenComparingLong(FolderReport::lastIndex);

  /** How far a node has come in using its folder. */
  public enum Stage {
    /** The node will not open the folder before it has asked the other nodes again. */
    IDLE,
    /** The node is asking the other nodes, and opens the folder unless a response forbids that. */
    CLAIMING,
    /** The replica is starting or running. */
    OPEN,
    /** The node will never use the folder. */
    RETIRED
  }

  FolderReport in(Stage newStage) {
    return new FolderReport(newStage, memberId, cluster, address, lastTerm, lastIndex, history, followers);
  }

  boolean isOlderThan(FolderReport other) {
    return BY_LOG.compare(this, other) < 0;
  }

  JsonObject toJson() {
    JsonObject json = JsonObject.of("stage", stage.name(), "memberId", memberId, "cluster", cluster,
      "address", address, "lastTerm", lastTerm, "lastIndex", lastIndex);
    history.ifPresent(markers -> json.put("history", markers.toJson()));
    return followers.isEmpty() ? json : json.put("followers", new JsonArray(followers));
  }

  static FolderReport of(Fields json) {
    // An unknown stage comes from a later release. It counts as OPEN, because the folder may be in use.
    Stage stage = Stream.of(Stage.values()).filter(known -> known.name().equals(json.text("stage"))).findFirst()
      .orElse(Stage.OPEN);
    return new FolderReport(stage, json.text("memberId"), json.text("cluster"),
      json.text("address"), json.number("lastTerm"), json.number("lastIndex"),
      json.has("history") ? Optional.of(MarkerHistory.of(json.object("history"))) : Optional.empty(),
      json.has("followers") ? json.texts("followers") : List.of());
  }
}
