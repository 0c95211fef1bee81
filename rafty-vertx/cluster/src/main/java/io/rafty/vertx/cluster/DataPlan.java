package io.rafty.vertx.cluster;

import io.vertx.core.json.JsonObject;

/**
 * Which data group is the cluster's. The directory decides this, so that there are never two.
 *
 * @param origin as in its {@link ClusterId}
 * @param open   false until it has enough voters: what its founder acknowledged alone would die with the founder
 */
record DataPlan(String origin, boolean open) {

  static final DataPlan NONE = new DataPlan("", false);

  JsonObject toJson() {
    return JsonObject.of("origin", origin, "open", open);
  }

  static DataPlan of(Fields json) {
    return new DataPlan(json.text("origin"), json.flag("open"));
  }
}
