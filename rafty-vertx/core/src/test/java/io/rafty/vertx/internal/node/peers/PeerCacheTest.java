package io.rafty.vertx.internal.node.peers;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.log.InMemoryLog;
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
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class PeerCacheTest {

  /** A peer whose HTTP client is closed: methods that send no request throw. */
  private record Closed(String address, Peer peer, Queue<String> asked) implements Peer {

    private IllegalStateException closed(String what) {
      asked.add(what + " " + address());
      return new IllegalStateException("Client is closed");
    }

    @Override
    public void warmUp() {
      throw closed("prepare");
    }

    @Override
    public Future<Void> close() {
      throw closed("close");
    }

    @Override
    public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
      return peer.appendEntries(request);
    }

    @Override
    public Future<RequestVoteResponse> requestVote(RequestVote request) {
      return peer.requestVote(request);
    }

    @Override
    public Future<CommandResponse> command(CommandRequest request) {
      return peer.command(request);
    }

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      return peer.installSnapshot(request);
    }

    @Override
    public Future<JoinResponse> join(JoinRequest request) {
      return peer.join(request);
    }
  }

  private record ClosedPeers(InProcessPeers others, Queue<String> asked) implements PeersProvider {

    @Override
    public Future<List<String>> addresses() {
      return others.addresses();
    }

    @Override
    public Peer connect(String address) {
      return new Closed(address, others.connect(address), asked);
    }
  }

  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private final InProcessPeers others = InProcessPeers.create();
  private final PeersProvider closed = new ClosedPeers(others, asked);

  private static PeerCache cache(PeersProvider provider) {
    return new PeerCache(NodeBench.context(new PassingTime(), new RaftOptions()), provider, (kind, at, detail) -> { });
  }

  /** Closing a peer in use would lose its open requests. */
  @Test
  void onlyUnusedPeersAreClosed() {
    PeerCache cache = cache(InProcessPeers.create());
    Peer used = cache.at("used", 0);
    Peer unused = cache.at("unused", 0);
    cache.at("used", 100);
    cache.closeUnusedSince(50);
    assertSame(used, cache.at("used", 101), "created long ago, but used since");
    assertNotSame(unused, cache.at("unused", 101));
  }

  @Test
  void theConnectionToAFormerMemberIsClosedOnceItsCallsAreOver() {
    RaftOptions options = new RaftOptions();
    Configuration members = new Configuration("c", List.of(new Member("a", "stays", MemberRole.VOTER)));
    PeerCache cache = cache(closed);
    cache.at("stays", 0);
    cache.at("gone", 0);
    cache.tick(options.getRequestTimeout(), members, options);
    assertEquals(List.of(), List.copyOf(asked));
    cache.tick(2 * options.getRequestTimeout(), members, options);
    assertEquals(List.of("close gone"), List.copyOf(asked));
  }

  @Test
  void aPeerThatFailsToCloseDoesNotAffectOthers() {
    PeerCache cache = cache(closed);
    cache.at("a", 0);
    cache.at("b", 0);
    cache.closeUnusedSince(50);
    cache.at("c", 100);
    cache.at("d", 100);
    assertTrue(cache.close().succeeded());
    assertEquals(List.of("close a", "close b", "close c", "close d"), List.copyOf(asked));
  }

  /** Before it campaigns, a server warms up its connections to the others, which is only an optimization. */
  @Test
  void aPeerThatFailsToWarmUpDoesNotStopTheNode() {
    Vertx vertx = Vertx.vertx();
    List<RaftNode> nodes = List.of("a", "b").stream().map(id -> {
      RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId(id).setAddress(id), InMemoryLog.create(),
        SnapshotStore.none(), (index, command) -> Future.succeededFuture(command), closed);
      others.register(id, node);
      Postmortem.of(id, node::state);
      return node;
    }).toList();
    nodes.forEach(node -> await(node.start()));
    RaftNode leader = Waiting.found("both know the same leader", () -> nodes.stream().filter(node -> nodes.stream()
      .allMatch(each -> each.state().leaderId().equals(Optional.of(node.state().id())))).findAny());
    RaftNode follower = nodes.stream().filter(node -> node != leader).findAny().orElseThrow();
    others.unregister(leader.state().id());
    await(leader.stop());
    until("the follower warms up the lost leader", () -> asked.contains("prepare " + leader.state().id()));
    assertTrue(await(follower.vitals()).state().running(), () -> follower.state().note());
    await(follower.stop());
    await(vertx.close());
  }
}
