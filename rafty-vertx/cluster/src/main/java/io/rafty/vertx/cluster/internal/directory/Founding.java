package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.group.RollCall;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.options.Hosts;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether a node that has found no cluster founds one: only the new node with the smallest address does, once
 * all addresses have answered that they are in none. Behind a silent one may be a cluster, so time alone never proves
 * it dead: the options must say that the silent ones are too few to matter.
 */
public final class Founding {

  private final Self self;
  /** By address: since when nothing has been heard from there. */
  private final Map<String, Long> silentSince = new TreeMap<>();
  private Set<String> answering = Set.of();
  private Set<String> present = Set.of();
  private long unchangedSince;

  public Founding(Self self) {
    this.self = self;
  }

  /** A node has called from this host. It is alive, even if a firewall keeps this one from calling back. */
  public void heardFrom(String callerHost) {
    String prefix = Hosts.address(callerHost, 0).replaceFirst("0$", "");
    if (answering.stream().noneMatch(address -> address.startsWith(prefix))) {
      silentSince.keySet().removeIf(address -> address.startsWith(prefix));
    }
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
    answering = roll.answers().keySet();
    silentSince.keySet().retainAll(roll.silent());
    roll.silent().forEach(address -> silentSince.putIfAbsent(address, now));
    if (roll.seats(Directory.GROUP).findAny().isPresent()) {
      return Optional.of("the cluster at " + roll.answers().keySet() + " has no majority: see the logs of its nodes");
    }
    if (!roll.refusals().isEmpty()) {
      return Optional.of(roll.refusals().get(0));
    }
    if (!present.contains(self.id())) {
      return Optional.of("no cluster answers at " + roll.asked() + ", and only a node at one of these addresses can"
        + " found one. " + (options.getDns().isEmpty()
        ? "This node listens on port " + self.host().port() + ": check option 'port', or add this node to 'peers'"
        : "In Kubernetes, the Service must be headless, with publishNotReadyAddresses"));
    }
    if (present.size() < options.getExpectedNodes()) {
      return Optional.of("only the nodes at " + roll.answers().keySet() + " answer, and option 'expectedNodes' is "
        + options.getExpectedNodes());
    }
    if (mayHideACluster(roll, wasMember)) {
      return Optional.of("it waits for " + roll.silent() + ", where a cluster may be: check the firewall or network"
        + " policy. If these are dead, " + (options.getDns().isEmpty()
        ? "take them out of 'peers', or set option 'expectedNodes' to " + present.size()
        : "take them out of DNS, or set option 'expectedNodes' to " + (roll.silent().size() + 1)));
    }
    long wait = waitForSilent(wasMember);
    if (silentSince.values().stream().anyMatch(since -> now - since < wait)) {
      return Optional.of("it waits for " + roll.silent() + ", where a cluster may be: check the firewall or network"
        + " policy. An address counts as dead when it has been silent for " + wait + " ms");
    }
    Optional<String> smaller = roll.answers().entrySet().stream().filter(answer -> answer.getValue().founds())
      .findFirst().filter(answer -> !answer.getValue().nodeId().equals(self.id())).map(Map.Entry::getKey);
    return smaller.map(address -> "the node at " + address + " has not founded the cluster: see its log")
      .or(() -> Optional.of("nodes keep coming and going").filter(why -> now - unchangedSince < patience(roll)));
  }

  /**
   * True if the silent addresses may be the running application, and these nodes new ones that are locked out: if they
   * became ready, the old ones could be stopped with all data. DNS lists any number of new nodes, so only {@code
   * expectedNodes} tells how many an application has; a fixed list tells it by itself.
   */
  private boolean mayHideACluster(RollCall roll, boolean wasMember) {
    RaftClusterOptions options = self.options();
    if (roll.silent().isEmpty() || isHasty(wasMember)) {
      return false;
    }
    return options.getDns().isEmpty() ? options.getExpectedNodes() == 0 && roll.silent().size() >= present.size()
      : roll.silent().size() >= options.getExpectedNodes();
  }

  private boolean isHasty(boolean wasMember) {
    return wasMember || self.continues();
  }

  /** The other half of the join timeout is for founding the cluster, and for nodes that have started earlier. */
  private long waitForSilent(boolean wasMember) {
    RaftClusterOptions options = self.options();
    return Math.min(options.getJoinTimeout() / 2, isHasty(wasMember) ? options.getNodeTimeout() : Long.MAX_VALUE);
  }

  /** How long to wait for more nodes: with DNS, a member may not be listed yet. */
  private long patience(RollCall roll) {
    RaftClusterOptions options = self.options();
    boolean allThere = options.getExpectedNodes() > 0 || self.binding().onLoopback()
      || options.getDns().isEmpty() && roll.answers().size() == roll.asked().size();
    return allThere ? 0 : self.timing().founding();
  }
}
