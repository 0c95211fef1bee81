package io.rafty.vertx.cluster;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.cluster.Presence.Seat;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The Raft group of maps, counters and locks. It has a log and connections of its own, so that large maps do not hold
 * up the event bus. The first node that needs it founds it; then every node keeps a replica.
 */
final class DataGroup implements Group.Owner<SharedStateMachine> {

  static final String NAME = "data";

  /** With so many voters, the data outlives any one node. */
  private static final int SAFE_VOTERS = 3;

  private static final int MOST_WAITING = 65_536;

  /** More than a cluster can use, and few enough that tokens stay exact in JavaScript. */
  private static final long TOKENS_PER_MILLI = 1000;

  private record Caller(long deadline, Promise<RaftSharedData> promise) {
  }

  /** Usable once the tokens are {@code raised}. */
  private record Access(Replica<SharedStateMachine> replica, RaftSharedData data, Future<Void> raised) {
  }

  private final Self self;
  private final Host host;
  private final Supplier<Optional<Replica<Directory>>> directory;
  private final Group<SharedStateMachine> group;
  private final Runnable opened;
  private final Reaper reaper;
  private final boolean durable;
  private final SnapshotRefresh refresh = new SnapshotRefresh();
  private final Deque<Caller> waiting = new ArrayDeque<>();
  /** The nodes without a replica that have answered when this one began to close. */
  private final Set<String> alive = new HashSet<>();
  private Optional<Access> access = Optional.empty();
  /** The origin of the data in the folder. */
  private Optional<String> stored = Optional.empty();
  private long nextResume;
  private DataPlan plan = DataPlan.NONE;
  /** The cluster from whose directory the plan is. */
  private Optional<ClusterId> plannedBy = Optional.empty();
  private long plannedAt;
  private int nodesAtPlan;
  /** This node founds the group if the plan has this origin, and only once. */
  private String ownOrigin;
  private Future<?> proposal = Future.succeededFuture();
  /** Why no node founds the group, although none has a replica; may be empty. */
  private String obstacle = "";
  private boolean closed;

  /** {@code directory} is empty while the node is not listed. {@code opened} is called when a replica is usable. */
  DataGroup(Self self, Supplier<Optional<Replica<Directory>>> directory, Runnable opened) {
    this.self = self;
    this.host = self.host();
    this.directory = directory;
    this.opened = opened;
    this.durable = !self.options().getDataFolder().isEmpty();
    this.group = new Group<>(NAME, self, durable, this);
    this.reaper = new Reaper(self, dead -> Future.succeededFuture());
    this.ownOrigin = ClusterId.newOrigin(host);
    this.nextResume = host.env().now();
  }

  Group<SharedStateMachine> group() {
    return group;
  }

  /** Also while the replica is reading the folder, or others would conclude that there is no data. */
  Optional<Seat> seat() {
    return group.seat()
      .or(() -> stored.map(origin -> new Seat(NAME, ClusterId.parse(origin), 0, "", "", 0, 0, List.of())));
  }

  /** Reads the data folder, if there is one. */
  Future<?> open() {
    return !durable ? Future.succeededFuture() : host.dataFolder().owner().onSuccess(hard ->
      stored = Optional.of(ClusterId.parse(hard.clusterId()).origin()).filter(origin -> !hard.fresh()));
  }

  /** True if the cluster has no shared data, or this node has an up-to-date copy. */
  boolean ready() {
    return !plan.open() && stored.isEmpty() || usable().isPresent();
  }

  /** The shared data for one operation. Callers are served in order. */
  Future<RaftSharedData> current() {
    if (waiting.isEmpty() && usable().isPresent()) {
      return Future.succeededFuture(usable().get());
    }
    boolean cutOff = !group.hasMajority() && (directory.get().isEmpty() || access.isPresent() && plan.open());
    if (closed || cutOff || foreignFolder().isPresent()) {
      return Future.failedFuture(unavailable());
    }
    if (waiting.size() >= MOST_WAITING) {
      return Future.failedFuture(new RejectedException(RejectedException.Reason.OVERLOADED, MOST_WAITING
        + " calls wait for this node's copy of the shared data: retry later"));
    }
    Caller caller = new Caller(host.env().now() + 2 * self.options().getNodeTimeout(), Promise.promise());
    waiting.add(caller);
    changed();
    return caller.promise.future();
  }

