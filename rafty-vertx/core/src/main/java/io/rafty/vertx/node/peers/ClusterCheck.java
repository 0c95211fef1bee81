package io.rafty.vertx.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.quorum.Quorum;
import io.rafty.vertx.spi.HardState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that a log fits the server that opens it: the log may belong to another cluster than the servers at the
 * configured addresses. The node takes no part in a cluster before this is known.
 */
public final class ClusterCheck {

  /** Servers answer a stranger with their cluster. A member's request would also change its entry in the log. */
  static final String NO_SUCH_CLUSTER = "?";

  private final Promise<Void> verdict = Promise.promise();
  private final Map<String, String> foreign = new TreeMap<>();
  private final String clusterId;
  private final int asked;
  private int silent;

  private ClusterCheck(String clusterId, int asked) {
    this.clusterId = clusterId;
    this.asked = asked;
    this.silent = asked;
  }

  /**
   * Asks the servers at the configured addresses which cluster they belong to. The node may start if one of them
   * belongs to its own cluster, or if none answers, since the others may be starting too. The addresses of the members
   * in the log are not asked: the log may be that of another group, whose members are all well.
   */
  public static Future<Void> run(NodeContext context, PeerCache peerCache, HardState hardState,
                                 List<String> addresses) {
    Env env = context.env();
    RaftOptions options = context.options();
    Set<String> others = new TreeSet<>(addresses);
    others.remove(options.getAddress());
    if (others.isEmpty()) {
      return Future.succeededFuture();
    }
    ClusterCheck check = new ClusterCheck(hardState.clusterId(), others.size());
    JoinRequest question = new JoinRequest(NO_SUCH_CLUSTER, hardState.server(), options.getAddress(), List.of());
    Env.Timer timer = env.schedule(options.getMinElectionTimeout(), check::judge);
    for (String address : others) {
      context.ask(() -> peerCache.at(address, env.now()).join(question),
        answer -> check.heard(address, answer.configuration().clusterId()),
        failure -> check.heard(address, Configuration.NO_CLUSTER));
    }
    return check.verdict.future().onComplete(done -> timer.cancel());
  }

  private void heard(String address, String answered) {
    if (answered.equals(clusterId)) {
      verdict.tryComplete();
    } else if (answered.endsWith(HardState.successorSuffix(clusterId))) {
      replaced(address, answered);
    } else if (!answered.isEmpty()) {
      foreign.put(address, answered);
    }
    if (--silent == 0) {
      judge();
    }
  }

  /**
   * One answer is proof enough: a majority of the old servers would accept writes that the new cluster never sees. If
   * the node has started meanwhile, the exception stops it.
   */
  private void replaced(String address, String successor) {
    var refusal = new LogUnavailableException("the log belongs to cluster " + clusterId + ", but " + address
      + " belongs to cluster " + successor + ", which has replaced it by a recovery or restore: move this data folder"
      + " aside, and start the server with an empty one");
    if (!verdict.tryFail(refusal)) {
      throw new NodeFailedException(refusal.getMessage(), refusal);
    }
  }

  /** Refuses the node only if most addresses lead to another cluster: one wrong address must not stop it. */
  private void judge() {
    if (foreign.size() >= Quorum.majority(asked)) {
      verdict.tryFail(new LogUnavailableException("the log belongs to cluster " + clusterId + ", but "
        + foreign.entrySet().stream().map(other -> other.getKey() + " belongs to cluster " + other.getValue())
        .collect(Collectors.joining(", ")) + ": correct the peers, or give this server another data folder"));
    } else {
      verdict.tryComplete();
    }
  }
}
