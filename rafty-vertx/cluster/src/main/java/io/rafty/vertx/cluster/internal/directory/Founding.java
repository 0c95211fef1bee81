package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.group.Group;
import io.rafty.vertx.cluster.internal.group.RollCall;
import io.rafty.vertx.cluster.internal.group.Self;
import io.vertx.core.json.JsonArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a node that has found no cluster founds one: only the new node with the smallest address does, once
 * each address has answered that it is in none, or has been silent for a while. Behind a silent one may be a cluster,
 * which is left to {@link SplitBrainGuard}. An address that denies access is not silent: a node is running there.
 */
public final class Founding {

  private final Self self;
  private Set<String> present = Set.of();
  private long unchangedSince;
  /** The node that should found the cluster instead of this one, and until when it is the only one to be asked. */
  private Optional<String> founder = Optional.empty();
  private long trustedUntil;

  public Founding(Self self) {
    this.self = self;
  }

  /**
   * Why this node must not found a cluster now, in words for an operator; empty if it should.
   *
   * @param wasMember true if the node was in a cluster before, and so knows more than discovery tells
   */
  public Optional<String> obstacle(RollCall roll, boolean wasMember) {
    RaftClusterOptions options = self.options();
    long now = self.host().env().now();
    if (!present.equals(roll.present())) {
      present = roll.present();
      unchangedSince = now;
    }
    if (roll.seats(Directory.GROUP).findAny().isPresent()) {
      return Optional.of("the cluster at " + roll.answers().keySet() + " has no quorum: see the logs of its nodes");
    }
    // Without discovery, other applications share the ports, so only many denials show that this node has wrong keys.
    if (!roll.refusals().isEmpty() && (self.binding().waitsForEveryDenial()
      || self.binding().onLoopback() && roll.refusals().size() >= present.size())) {
      return Optional.of(roll.refusals().values().iterator().next() + ". If that node has no secret yet, first restart"
        + " the nodes one at a time with option 'security.insecure' and without a secret. If that is another"
        + " application, "
        + (options.getSecurity().isTls() ? "" : "set a different 'clusterName' on this node; if this message"
        + " persists, ") + "keep its nodes out of 'dns' and 'peers', and off this node's ports");
    }
    if (!present.contains(self.id())) {
      return Optional.of("no cluster responds at " + roll.asked() + ", and only a node at one of these addresses can"
        + " bootstrap a cluster. " + (options.getDns().isEmpty() ? "This node listens on port " + self.host().port()
        + ": check options 'port' and 'publicPort', or add this node to 'peers'"
        : "In Kubernetes, the Service must be headless, with publishNotReadyAddresses"));
    }
    Optional<String> smaller = roll.answers().entrySet().stream().filter(answer -> answer.getValue().founds())
      .findFirst().filter(answer -> !answer.getValue().nodeId().equals(self.id())).map(Map.Entry::getKey)
      .filter(address -> !wasMember || !isFounderBlocked(roll));
    founder = smaller.filter(address -> present.size() > Group.FEW_NODES);
    trustedUntil = now + options.getNodeTimeout();
    // The responses to this roll call may have named missing nodes, which only the next roll call asks.
    boolean askedAll = roll.asked().containsAll(self.fates().missing(roll).values());
    return unexpected(roll, wasMember).or(() -> silence(roll))
      .or(() -> smaller.map(address -> "the node at " + address + " has not bootstrapped the cluster: see its log"))
      .or(() -> Optional.of("the set of responding nodes keeps"
        + " changing").filter(why -> !askedAll || now - unchangedSince < patience(roll)));
  }

  /** The address of the node that is about to found the cluster, if there are many. */
  public Optional<List<String>> shortlist() {
    return founder.filter(address -> self.host().env().now() < trustedUntil).map(List::of);
  }

  /** A founder that has gone is not waited for. */
  public void surveyed(RollCall roll) {
    founder = founder.filter(roll.answers()::containsKey);
  }

  /** True if a new node must not bootstrap, and a former member with a smaller address would have done so by now. */
  private boolean isFounderBlocked(RollCall roll) {
    long wait = self.timing().silence() + self.timing().nodeTimeout();
    return unexpected(roll, false).isPresent() && self.host().env().now() - unchangedSince >= wait
      && self.fates().silentFor(roll.silent(), wait);
  }

  /** New nodes that are locked out must not become ready: a rolling update would then stop the old nodes. */
  private Optional<String> unexpected(RollCall roll, boolean wasMember) {
    RaftClusterOptions options = self.options();
    if (present.size() < options.getExpectedNodes()) {
      return Optional.of("only the nodes at " + roll.answers().keySet() + " respond, but option 'expectedNodes' is "
        + options.getExpectedNodes());
    }
    int silent = roll.unknown().size();
    boolean starts = wasMember || self.continues() || areTooFewToMatter(options, silent, present.size())
      || (options.getExpectedNodes() == 0 && silent < present.size());
    // Nodes tell each other of missing nodes, so a restart alone does not make them forget those.
    List<String> missing = self.fates().missing(roll).entrySet().stream()
      .filter(node -> roll.unknown().contains(node.getValue())).map(Map.Entry::getKey).toList();
    String restart = missing.isEmpty() ? "" : " and restart this node with option 'deadNodes' set to "
      + new JsonArray(Stream.concat(options.getDeadNodes().stream(), missing.stream()).distinct().toList());
    return Optional.of("waiting for " + roll.unknown() + ", where a cluster may be running: check the firewall or"
      + " network policy, and that options 'port' and 'security' are the same there. If you are sure that all those"
      + " nodes have stopped, remove them from 'dns' or 'peers'" + restart + ", or set option 'expectedNodes' to 1 for"
      + " this start only")
      .filter(why -> !starts);
  }

  private Optional<String> silence(RollCall roll) {
    long wait = Math.min(self.options().getJoinTimeout() / 2,
      self.continues() ? self.timing().nodeTimeout() : self.timing().silence());
    return Optional.of("waiting for " + roll.silent() + ", where a cluster may be running: check the firewall or"
        + " network policy. The event bus starts once these addresses have been unreachable for " + wait + " ms")
      .filter(why -> !self.fates().silentFor(roll.silent(), wait));
  }

  /**
   * True if the options rule out that the silent addresses are the running application, and the present nodes new ones
   * that are locked out. DNS lists any number of new nodes, so only {@code expectedNodes} tells how many an application
   * has; a fixed list tells it by itself. With 1, a node is allowed to start alone.
   */
  static boolean areTooFewToMatter(RaftClusterOptions options, int silent, int present) {
    int expected = options.getExpectedNodes();
    return present >= expected
      && (options.getDns().isEmpty() ? expected > 0 || silent < present : expected == 1 || silent < expected);
  }

  /** How long to wait for more nodes: with DNS, a member may not be listed yet. */
  private long patience(RollCall roll) {
    RaftClusterOptions options = self.options();
    boolean allThere = options.getExpectedNodes() > 0 || self.binding().onLoopback()
      || options.getDns().isEmpty() && roll.answers().size() == roll.asked().size();
    return allThere ? 0 : self.timing().founding();
  }
}