  private Optional<RaftSharedData> usable() {
    return access.filter(open -> !closed && plan.open() && open.raised.succeeded() && open.replica.hasMajority())
      .map(Access::data);
  }

  /** The failure of a node whose folder belongs to another cluster. Only an operator can tell which data to keep. */
  Optional<ClusterException> foreignFolder() {
    return stored.filter(origin -> !plan.equals(DataPlan.NONE) && !origin.equals(plan.origin()))
      .map(origin -> new ClusterException(Reason.DATA_FOLDER, self.options().getDataFolder() + " has other shared data"
        + " than the cluster. To keep the cluster's, move this folder away; to keep this, stop all nodes and move the"
        + " folders with the other data away"));
  }

  ClusterException unavailable() {
    return closed ? ClusterException.left() : foreignFolder().orElseGet(() -> new ClusterException(Reason.NO_MAJORITY,
      "the shared data is not available: " + trouble() + (group.note().isEmpty() ? "" : " (" + group.note() + ")")));
  }

  private String trouble() {
    if (group.replica().isEmpty()) {
      return obstacle.isEmpty() ? ClusterException.noMajority().getMessage() : obstacle;
    }
    Replica<SharedStateMachine> own = group.replica().get();
    Configuration members = own.configuration();
    if (own.hasMajority() || members.voters().isEmpty()
      || !own.established() && own.node().state().leaderId().isPresent()) {
      return "it is still being copied between the nodes; retry later";
    }
    return "this node reaches no majority of its voters, last seen at " + members.everybody().stream()
      .filter(member -> members.isVoter(member.id())).map(Replica::nodeAddress).toList()
      + "; retry later, and check the network and those nodes";
  }

  void tick() {
    // No plan can be opened during an outage, so that time does not count.
    plannedAt = directory.get().isEmpty() ? host.env().now() : plannedAt;
    access = access.map(open -> open.raised.failed() ? raiseTokens(open.replica, open.data) : open);
    changed();
    if (!plan.equals(DataPlan.NONE) || !waiting.isEmpty() || group.replica().isPresent()) {
      group.tick();
    }
    group.replica().filter(own -> !durable).ifPresent(own -> reaper.tick(own, List::of));
    group.replica().filter(own -> !durable).ifPresent(refresh::tick);
    while (!waiting.isEmpty() && waiting.peek().deadline <= host.env().now()) {
      waiting.remove().promise.fail(unavailable());
    }
  }

  @Override
  public void changed() {
    if (closed) {
      return;
    }
    directory.get().ifPresent(nodes -> {
      if (bringsDataInto(nodes)) {
        offerData();
      } else {
        follow(nodes);
      }
    });
    Optional<Replica<SharedStateMachine>> own = group.replica()
      .filter(replica -> replica.established() && accepts(replica.cluster()));
    if (!access.map(Access::replica).equals(own)) {
      // When a replica stops, its data closes by itself, and the holders of locks have the rest of the lease to stop.
      access.filter(old -> group.replica().equals(Optional.of(old.replica))).ifPresent(old -> old.data.close());
      access = own.map(replica -> raiseTokens(replica, RaftSharedData.create(host.env(), replica.node(), options())));
    }
    while (!waiting.isEmpty() && usable().isPresent()) {
      waiting.remove().promise.complete(usable().get());
    }
  }

  private SharedDataOptions options() {
    SharedDataOptions options = new SharedDataOptions(self.options().getSharedData());
    return options.getHolderName().isEmpty() ? options.setHolderName(self.id() + " at " + self.address()) : options;
  }

  /**
   * A database remembers the tokens of earlier clusters: from before a full stop, or from the other side of a cut. It
   * would refuse all holders of this one, unless tokens follow the wall clock.
   */
  private Access raiseTokens(Replica<SharedStateMachine> replica, RaftSharedData data) {
    return new Access(replica, data, data.raiseTokens(host.wallClock() * TOKENS_PER_MILLI)
      .onSuccess(raised -> host.env().execute(opened)));
  }

  /** When clusters merge, the data of the one that stays is kept. Only if it has none, that of the other one is. */
  private boolean bringsDataInto(Replica<Directory> nodes) {
    return !plannedBy.equals(Optional.of(nodes.cluster())) && nodes.machine().dataPlan().equals(DataPlan.NONE)
      && group.replica().filter(own -> own.counts() && accepts(own.cluster())).isPresent();
  }

