package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.Presence;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.cluster.internal.group.Timing;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.net.ConnectException;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the listed nodes whose process has ended, long before the leader removes them. It keeps a question open at each
 * node: the end of the process breaks that connection, and the next one is refused. Only the choice of consumers
 * depends on this, since a firewall can refuse connections too.
 */
public final class Lookout {

  /** The least milliseconds between two questions to one node, unless the node timeout is short. */
  private static final long PAUSE = 500;

  private final Self self;
  private final Host host;
  private final Timing timing;
  private final View view;
  private final Set<String> watched = new HashSet<>();

  public Lookout(Self self, View view) {
    this.self = self;
    this.host = self.host();
    this.timing = self.timing();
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
    long next = host.env().now() + Math.min(PAUSE, timing.contact());
    view.directory().node(nodeId).ifPresentOrElse(node -> ask(nodeId, node.enrolled().address())
      .onComplete(over -> host.env().schedule(Math.max(1, next - host.env().now()), () -> watch(nodeId))),
      () -> watched.remove(nodeId));
  }

  private Future<?> ask(String nodeId, String address) {
    return view.isGone(nodeId)
      ? host.atMost(timing.answer(), host.ask(address).andThen(answer -> answered(nodeId, answer)))
      : host.watch(address, nodeId).andThen(answer -> answered(nodeId, answer));
  }

  private void answered(String nodeId, AsyncResult<Presence> answer) {
    if (answer.succeeded()) {
      view.directory().node(nodeId)
        .ifPresent(node -> self.fates().answered(node.enrolled().address(), answer.result(), 0));
      view.setGone(nodeId, !answer.result().nodeId().equals(nodeId));
    } else if (answer.cause() instanceof ConnectException) {
      view.setGone(nodeId, true);
    }
  }
}
