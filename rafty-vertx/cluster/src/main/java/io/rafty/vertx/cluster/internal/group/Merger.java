package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Brings together clusters that were founded apart: the nodes of one move to the other, which outranks it. */
final class Merger {

  private final Self self;
  private final String group;
  private final Predicate<ClusterId> accepts;
  private String lastWarning = "";

  Merger(Self self, String group, Predicate<ClusterId> accepts) {
    this.self = self;
    this.group = group;
    this.accepts = accepts;
  }

  /** Leaves out nodes that differ from this one in having a data folder: a mixed group would not survive a stop. */
  RollCall amongAlike(RollCall roll) {
    Map<String, RollCallResponse> alike = new TreeMap<>(roll.answers());
    alike.values().removeIf(other -> other.durable() != self.durable());
    roll.answers().keySet().stream()
      .filter(address -> !alike.containsKey(address) && roll.answers().get(address).replicaIn(group).isPresent())
      .findFirst().ifPresent(address -> warn(address, "only one of the two clusters has option 'dataFolder': set it on"
        + " all nodes or on none"));
    return new RollCall(roll.begin(), roll.asked(), alike, roll.strangers(), roll.refusals(), roll.silent(),
      roll.closed());
  }

  /** Nodes of a cluster that should give way may not discover this one, whose nodes need not be among their peers. */
  void invite(Replica<?> own, RollCall roll) {
    roll.answers().forEach((address, there) -> there.replicaIn(group)
      .filter(seat -> own.hasMajority() && accepts.test(seat.cluster()) && own.seat(group).outranks(seat))
      .ifPresent(outranked -> self.host().askThrough(address, self.address())));
  }

  /** A leader admits only a node that it reaches. Without that proof, this node could end up in no cluster at all. */
  Future<Boolean> isReachedBy(String leader) {
    Future<String> reached = self.host().askThrough(leader, self.address()).map(RollCallResponse::nodeId);
    return self.host().atMost(self.timing().answer(), reached).map(over -> self.id().equals(reached.result()))
      .onSuccess(proved -> {
        if (!proved) {
          warn(leader, "that node and this node at " + self.address() + " cannot reach each other: check the firewall,"
            + " and options 'publicHost', 'publicPort' and 'security' on both. The clusters merge once the nodes can"
            + " connect");
        }
      });
  }

  /** The other members should move at once too: until then, they miss the consumers of those that have moved. */
  void takeAlong(Replica<?> own, String leader) {
    own.nodeAddresses().stream().filter(fellow -> !fellow.equals(self.address())).sorted()
      .forEach(fellow -> self.host().askThrough(fellow, leader));
  }

  private void warn(String address, String obstacle) {
    String warning = "there is a second cluster at " + address + ", but " + obstacle;
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      self.host().log(Env.Level.WARNING, warning);
    }
  }
}
