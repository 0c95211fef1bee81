package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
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

  private record Caller(long deadline, Promise<RaftSharedData> promise) {
  }

  private record Access(Replica<SharedStateMachine> replica, RaftSharedData data) {
  }

  private final Self self;
  private final Host host;
  private final Supplier<Optional<Replica<Directory>>> directory;
  private final Group<SharedStateMachine> group;
  private final Reaper reaper;
  private final boolean durable;
  private final Deque<Caller> waiting = new ArrayDeque<>();
  private Optional<Access> access = Optional.empty();
  /** The origin of the data that the folder had at the start. */
  private Optional<String> stored = Optional.empty();
  private boolean resumed;
  private DataPlan plan = DataPlan.NONE;
  private long plannedAt;
  /** This node founds the group if the plan has this origin, and only once. */
  private String ownOrigin;
  private Future<?> proposal = Future.succeededFuture();
  private boolean closed;

  /** {@code directory} is empty while the node is not listed. */
  DataGroup(Self self, Supplier<Optional<Replica<Directory>>> directory) {
    this.self = self;
    this.host = self.host();
    this.directory = directory;
    this.durable = !self.options().getDataFolder().isEmpty();
    this.group = new Group<>(NAME, self, durable, this);
    this.reaper = new Reaper(self, dead -> Future.succeededFuture());
    this.ownOrigin = ClusterId.newOrigin(host);
  }

  Group<SharedStateMachine> group() {
    return group;
  }

  /** Reads the data folder, if there is one. */
  Future<?> open() {
    return !durable ? Future.succeededFuture() : host.dataFolder().owner().onSuccess(hard ->
      stored = Optional.of(ClusterId.parse(hard.clusterId()).origin()).filter(origin -> !hard.fresh()));
  }

  /** True if the cluster has no shared data, or this node has an up-to-date copy. */
  boolean ready() {
    return !plan.open() || usable().isPresent();
  }

  /** The shared data for one operation. Callers are served in order. */
  Future<RaftSharedData> current() {
    if (waiting.isEmpty() && usable().isPresent()) {
      return Future.succeededFuture(usable().get());
    }
    boolean cutOff = !group.hasMajority() && (directory.get().isEmpty() || access.isPresent() && plan.open());
    if (closed || cutOff || waiting.size() >= MOST_WAITING) {
      return Future.failedFuture(unavailable());
    }
    Caller caller = new Caller(host.env().now() + 2 * self.options().getNodeTimeout(), Promise.promise());
    waiting.add(caller);
    changed();
    return caller.promise.future();
  }

  private Optional<RaftSharedData> usable() {
    return access.filter(open -> !closed && plan.open() && open.replica.hasMajority()).map(Access::data);
  }

  private ClusterException unavailable() {
    if (closed) {
      return ClusterException.left();
    }
    if (durable && group.seat().filter(seat -> !plan.equals(DataPlan.NONE) && !accepts(seat.cluster())).isPresent()) {
      return new ClusterException(Reason.DATA_FOLDER, self.options().getDataFolder() + " has other shared data than"
        + " the cluster: stop the nodes with the unwanted data, and move their folders away");
    }
    return new ClusterException(Reason.NO_MAJORITY, ClusterException.noMajority().getMessage()
      + (group.note().isEmpty() ? "" : " (" + group.note() + ")"));
  }

  void tick() {
    changed();
    if (!plan.equals(DataPlan.NONE) || !waiting.isEmpty() || group.replica().isPresent()) {
      group.tick();
    }
    group.replica().filter(own -> !durable).ifPresent(own -> reaper.tick(own, List::of));
    while (!waiting.isEmpty() && waiting.peek().deadline <= host.env().now()) {
      waiting.remove().promise.fail(unavailable());
    }
  }

  @Override
  public void changed() {
    if (closed) {
      return;
    }
    directory.get().ifPresent(this::follow);
    Optional<Replica<SharedStateMachine>> own = group.replica()
      .filter(replica -> replica.established() && accepts(replica.cluster()));
    if (!access.map(Access::replica).equals(own)) {
      access.ifPresent(old -> old.data.close());
      access = own.map(replica -> new Access(replica,
        RaftSharedData.create(host.env(), replica.node(), self.options().getSharedData())));
    }
    while (!waiting.isEmpty() && usable().isPresent()) {
      waiting.remove().promise.complete(usable().get());
    }
  }

  private void follow(Replica<Directory> nodes) {
    boolean news = !plan.equals(nodes.machine().dataPlan());
    if (news) {
      plan = nodes.machine().dataPlan();
      plannedAt = host.env().now();
    }
    if (stored.isPresent() && !resumed) {
      resumed = true;
      group.resume(addresses());
    }
    Optional<String> held = group.seat().map(seat -> seat.cluster().origin()).or(() -> stored);
    boolean stalled = !plan.open() && host.env().now() - plannedAt > self.options().getNodeTimeout() * 3 / 2;
    if (plan.equals(DataPlan.NONE) && held.isPresent()) {
      propose(new DataPlan(held.get(), true));
    } else if (held.filter(origin -> !origin.equals(plan.origin())).isPresent()) {
      group.abandon("the cluster has other shared data, which replaces that of this node");
    } else if (plan.origin().equals(ownOrigin) && group.vacant()) {
      ownOrigin = ClusterId.newOrigin(host);
      group.found(plan.origin());
    } else if (!plan.open() && group.replica().filter(own -> isSafe(own, nodes)).isPresent()) {
      propose(new DataPlan(plan.origin(), true));
    } else if (!durable && !waiting.isEmpty() && (plan.equals(DataPlan.NONE) || stalled)) {
      propose(new DataPlan(ownOrigin, false));
    } else if (news) {
      group.tick();
    }
  }

  private boolean isSafe(Replica<SharedStateMachine> own, Replica<Directory> nodes) {
    return own.node().state().isLeader() && own.configuration().voters().size()
      >= Math.min(Math.min(SAFE_VOTERS, self.options().getMaxVoters()), nodes.machine().nodes().size());
  }

  private void propose(DataPlan next) {
    directory.get().filter(nodes -> proposal.isComplete()).ifPresent(nodes -> proposal =
      nodes.node().request(new Command.Plan(plan, next).toJson().toBuffer()).compose(decided -> nodes.confirm()));
  }

  /** Begins with empty data only if every node has answered that it has none. */
  @Override
  public void called(RollCall roll) {
    boolean needed = !waiting.isEmpty() && (plan.equals(DataPlan.NONE) || plan.open());
    if (needed && group.vacant() && stored.isEmpty() && roll.seats(NAME).findAny().isEmpty()
      && roll.answers().keySet().containsAll(addresses())) {
      if (plan.open()) {
        host.log(Env.Level.WARNING, "all nodes that had the shared data are gone: it begins empty");
      }
      propose(new DataPlan(ownOrigin, false));
    }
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

  /** Releases this node's locks, then its vote. */
  Future<Void> leave(long millis) {
    Future<Void> released = usable().map(RaftSharedData::close).orElse(Future.succeededFuture());
    closed = true;
    while (!waiting.isEmpty()) {
      waiting.remove().promise.fail(unavailable());
    }
    return host.atMost(millis / 3, released).compose(over -> group.leave(millis * 2 / 3));
  }
}
