package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.FolderReport;
import io.rafty.vertx.cluster.internal.group.Group;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.group.Self;
import io.vertx.core.Future;
import java.net.ConnectException;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects listed nodes whose process has exited, long before the leader removes them. It keeps a long poll open to each
 * node: when the process exits, that connection breaks, and the next connection is refused. The result is used only to
 * choose event bus consumers, since a firewall can refuse connections too.
 */
public final class ProcessExitWatcher {

  /** The minimum interval between two polls of one node. A short node timeout lowers it. */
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
        learnFolder(node.id());
        watch(node.id());
      }
    }
  }

  /**
   * Asks a node for the id of its data folder, because the node may die before the first long poll returns. Only that
   * id then identifies a successor that opens the same folder at another address.
   */
  private void learnFolder(String nodeId) {
    view.directory().node(nodeId).filter(node -> self.durable()).map(node -> node.enrolled().address())
      .ifPresent(address -> host.ask(address).onSuccess(remote -> {
        self.fates().onResponse(address, remote, 0);
        boolean opensFolder = remote.replicaIn(Group.DATA).filter(data -> data.memberId().isEmpty()).isPresent()
          && remote.folder().filter(folder -> folder.stage() == FolderReport.Stage.RETIRED).isEmpty();
        if (opensFolder) {
          learnFolderLater(nodeId);
        }
      }).onFailure(cause -> learnFolderLater(nodeId)));
  }

  private void learnFolderLater(String nodeId) {
    host.env().schedule(self.timing().contact(), () -> learnFolder(nodeId));
  }

  private void watch(String nodeId) {
    long next = host.env().now() + Math.min(MIN_POLL_INTERVAL_MILLIS, self.timing().contact());
    view.directory().node(nodeId).map(node -> node.enrolled().address()).ifPresentOrElse(address -> ask(nodeId, address)
      .onComplete(over -> host.env().schedule(Math.max(1, next - host.env().now()), () -> watch(nodeId))),
      () -> watched.remove(nodeId));
  }

  private Future<?> ask(String nodeId, String address) {
    boolean gone = view.isGone(nodeId);
    long askedAt = host.env().now();
    Future<RollCallResponse> response = self.clocks()
      .observe(address, gone ? host.ask(address) : host.watch(address, nodeId))
      .andThen((remote, failure) -> {
        if (failure == null) {
          self.fates().onResponse(address, remote, 0);
          self.folder().onResponse(address, remote, askedAt);
          view.setGone(nodeId, !remote.nodeId().equals(nodeId));
        } else if (failure instanceof ConnectException) {
          view.setGone(nodeId, true);
        }
      });
    return gone ? host.atMost(self.timing().answer(), response) : response;
  }
}
