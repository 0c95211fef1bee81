package io.rafty.vertx.http;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;

/**
 * Rejects requests that are for another cluster: an address may lead to another server later, and after a recovery
 * there may be two clusters. Requests that name no cluster, such as those made with curl, pass.
 */
final class ClusterGate implements Handler<RoutingContext> {

  private final RaftNode node;

  ClusterGate(RaftNode node) {
    this.node = node;
  }

  @Override
  public void handle(RoutingContext context) {
    String wanted = context.request().getHeader(FixedLimits.CLUSTER_HEADER);
    NodeState state = node.state();
    String own = state.configuration().clusterId();
    if (wanted == null || wanted.equals(own)) {
      context.next();
    } else {
      Statuses.fail(context, new RejectedException(Reason.FOREIGN_CLUSTER, "server '" + state.id() + "' belongs to "
        + (own.isEmpty() ? "no cluster yet" : "cluster '" + own + "'") + ", but the request is for '" + wanted + "'"));
    }
  }
}