  /**
   * The cluster must not come to wait for a few nodes that may be gone. So data in memory is opened only when it has
   * enough voters, like new data; and data on disks, which is never replaced, is offered only with a majority.
   */
  private void offerData() {
    if (!durable || group.hasMajority()) {
      propose(DataPlan.NONE, new DataPlan(plan.origin(), durable));
    }
  }

  private void follow(Replica<Directory> nodes) {
    plannedBy = Optional.of(nodes.cluster());
    boolean news = !plan.equals(nodes.machine().dataPlan());
    if (news) {
      plan = nodes.machine().dataPlan();
      plannedAt = host.env().now();
      nodesAtPlan = addresses().size();
      // A node that is starting fails with this message instead.
      foreignFolder().filter(foreign -> access.isPresent())
        .ifPresent(foreign -> host.log(Env.Level.WARNING, foreign.getMessage()));
    }
    Optional<String> held = stored.or(() -> group.seat().map(seat -> seat.cluster().origin()));
    stored = held.filter(origin -> durable);
    // also after a failure of the disk: the others may be unable to elect a leader without this replica
    if (stored.isPresent() && group.vacant() && host.env().now() >= nextResume) {
      nextResume = host.env().now() + self.options().getNodeTimeout();
      group.resume(addresses());
    }
    if (plan.equals(DataPlan.NONE) && stored.isPresent()) {
      propose(plan, new DataPlan(stored.get(), true));
    } else if (held.filter(origin -> !origin.equals(plan.origin())).isPresent()) {
      group.abandon("the cluster has other shared data, which replaces that of this node");
    } else if (plan.origin().equals(ownOrigin) && group.vacant()) {
      ownOrigin = ClusterId.newOrigin(host);
      group.found(plan.origin());
    } else if (!plan.open() && group.replica().filter(own -> isSafe(own, nodes)).isPresent()) {
      // Until its configuration is committed, the group would still die with its founder.
      proposeAfter(group.replica().get()::commitConfiguration, plan, new DataPlan(plan.origin(), true));
    } else if (!durable && (needsNewData() || stalled() && group.replica().isPresent())) {
      propose(plan, new DataPlan(ownOrigin, false));
    } else if (news) {
      group.tick();
    }
  }

  private boolean needsNewData() {
    return !waiting.isEmpty() && (plan.equals(DataPlan.NONE) || stalled());
  }

  /** True if the founder seems to have died. It has acknowledged nothing in this cluster. */
  private boolean stalled() {
    return !plan.open() && host.env().now() - plannedAt > self.options().getNodeTimeout() * 3 / 2
      && group.replica().flatMap(own -> own.node().state().leaderId()).isEmpty();
  }

  private boolean isSafe(Replica<SharedStateMachine> own, Replica<Directory> nodes) {
    return own.hasMajority() && !own.configuration().joint() && own.configuration().voters().size()
      >= Math.min(Math.min(SAFE_VOTERS, self.options().getMaxVoters()), nodes.machine().nodes().size());
  }

  private void propose(DataPlan expected, DataPlan next) {
    proposeAfter(Future::succeededFuture, expected, next);
  }

  private void proposeAfter(Supplier<Future<?>> first, DataPlan expected, DataPlan next) {
    directory.get().filter(nodes -> proposal.isComplete()).ifPresent(nodes -> proposal = first.get()
      .compose(done -> nodes.node().request(new Command.Plan(expected, next).toJson().toBuffer()))
      .compose(decided -> nodes.confirm()));
  }

  /** Begins with empty data only if every node has answered that it has none. */
  @Override
  public void called(RollCall roll) {
    if (durable) {
      group.reseed(roll.answers().keySet().stream().filter(address -> !address.equals(self.address())
        && roll.answers().get(address).seat(NAME).filter(seat -> accepts(seat.cluster())).isPresent()).toList());
    }
    boolean nowhere = group.vacant() && stored.isEmpty() && roll.seats(NAME).findAny().isEmpty()
      && directory.get().isPresent() && roll.answers().keySet().containsAll(addresses());
    obstacle = nowhere ? reasonNotToBegin() : "";
    if (nowhere && obstacle.isEmpty() && (plan.open() || needsNewData())) {
      if (plan.open()) {
        host.log(Env.Level.WARNING, "all nodes that had the shared data are gone: it begins empty");
      }
      propose(plan, new DataPlan(ownOrigin, false));
    }
  }

