package io.rafty.vertx.node;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.protocol.RaftCore;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a member that has lost its disk where the leader is. Entries do not say that, and the member may have no peers:
 * see {@link LoneStart}.
 */
final class Invitations {

  private final NodeContext context;
  private final RaftCore core;
  private final Runnable input;
  private final Set<String> invited = new HashSet<>();
  private long since;

  Invitations(NodeContext context, RaftCore core, Runnable input) {
    this.context = context;
    this.core = core;
    this.input = input;
    this.since = context.env().now();
  }

  /** Introduces this server to the one at the address, if that refuses the call because it is not of this cluster. */
  <T> Future<T> unlessKnown(String address, Future<T> call) {
    return call.onFailure(failure -> {
      if (failure instanceof RejectedException rejected && rejected.reason() == RejectedException.Reason.FOREIGN_CLUSTER
        && context.env().greets()) {
        context.thread().back(Future.succeededFuture(address), this::invite, never -> { });
      }
    });
  }

  private void invite(String address) {
    long now = context.env().now();
    if (now - since >= context.options().getMinElectionTimeout()) {
      since = now;
      invited.clear();
    }
    if (invited.add(address)) {
      core.introduceTo(address);
      input.run();
    }
  }
}
