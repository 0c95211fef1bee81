package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.group.Self;
import io.vertx.core.Future;
import java.net.ConnectException;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the listed nodes whose process has ended, long before the leader removes them. It keeps a question open at each
 * node: the end of the process breaks that connection, and the next one is refused. Only the choice of consumers
 * depends on this, since a firewall can refuse connections too.
 */
public final class ProcessExitWatcher {

  /** The least milliseconds between two questions to one node, unless the node timeout is short. */
  private static final long MIN_POLL_INTERVAL_MILLIS = 500;

  private final Self self;
  private final Host host;
  private final View view;
  private final Set<String> watched = new HashSet<>();

  public ProcessExitWatcher(Self self, View view) {
    this.self = self;
    this.host = self.host();
    this.view = view;
  }

  public void tick() {
    for (Directory.Listing node : view.directory().nodes()) {
      if (!node.id().equals(self.id()) && watched.add(node.id())) {
        watch(node.id());
      }
    }
  }

  private void watch(String nodeId) {
    long next = host.env().now() + Math.min(MIN_POLL_INTERVAL_MILLIS, self.timing().contact());
    view.directory().node(nodeId).map(node -> node.enrolled().address()).ifPresentOrElse(address -> ask(nodeId, address)
      .onComplete(over -> host.env().schedule(Math.max(1, next - host.env().now()), () -> watch(nodeId))),
      () -> watched.remove(nodeId));
  }

  private Future<?> ask(String nodeId, String address) {
    boolean gone = view.isGone(nodeId);
    Future<RollCallResponse> response = (gone ? host.ask(address) : host.watch(address, nodeId))
      .andThen((there, failure) -> {
        if (failure == null) {
          self.fates().onResponse(address, there, 0);
          view.setGone(nodeId, !there.nodeId().equals(nodeId));
        } else if (failure instanceof ConnectException) {
          view.setGone(nodeId, true);
        }
      });
    return gone ? host.atMost(self.timing().answer(), response) : response;
  }
}