  /** Absent nodes may have the data on their disks, or still grant its locks behind a cut network. */
  private String reasonNotToBegin() {
    RaftClusterOptions options = self.options();
    boolean founderAway = durable && addresses().size() < nodesAtPlan;
    if (founderAway || plan.open() && (durable || options.getOnLostMajority() == OnLostMajority.WAIT)) {
      return "all nodes that have it are away. If they are gone for good, stop all others and start them again";
    }
    int needed = options.getExpectedNodes() > 0 ? options.getExpectedNodes() : options.getPeers().size() / 2 + 1;
    return !durable || addresses().size() >= needed ? "" : "the data folders of the running nodes are empty, but those"
      + " of others may not be. Start " + needed + " nodes, or lower option 'expectedNodes'";
  }

  @Override
  public void tune(RaftOptions options) {
    long logBytes = Math.max(options.getSnapshots().getLogBytes(),
      SnapshotRefresh.logBytes(self.options().getSharedData()));
    options.setSnapshots(new SnapshotOptions().setLogBytes(logBytes));
  }

  @Override
  public SharedStateMachine newMachine() {
    return SharedStateMachine.create();
  }

  @Override
  public Future<List<String>> candidates() {
    return Future.succeededFuture(addresses());
  }

  private List<String> addresses() {
    return directory.get().stream().flatMap(nodes -> nodes.machine().nodes().stream())
      .map(node -> node.enrolled().address()).toList();
  }

  @Override
  public boolean accepts(ClusterId cluster) {
    return cluster.origin().equals(plan.origin());
  }

  /** Waits for the nodes that are joining to enter this group: all others may be about to leave, too. */
  void whenShared(long deadline, Runnable leave) {
    Set<String> holders = group.replica().map(Replica::nodeAddresses).orElse(Set.of());
    host.atMost(self.options().timing().tick(), Future.join(addresses().stream()
      .filter(address -> !durable && !holders.isEmpty() && !holders.contains(address))
      .map(address -> host.ask(address).onSuccess(there -> alive.add(there.nodeId()))).toList()))
      .onComplete(asked -> awaitCopies(deadline, leave));
  }

  private void awaitCopies(long deadline, Runnable leave) {
    long rest = deadline - host.env().now();
    if (rest > 0 && directory.get().filter(this::lacksCopies).isPresent()) {
      host.env().schedule(Math.min(rest, self.options().timing().tick() / 10), () -> awaitCopies(deadline, leave));
    } else {
      leave.run();
    }
  }

  /** A node that this group has removed is dead or leaving, unless it answers: then it may be on its way back. */
  private boolean lacksCopies(Replica<Directory> nodes) {
    return !durable && group.replica().filter(own -> own.counts() && own.inContact())
      .filter(own -> !nodes.nodesWithAddress().stream()
        .allMatch(id -> (alive.contains(id) ? own.nodesWithAddress() : own.nodesEver()).contains(id))).isPresent();
  }

  /** Releases this node's locks, then its vote. */
  Future<Void> leave(long millis) {
    Optional<Replica<Directory>> served = directory.get().filter(nodes -> !durable && !lacksCopies(nodes));
    Future<Void> released = usable().map(RaftSharedData::close).orElse(Future.succeededFuture());
    closed = true;
    while (!waiting.isEmpty()) {
      waiting.remove().promise.fail(unavailable());
    }
    return host.atMost(millis / 3, released).compose(over -> group.leave(millis * 2 / 3))
      .compose(gone -> served.filter(nodes -> wasLast()).map(this::endPlan).orElse(Future.succeededFuture()));
  }

  private boolean wasLast() {
    return group.replica().filter(own -> accepts(own.cluster())
      && own.configuration().everybody().stream().allMatch(member -> member.id().equals(own.id()))).isPresent();
  }

  /** All nodes have stopped. One that starts in this moment may inherit the directory, and must not wait for them. */
  private Future<Void> endPlan(Replica<Directory> nodes) {
    return nodes.node().request(new Command.Plan(plan, DataPlan.NONE).toJson().toBuffer()).mapEmpty();
  }
}
