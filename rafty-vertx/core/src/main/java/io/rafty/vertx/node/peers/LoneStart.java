package io.rafty.vertx.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * An empty folder and no peers do not prove that there is no cluster: its first server has no peers, and may lose its
 * disk. So such a server listens before it founds one, and joins a cluster that calls it as a member. If the call comes
 * too late, the server stops serving, unless that cluster has removed it and the caller has missed this. What the
 * server has acknowledged by then is for an operator to keep or to give up.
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
  /** The last cluster that has called this server by its id, and the first that is believed. */
  private String calling = Configuration.NO_CLUSTER;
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
      calling = clusterId;
      if (core.clusterId().isEmpty()) {
        claimedBy(clusterId);
      }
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
    ask(request.address()).onComplete(answer -> {
      asking = false;
      if (answer.succeeded()) {
        told(request.address(), answer.result());
      } else if (request.clusterId().equals(calling) && isForeign(calling)) {
        claimedBy(calling);
      }
    });
  }

  /** Asks a server for its configuration. The answer, or the timeout, comes on the node's thread. */
  private Future<Configuration> ask(String address) {
    JoinRequest question = new JoinRequest(ClusterCheck.NO_SUCH_CLUSTER, new ServerId(options.getNodeId(), 0),
      options.getAddress(), List.of());
    Promise<Configuration> answer = Promise.promise();
    context.after(options.getMaxElectionTimeout(), () -> answer.tryFail("no answer"));
    context.ask(() -> peerCache.at(address, context.now()).join(question),
      response -> answer.tryComplete(response.configuration()), answer::tryFail);
    return answer.future();
  }

  private void told(String caller, Configuration theirs) {
    Optional<Member> listed = theirs.member(options.getNodeId()).filter(member -> theirs.clusterId().equals(calling)
      || member.address().equalsIgnoreCase(options.getAddress()));
    if (listed.isEmpty() || !isForeign(theirs.clusterId())) {
      return;
    }
    List<String> voters = theirs.members().stream()
      .filter(member -> member.role().votes() && !member.id().equals(options.getNodeId())).map(Member::address)
      .toList();
    if (core.clusterId().isEmpty()) {
      claimedBy(theirs.clusterId());
      learned = Stream.concat(Stream.of(caller), voters.stream()).toList();
      discovered(discovered);
    } else if (claimant.isEmpty()) {
      yieldUnlessRemoved(theirs.clusterId(), listed.get().serverId(), voters);
    }
  }

  private void yieldUnlessRemoved(String clusterId, ServerId formerSelf, List<String> voters) {
    List<Future<Boolean>> removals = voters.stream().map(address -> ask(address)
      .map(theirs -> theirs.clusterId().equals(clusterId) && theirs.removed().contains(formerSelf))
      .otherwise(false)).toList();
    Future.join(removals).onComplete(all -> {
      if (removals.stream().noneMatch(Future::result) && isForeign(clusterId)) {
        claimedBy(clusterId);
      }
    });
  }

  private boolean isForeign(String clusterId) {
    return !clusterId.equals(core.clusterId()) && !clusterId.isEmpty() && idleLeaders.isPresent()
      && core.members().alone();
  }

  private void claimedBy(String clusterId) {
    if (claimant.isEmpty()) {
      claimant = clusterId;
      core.members().claimedBy(clusterId);
      context.wake();
    }
  }
}
