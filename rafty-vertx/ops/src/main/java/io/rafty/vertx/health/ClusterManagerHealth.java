package io.rafty.vertx.health;

import io.rafty.vertx.cluster.RaftClusterManager;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.Status;

/** The health of a clustered Vert.x node. The application adds the dependency {@code rafty-vertx-cluster} itself. */
public final class ClusterManagerHealth {

  private ClusterManagerHealth() {
  }

  /**
   * A procedure for {@code HealthChecks.register}: up while the node has joined, is up to date, and is not isolated.
   * An election does not interrupt that. The data are {@code node}, and either {@code nodes} or, if the node is down,
   * {@code reason}. If there are {@link RaftClusterManager#warnings() warnings}, they are in {@code warnings}. No other
   * node is asked.
   *
   * @throws IllegalArgumentException if the instance is not clustered by a {@link RaftClusterManager}
   */
  public static Handler<Promise<Status>> readiness(Vertx vertx) {
    RaftClusterManager manager = RaftClusterManager.of(vertx);
    return promise -> manager.warnings().onComplete(warnings -> manager.overview().onComplete((cluster, failure) -> {
      JsonObject data = new JsonObject().put("node", manager.getNodeId());
      if (warnings.succeeded() && !warnings.result().isEmpty()) {
        data.put("warnings", warnings.result());
      }
      promise.tryComplete(failure == null && cluster.ready() ? Status.OK(data.put("nodes", cluster.nodes().size()))
        : Status.KO(data.put("reason", failure == null ? cluster.trouble() : failure.getMessage())));
    }));
  }
}
