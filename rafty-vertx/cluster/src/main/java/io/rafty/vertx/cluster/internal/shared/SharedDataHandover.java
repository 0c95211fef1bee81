package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.Group;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.cluster.internal.group.Self;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Knows which nodes have yet to take a copy of shared data in memory, and lets a closing node wait for them. */
final class SharedDataHandover {

  private final Self self;
  private final Host host;
  private final Group<?> group;
  private final Supplier<Optional<Replica<Directory>>> directory;
  /** The nodes without a replica that have answered when this one began to close. */
  private final Set<String> alive = new HashSet<>();
  /** Those of them that were not in this cluster then: they are starting, or come back from behind a cut. */
  private final Set<String> coming = new HashSet<>();
  /** The nodes that hold other data, and so take no copy. */
  private final Set<String> aside = new HashSet<>();

  SharedDataHandover(Self self, Group<?> group, Supplier<Optional<Replica<Directory>>> directory) {
    this.self = self;
    this.host = self.host();
    this.group = group;
    this.directory = directory;
  }

  void heard(RollCallResponse there) {
    if (there.aside()) {
      aside.add(there.nodeId());
    } else {
      aside.remove(there.nodeId());
    }
    directory.get().ifPresent(nodes -> aside.removeIf(id -> nodes.machine().node(id).isEmpty()));
  }

  /** The number of nodes that have a copy, or will take one. */
  long takers(Replica<Directory> nodes) {
    List<String> members = group.replica().map(Replica::nodesWithAddress).orElse(List.of());
    return nodes.machine().nodes().stream().filter(node -> members.contains(node.id()) || !aside.contains(node.id()))
      .count();
  }

  /** Runs {@code leave} when all nodes have entered the group, or at the deadline. */
  void await(long deadline, Runnable leave) {
    Set<String> holders = group.replica().map(Replica::nodeAddresses).orElse(Set.of());
    Stream<String> all = Stream.concat(self.fates().discoveredAddresses().stream().sorted(), directory.get().stream()
      .flatMap(nodes -> nodes.machine().nodes().stream()).map(node -> node.enrolled().address()));
    host.atMost(self.timing().tick(), Future.join(all.distinct()
      .filter(address -> !holders.isEmpty() && !holders.contains(address))
      .map(address -> host.ask(address).onSuccess(this::answered)).toList()))
      .onComplete(asked -> awaitCopies(deadline, leave));
  }

  private void answered(RollCallResponse there) {
    alive.add(there.nodeId());
    heard(there);
    if (there.founds() && !there.aside() && !there.durable() && there.reasonToIgnore(self.options()).isEmpty()
      && directory.get().filter(nodes -> nodes.nodesWithAddress().contains(there.nodeId())).isEmpty()) {
      coming.add(there.nodeId());
    }
  }

  private void awaitCopies(long deadline, Runnable leave) {
    long rest = deadline - host.env().now();
    if (rest > 0 && lacksCopies()) {
      host.env().schedule(Math.min(rest, self.timing().tick() / 10), () -> awaitCopies(deadline, leave));
    } else {
      leave.run();
    }
  }

  /** A node that the group has removed is dead or leaving, unless it answers: then it may be on its way back. */
  private boolean lacksCopies() {
    List<String> listed = directory.get().map(Replica::nodesWithAddress).orElse(List.of());
    return group.replica().filter(own -> own.counts() && own.inContact())
      .filter(own -> !Stream.concat(listed.stream(), coming.stream()).filter(id -> !aside.contains(id))
        .allMatch(id -> (alive.contains(id) ? own.nodesWithAddress() : own.nodesEver()).contains(id))).isPresent();
  }
}
