package io.rafty.vertx.cluster;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.directory.View;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A simulated Vert.x instance: uses its cluster manager as Vert.x does, and shows the judges what it is told. */
final class SimNode implements View.Observer {

  final String id;
  final String address;
  /** The name in the network to which answers go, so that they can be cut apart from requests. */
  final String answersAt;
  final SimHost host;
  final ClusterNode manager;
  /** By address, as the event bus caches them. */
  final Map<String, List<RegistrationInfo>> selectors = new TreeMap<>();
  /** The nodes according to the events. */
  final Set<String> told = new TreeSet<>();

  private final Fleet fleet;
  private Rosters.Reader replica;
  private Optional<ClusterId> certainOf = Optional.empty();
  private Configuration lastConfirmed = Configuration.NONE;
  private Optional<String> refusal = Optional.empty();
  private boolean joined;
  private boolean leaving;
  private boolean connected;
  private int isolations;
  private long thawsAt = Long.MIN_VALUE;

  SimNode(Fleet fleet, String id, String address) {
    this.fleet = fleet;
    this.id = id;
    this.address = address;
    this.answersAt = "answers for " + address;
    this.host = new SimHost(fleet, this, this::afterTask);
    this.manager = new ClusterNode(id, host, new RaftClusterOptions(fleet.options), this);
  }

  StateMachines watch(StateMachines machines) {
    replica = fleet.rosters.new Reader(this, (Directory) machines.byName().get(StateMachines.UNNAMED));
    StateMachines watched = StateMachines.of(replica);
    for (String name : machines.byName().keySet()) {
      watched = name.equals(StateMachines.UNNAMED) ? watched : watched.with(name, machines.byName().get(name));
    }
    return watched;
  }

  /** The latest replica of the directory. */
  Rosters.Reader replica() {
    return replica;
  }

  void run(Runnable task) {
    host.env().run(task);
  }

  /** Does work on this node's thread, and lets time pass until it has ended. */
  <T> Future<T> await(Function<SimNode, Future<T>> work) {
    Future<T> result = Future.future(done -> run(() -> work.apply(this).onComplete(done)));
    fleet.await(Guarantee.IN_TIME, 8 * Fleet.NODE_TIMEOUT,
      () -> Optional.of("a call of " + id + " has not ended").filter(open -> !result.isComplete()));
    return result;
  }

  void join() {
    run(() -> manager.join().compose(in -> manager.describe(info())).onComplete(end -> {
      if (fleet.hasCopies() && end.cause() instanceof ClusterException refused
        && refused.reason() == ClusterException.Reason.DATA_FOLDER) {
        refusal = Optional.of(refused.getMessage());
        leave();
      }
      fleet.platform.joinFailed(this, end.cause());
      fleet.check(end.succeeded() || leaving, Guarantee.HEALS, () -> id + " cannot join: " + end.cause());
      joined = end.succeeded();
      host.env().execute(this::work);
    }));
  }

  NodeInfo info() {
    return new NodeInfo(id, 1, null);
  }

  /** The load of the whole fleet does not grow with its size. */
  private void work() {
    if (leaving) {
      return;
    }
    host.env().schedule(1 + fleet.random.nextInt(250 * fleet.nodes().size()), this::work);
    if (fleet.busy() && fleet.random.nextInt(4) == 0) {
      fleet.data.use(this);
    } else if (fleet.busy()) {
      fleet.consumers.use(this);
    }
  }

  void leave() {
    fleet.happens("leaves", this);
    leaving = true;
    BooleanSupplier led = fleet.voters.staysLed();
    long begin = fleet.now();
    boolean dataElects = fleet.data.inUse() && fleet.leader(DataGroup.NAME).isEmpty();
    run(() -> inTime("leaving", fleet.options.getLeaveTimeout(), beginToLeave()).onComplete(left -> {
      fleet.world.tell(id + " has left");
      fleet.check(!joined || !fleet.gentle() || !led.getAsBoolean() || fleet.rosters.removals(this) > 0,
        Guarantee.NO_STALE_CONSUMER, () -> id + " has left, and is still listed");
      boolean calm = fleet.gentle() && led.getAsBoolean() && !dataElects && !fleet.deathMayDelay(begin);
      fleet.check(!calm || fleet.now() - begin < 1000, Guarantee.IN_TIME,
        () -> "leaving has taken " + id + " " + (fleet.now() - begin) + " ms without an election");
      fleet.end(this);
    }));
  }

  private Future<Void> beginToLeave() {
    fleet.observer.accept(this);
    return manager.leave();
  }

