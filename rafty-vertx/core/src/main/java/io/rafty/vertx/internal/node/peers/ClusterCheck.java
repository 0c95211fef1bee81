package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.HardState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Checks that a log fits the server that opens it: the log may belong to another cluster than the servers at the
 * configured addresses. The node takes no part in a cluster before this is known.
 */
public final class ClusterCheck {

  private final Promise<Void> verdict = Promise.promise();
  private final Map<String, String> foreign = new TreeMap<>();
  private final NodeContext context;
  private final PeerCache peerCache;
  private final String clusterId;
  private final Configuration members;
  private final Optional<RestoreConflictCheck> restored;
  private final int asked;
  private int silent;
  private boolean replaced;

  private ClusterCheck(NodeContext context, PeerCache peerCache, HardState hardState, Configuration members,
                       int asked) {
    this.context = context;
    this.peerCache = peerCache;
    this.clusterId = hardState.clusterId();
    this.members = members;
    this.restored = RestoreConflictCheck.of(hardState.server().name(), context.options().getAddress(), members,
      RestoreConflictCheck.Stage.STARTING, !hardState.votedFor().equals(ServerId.NONE));
    this.asked = asked;
    this.silent = asked;
  }

  /** False for a group whose founding another one may have overtaken: it joins that one once it runs. */
  public static boolean applies(RaftOptions options, long lastIndex) {
    return !RivalClusterDetector.isOnlyFounded(options, lastIndex);
  }

  /**
   * Asks the servers at the configured addresses which cluster they belong to. The node may start if one of them
   * belongs to its own cluster, or if none answers, since the others may be starting too. The addresses of the members
   * in the log are no proof of that: the log may be that of another group, whose members are all well.
   */
  public static Future<Void> run(NodeContext context, PeerCache peerCache, HardState hardState, Configuration members,
                                 List<String> addresses) {
    Env env = context.env();
    RaftOptions options = context.options();
    Set<String> others = new TreeSet<>(addresses);
    others.remove(options.getAddress());
    if (others.isEmpty()) {
      return Future.succeededFuture();
    }
    ClusterCheck check = new ClusterCheck(context, peerCache, hardState, members, others.size());
    Env.Timer timer = env.schedule(options.getMinElectionTimeout(), check::judge);
    for (String address : others) {
      context.ask(() -> check.ask(address), answer -> check.heard(address, answer), failure -> check.settled());
    }
    return check.verdict.future().onComplete(done -> timer.cancel());
  }

  private Future<JoinResponse> ask(String address) {
    return peerCache.at(address, context.now()).join(MemberManager.anonymousRequest(context.options()));
  }

  private void heard(String address, JoinResponse answer) {
    String answered = answer.configuration().clusterId();
    if (answered.equals(clusterId)) {
      admit();
    } else if (!answered.isEmpty()) {
      restored.flatMap(self -> self.givesWayTo(address, answer))
        .ifPresent(why -> verdict.tryFail(restored.orElseThrow().losesNothingTo(answered)
          ? new LogUnavailableException(why, new SecondClusterException(answered, address, false))
          : new LogUnavailableException(why)));
      ClusterLineage descent = ClusterLineage.of(answered, clusterId);
      if (descent == ClusterLineage.SUCCESSOR) {
        askMembers(address, answered);
      } else if (descent != ClusterLineage.SIBLING || !RestoreConflictCheck.isAlone(answer.configuration())) {
        foreign.put(address, answered);
      }
    }
    settled();
  }

  private void settled() {
    if (--silent == 0) {
      judge();
    }
  }

  private void admit() {
    if (!replaced) {
      verdict.tryComplete();
    }
  }

  /**
   * A successor may be a mistake, and counts for nothing against a majority. But without one, this server must not
   * start: the old servers would gather one by one, and accept writes that the new cluster never sees.
   */
  private void askMembers(String address, String successor) {
    if (replaced) {
      return;
    }
    replaced = true;
    Promise<Boolean> majority = Promise.promise();
    Set<String> running = new HashSet<>();
    Set<String> open = members.everybody().stream().map(Member::id).filter(members::isVoter)
      .collect(Collectors.toCollection(TreeSet::new));
    BiConsumer<String, Boolean> count = (id, runs) -> {
      open.remove(id);
      if (runs && running.add(id) && Quorum.of(members, running::contains)) {
        majority.tryComplete(true);
      } else if (open.isEmpty()) {
        majority.tryComplete(false);
      }
    };
    count.accept(context.options().getNodeId(), true);
    for (Member voter : members.everybody().stream().filter(member -> open.contains(member.id())).toList()) {
      context.ask(() -> ask(voter.address()), answer -> count.accept(voter.id(),
        answer.configuration().clusterId().equals(clusterId) && answer.server().equals(voter.serverId())),
        failure -> count.accept(voter.id(), false));
    }
    Env.Timer patience = context.after(context.callTimeout(), () -> majority.tryComplete(false));
    context.back(majority.future(), (found, never) -> {
      patience.cancel();
      if (found) {
        verdict.tryComplete();
      } else {
        refuse(address, successor);
      }
    });
  }

  /** If the node has started meanwhile, the exception stops it. */
  private void refuse(String address, String successor) {
    var refusal = new LogUnavailableException("the log belongs to cluster " + clusterId + ", which has no reachable"
      + " quorum, and " + address + " belongs to cluster " + successor + ", which was recovered or restored from it."
      + " Keep this data folder: it may have commands that the new cluster lacks. To choose between the two clusters,"
      + " see 'Two clusters' in the manual");
    if (!verdict.tryFail(refusal) && verdict.future().succeeded()) {
      throw new NodeFailedException(refusal.getMessage(), refusal);
    }
  }

  /** Refuses the node only if most addresses lead to another cluster: one wrong address must not stop it. */
  private void judge() {
    if (!replaced && foreign.size() >= Quorum.majority(asked)) {
      verdict.tryFail(new LogUnavailableException("the log belongs to cluster " + clusterId + ", but "
        + foreign.entrySet().stream().map(other -> other.getKey() + " belongs to cluster " + other.getValue())
        .collect(Collectors.joining(", ")) + ": correct the peers, or give this server another data folder"));
    } else {
      admit();
    }
  }
}
