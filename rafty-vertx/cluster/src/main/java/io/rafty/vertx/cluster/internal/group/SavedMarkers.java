package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.json.JsonObject;

/**
 * The markers that a replica has saved beside its log, with the ids that say whose log that was.
 *
 * @param memberId the id of the replica
 * @param cluster the id of the data group's cluster
 * @param history what the replica had applied, and so knew to be committed
 */
public record SavedMarkers(String memberId, String cluster, MarkerHistory history) {

  /**
   * True if the replica has these entries in its log, but has not applied them again since its restart. The log may
   * have been replaced since the markers were saved, by a repair, a restore or an operator. Markers of another log must
   * not be used, because they could show a fork where there is none.
   */
  boolean areAheadOf(SavedMarkers applied, long lastIndex) {
    return applied.history.upTo() < history.upTo() && history.upTo() <= lastIndex && memberId.equals(applied.memberId)
      && cluster.equals(applied.cluster) && history.forkFrom(applied.history).isEmpty();
  }

  /** Returns the content of the file. */
  public JsonObject toJson() {
    return JsonObject.of("memberId", memberId, "cluster", cluster, "history", history.toJson());
  }

  /** Reads what {@link #toJson} has written. */
  public static SavedMarkers of(Fields json) {
    return new SavedMarkers(json.text("memberId"), json.text("cluster"), MarkerHistory.of(json.object("history")));
  }
}
