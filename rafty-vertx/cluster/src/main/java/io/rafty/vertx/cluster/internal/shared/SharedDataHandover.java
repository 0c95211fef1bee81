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

/** Tracks which nodes still need a copy of the in-memory shared data, and lets a closing node wait for them. */
final class SharedDataHandover {

  private final Self self;
  private final Host host;
  private final Group<?> group;
  private final Supplier<Optional<Replica<Directory>>> directory;
  /** The nodes without a replica that responded when this node began to close. */
  private final Set<String> alive = new HashSet<>();
  /** The subset of {@link #alive} that was outside this cluster: nodes that are starting, or were partitioned. */
  private final Set<String> joining = new HashSet<>();
  /** The nodes that hold different data, and so take no copy. */
  private final Set<String> aside = new HashSet<>();

  SharedDataHandover(Self self, Group<?> group, Supplier<Optional<Replica<Directory>>> directory) {
    this.self = self;
    this.host = self.host();
    this.group = group;
    this.directory = directory;
  }

  void heard(RollCallResponse remote) {
    if (remote.aside()) {
      aside.add(remote.nodeId());
    } else {
      aside.remove(remote.nodeId());
    }
    directory.get().ifPresent(nodes -> aside.removeIf(id -> nodes.machine().node(id).isEmpty()));
  }

  /** The number of nodes that have a copy of the shared data, or will take a copy. */
  long takers(Replica<Directory> nodes) {
    List<String> members = group.replica().map(Replica::nodesWithAddress).orElse(List.of());
    return nodes.machine().nodes().stream().filter(node -> members.contains(node.id()) || !aside.contains(node.id()))
      .count();
  }

  /** Runs {@code leave} when all nodes have joined the group, or at the deadline. */
  void await(long deadline, Runnable leave) {
    Set<String> holders = group.replica().map(Replica::nodeAddresses).orElse(Set.of());
    Stream<String> all = Stream.concat(self.fates().discoveredAddresses().stream().sorted(), directory.get().stream()
      .flatMap(nodes -> nodes.machine().nodes().stream()).map(node -> node.enrolled().address()));
    host.atMost(self.timing().tick(), Future.join(all.distinct()
      .filter(address -> !holders.isEmpty() && !holders.contains(address))
      .map(address -> host.ask(address).onSuccess(this::onResponse)).toList()))
      .onComplete(asked -> awaitCopies(deadline, leave));
  }

  private void onResponse(RollCallResponse remote) {
    alive.add(remote.nodeId());
    heard(remote);
    if (remote.founds() && !remote.aside() && !remote.durable() && remote.reasonToIgnore(self.options()).isEmpty()
      && directory.get().filter(nodes -> nodes.nodesWithAddress().contains(remote.nodeId())).isEmpty()) {
      joining.add(remote.nodeId());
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

  /**
   * True if some node still needs a copy. A node that the group has removed is assumed to be dead or leaving, and needs
   * no copy. If that node responds, it does count, since it may be about to rejoin.
   */
  private boolean lacksCopies() {
    List<String> listed = directory.get().map(Replica::nodesWithAddress).orElse(List.of());
    return group.replica().filter(own -> own.counts() && own.inContact())
      .filter(own -> !Stream.concat(listed.stream(), joining.stream()).filter(id -> !aside.contains(id))
        .allMatch(id -> (alive.contains(id) ? own.nodesWithAddress() : own.nodesEver()).contains(id))).isPresent();
  }
}
