package io.rafty.vertx.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * An empty folder and no peers do not prove that there is no cluster: its first server has no peers, and may lose its
 * disk. So such a server listens before it founds one, and joins a cluster that calls it as a member. If the call comes
 * too late, the server stops serving. What it has acknowledged by then is for an operator to keep or to give up.
 */
final class LoneStart {

  /** A leader calls its members once a heartbeat, and may need a few to connect. */
  private static final int HEARTBEATS = 5;

  private final NodeContext context;
  private final RaftOptions options;
  private final RaftCore core;
  private final PeerCache peerCache;
  private final Optional<BooleanSupplier> idleLeaders;
  private final long began;
  private List<String> discovered = List.of();
  private List<String> learned = List.of();
  private String claimant = Configuration.NO_CLUSTER;
  private long askedAt = Long.MIN_VALUE / 2;
  private boolean asking;

  /**
   * Creates the watch of one node.
   *
   * @param idleLeaders whether an idle leader may have yet to call; empty if no cluster can know this server
   */
  LoneStart(NodeContext context, RaftCore core, PeerCache peerCache, Optional<BooleanSupplier> idleLeaders) {
    this.context = context;
    this.options = context.options();
    this.core = core;
    this.peerCache = peerCache;
    this.idleLeaders = idleLeaders;
    this.began = context.now();
  }

  void begin() {
    if (idleLeaders.isPresent() && core.clusterId().isEmpty()) {
      core.members().holdFounding("listening for a cluster that has this server as a member, before founding one");
      listen();
    }
  }

  private void listen() {
    context.after(options.getHeartbeatInterval(), () -> {
      if (!claimant.isEmpty() || !core.clusterId().isEmpty()) {
        return;
      }
      if (mayBeCalled()) {
        listen();
      } else {
        core.members().holdFounding("");
        context.wake();
      }
    });
  }

  private boolean mayBeCalled() {
    long now = context.now();
    long heartbeats = (now - began) / options.getHeartbeatInterval();
    return heartbeats < HEARTBEATS || (asking && now - askedAt <= options.getMaxElectionTimeout())
      || (heartbeats < HEARTBEATS + options.getIdleSlowdown() && idleLeaders.orElseThrow().getAsBoolean());
  }

  /** Discovery has returned these addresses. */
  void discovered(List<String> addresses) {
    discovered = addresses;
    core.seeds(context.now(), Stream.concat(discovered.stream(), learned.stream()).toList());
  }

  /** A leader or candidate of that cluster has sent a message for the member {@code to}. */
  void called(String clusterId, ServerId to) {
    if (isForeign(clusterId) && to.name().equals(options.getNodeId())) {
      claimedBy(clusterId);
    }
  }

  /** Only an introduction has its sender's address. It does not say whom it is for, so the sender is asked. */
  void introduced(JoinRequest request) {
    long now = context.now();
    if (request.clusterId().equals(ClusterCheck.NO_SUCH_CLUSTER) || !isForeign(request.clusterId())
      || now - askedAt < options.getHeartbeatInterval()) {
      return;
    }
    askedAt = now;
    asking = true;
    JoinRequest question = new JoinRequest(ClusterCheck.NO_SUCH_CLUSTER, new ServerId(options.getNodeId(), 0),
      options.getAddress(), List.of());
    context.ask(() -> peerCache.at(request.address(), now).join(question), answer -> {
      asking = false;
      told(request.address(), answer.configuration());
    }, failure -> asking = false);
  }

  private void told(String caller, Configuration theirs) {
    boolean listed = theirs.member(options.getNodeId()).filter(member -> theirs.clusterId().equals(claimant)
      || member.address().equalsIgnoreCase(options.getAddress())).isPresent();
    if (listed && isForeign(theirs.clusterId())) {
      claimedBy(theirs.clusterId());
      if (core.clusterId().isEmpty()) {
        learned = Stream.concat(Stream.of(caller), theirs.members().stream()
          .filter(member -> member.role().votes() && !member.id().equals(options.getNodeId())).map(Member::address))
          .toList();
        discovered(discovered);
      }
    }
  }

  private boolean isForeign(String clusterId) {
    return !clusterId.equals(core.clusterId()) && !clusterId.isEmpty() && idleLeaders.isPresent()
      && core.members().alone();
  }

  private void claimedBy(String clusterId) {
    if (claimant.isEmpty()) {
      claimant = clusterId;
      core.members().claimedBy(clusterId);
      if (!core.clusterId().isEmpty()) {
        context.lines().advise(core.retirement());
      }
      context.wake();
    }
  }
}
