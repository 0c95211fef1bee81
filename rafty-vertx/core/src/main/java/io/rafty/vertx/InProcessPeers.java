package io.rafty.vertx;

import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.internal.util.PendingPeerResponses;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Connects nodes within one process, without a network: for tests and experiments. A node can be reached while it is
 * registered under its address.
 */
public final class InProcessPeers implements PeersProvider {

  private final Map<String, RaftRequests> nodes = new ConcurrentSkipListMap<>();

  private InProcessPeers() {
  }

  /** Creates a network without nodes. */
  public static InProcessPeers create() {
    return new InProcessPeers();
  }

  /** Registers a node under an address, instead of the node that had it before. May be called from any thread. */
  public InProcessPeers register(String address, RaftNode node) {
    return register(address, node.endpoint());
  }

  /** The same for any implementation of a node's requests. */
  public InProcessPeers register(String address, RaftRequests node) {
    nodes.put(address, node);
    return this;
  }

  /** Makes an address unreachable. May be called from any thread. */
  public InProcessPeers unregister(String address) {
    nodes.remove(address);
    return this;
  }

  /** All registered addresses. */
  @Override
  public Future<List<String>> addresses() {
    return Future.succeededFuture(List.copyOf(nodes.keySet()));
  }

  @Override
  public Peer connect(String address) {
    return new InProcessPeer(nodes, address, new PendingPeerResponses());
  }

  private record InProcessPeer(Map<String, RaftRequests> nodes, String address, PendingPeerResponses pending)
    implements Peer, BuiltInMarker {

    private <T> Future<T> call(Function<RaftRequests, Future<T>> request) {
      RaftRequests node = nodes.get(address);
      return node == null
        ? Future.failedFuture("no node is registered under '" + address + "'")
        : pending.send(() -> request.apply(node));
    }

    @Override
    public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
      return call(node -> node.appendEntries(request));
    }

    @Override
    public Future<RequestVoteResponse> requestVote(RequestVote request) {
      return call(node -> node.requestVote(request));
    }

    @Override
    public Future<CommandResponse> command(CommandRequest request) {
      return call(node -> node.command(request));
    }

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      return call(node -> node.installSnapshot(request));
    }

    @Override
    public Future<JoinResponse> join(JoinRequest request) {
      return call(node -> node.join(request));
    }

    @Override
    public Future<Void> close() {
      pending.close(new UnknownOutcomeException("the peer is closed"));
      return Future.succeededFuture();
    }
  }
}
