package io.rafty.vertx.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides whether a node that has found no cluster founds one: only the new node with the smallest address does. */
final class Founding {

  private final Self self;
  private Set<String> present = Set.of();
  private long unchangedSince;

  Founding(Self self) {
    this.self = self;
  }

  /** Why this node must not found a cluster now, in words for an operator; empty if it should. */
  Optional<String> obstacle(RollCall roll) {
    RaftClusterOptions options = self.options();
    long now = self.host().env().now();
    if (!present.equals(roll.present())) {
      present = roll.present();
      unchangedSince = now;
    }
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
    Optional<String> smaller = roll.answers().entrySet().stream().filter(answer -> answer.getValue().founds())
      .findFirst().filter(answer -> !answer.getValue().nodeId().equals(self.id())).map(Map.Entry::getKey);
    return smaller.map(address -> "the node at " + address + " has not founded the cluster: see its log")
      .or(() -> Optional.of("nodes keep coming and going").filter(why -> now - unchangedSince < patience(roll)));
  }

  /** How long to wait for more nodes. A slow node may be a member; with DNS, a member may not be listed yet. */
  private long patience(RollCall roll) {
    RaftClusterOptions options = self.options();
    if (!roll.late().isEmpty()) {
      return options.getNodeTimeout();
    }
    boolean allThere = options.getExpectedNodes() > 0 || options.onLoopback()
      || options.getDns().isEmpty() && roll.answers().size() == roll.asked().size();
    return allThere ? 0 : options.timing().founding();
  }
}