  <T> Future<T> inTime(String what, long millis, Future<T> work) {
    long begin = fleet.now();
    host.atMost(millis + 1, work).onComplete(over -> fleet.check(work.isComplete() || !awakeSince(begin),
      Guarantee.IN_TIME, () -> what + " takes " + id + " more than " + millis + " ms"));
    return work;
  }

  void freeze(long millis) {
    if (!host.env().paused()) {
      fleet.happens("frozen", id + ", for " + millis + " ms");
      thawsAt = fleet.now() + millis;
      host.env().pause();
      fleet.after(millis, host.env()::resume);
    }
  }

  /** Lets all other nodes run while the current task of this node is paused. */
  void freezeWithinTask(long millis) {
    long end = fleet.world.micros() + millis * 1000 - 1;
    freeze(millis);
    boolean eventsLeft = true;
    while (eventsLeft) {
      eventsLeft = fleet.world.step(end);
    }
  }

  boolean awakeSince(long time) {
    return thawsAt < time;
  }

  boolean alive() {
    return fleet.at(address).equals(Optional.of(this));
  }

  /** True if the node tells its operator to choose between its data and the cluster's. */
  boolean setAside() {
    return manager.overview().trouble().contains("keeping its own data without using it");
  }

  /** Why the node does not use its data folder. A node that has found out during its start has exited. */
  Optional<String> refusal() {
    return refusal.or(manager.self().folder()::refusal);
  }

  boolean ready() {
    return alive() && joined && manager.overview().ready();
  }

  boolean joined() {
    return joined;
  }

  boolean leaving() {
    return leaving;
  }

  /** True from the end of the task in which the node has joined or returned, until it reports its isolation. */
  boolean connected() {
    return connected && !leaving;
  }

  /** Tells later whether the node has been connected all the time from now on. */
  BooleanSupplier staysConnected() {
    int before = connected() ? isolations : -1;
    return () -> connected() && isolations == before;
  }

  /** The members of the last confirmed cluster of this node; empty if it has never been in such a cluster. */
  Optional<Configuration> lastConfirmed() {
    return Optional.of(lastConfirmed).filter(members -> !members.voters().isEmpty());
  }

  private void afterTask() {
    fleet.observer.accept(this);
    if (host.state(Directory.GROUP).filter(state -> !state.configuration().equals(lastConfirmed)).isPresent()) {
      manager.replicas().filter(own -> own.machine() instanceof Directory && own.counts() && !own.inDoubt())
        .forEach(own -> lastConfirmed = own.configuration());
    }
    if (!connected && !leaving && manager.view().connected()) {
      connected = true;
      if (isolations == 0) {
        told.addAll(manager.view().now().nodes());
      }
      replica.connected();
    }
    if (!fleet.data.mayBeApart() && !manager.cluster().equals(certainOf)) {
      certainOf = manager.cluster();
      certainOf.ifPresent(this::checkAlone);
    }
  }

  /** HA verticles run wherever a node is certain of its cluster. One that has stood still needs a moment to notice. */
  private void checkAlone(ClusterId own) {
    fleet.staying().stream().filter(other -> other.awakeSince(fleet.now() - Fleet.NODE_TIMEOUT / 10))
      .forEach(other -> fleet.check(other.manager.cluster().orElse(own).equals(own), Guarantee.ONE_CLUSTER,
        () -> id + " and " + other + " would run HA verticles in different clusters"));
  }

  @Override
  public void nodeChanged(String nodeId, boolean added, List<String> after) {
    if (leaving) {
      return;
    }
    fleet.check(added ? told.add(nodeId) : told.remove(nodeId), Guarantee.SAME_EVENTS,
      () -> id + " hears twice that " + nodeId + (added ? " has joined" : " has left"));
    if (nodeId.equals(id) && !added) {
      connected = false;
      isolations++;
      fleet.coverage.count("isolated");
      fleet.check(!fleet.gentle(), Guarantee.MAJORITY, () -> id + " is isolated");
    } else if (connected) {
      replica.reported(nodeId, after);
      if (!added) {
        selectors.values().forEach(all -> fleet.consumers.checkListed(this, all));
      }
    }
  }

  @Override
  public boolean wantsUpdatesFor(String busAddress) {
    return selectors.containsKey(busAddress);
  }

  @Override
  public void registrationsChanged(String busAddress, List<RegistrationInfo> all) {
    selectors.put(busAddress, all);
    fleet.consumers.checkList(this, busAddress, all);
  }

  @Override
  public String toString() {
    return id;
  }
}
