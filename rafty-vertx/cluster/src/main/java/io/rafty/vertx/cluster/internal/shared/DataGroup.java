package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.cluster.OnLostMajority;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.cluster.internal.directory.Command;
import io.rafty.vertx.cluster.internal.directory.DataPlan;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.directory.SplitBrainGuard;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.group.Group;
import io.rafty.vertx.cluster.internal.group.Host;
import io.rafty.vertx.cluster.internal.group.Reaper;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.RollCall;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.internal.jobs.JobSession;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The Raft group of maps, counters and locks. It has a log and connections of its own, so that large maps do not hold
 * up the event bus. The first node that needs it founds it; then every node keeps a replica.
 *
 * <p>The directory's {@link DataPlan} says which data is the cluster's. After a merger, a node may hold other data. It
 * never discards that by itself, except under {@link OnLostMajority#CONTINUE}. The same holds if the data has gone on
 * twice, because living nodes were taken for gone: the older of the two forks is the cluster's.
 */
public final class DataGroup implements Group.Owner<SharedStateMachine> {

  /** How this node stands to the cluster's data. */
  public enum State {
    /** The cluster has no shared data, and this node has none. */
    UNUSED,
    /** The cluster's data has too few voters to be opened. */
    FORMING,
    /** The cluster's data is open, but this node lacks an up-to-date copy, or a majority. */
    WAITING,
    /** Calls go through. */
    SERVING,
    /** This node holds data that is to become the cluster's, which has none or younger. */
    OFFERING,
    /** This node holds data, but the cluster goes on with other. A person must choose. */
    SET_ASIDE,
    /** This node holds other data than the cluster, but there is nothing in it. It takes the cluster's. */
    YIELDING,
    /** This node is leaving. */
    CLOSED
  }

  public static final String NAME = Group.DATA;

  /** With so many voters, the data outlives any one node. */
  private static final int SAFE_VOTERS = 3;

  private static final int MOST_WAITING = 65_536;
  private static final String UNAVAILABLE = "the shared data is not available: ";

  private record Caller(long deadline, Promise<RaftSharedData> promise) {
  }

  private final Self self;
  private final Host host;
  private final Supplier<Optional<Replica<Directory>>> directory;
  private final Group<SharedStateMachine> group;
  private final SplitBrainGuard certainty;
  private final Runnable opened;
  private final Reaper reaper;
  private final boolean durable;
  private final CompactionTrigger refresh = new CompactionTrigger();
  private final Deque<Caller> waiting = new ArrayDeque<>();
  private final SharedDataHandover handover;
  private final LockPause lockPause;
  private Optional<SharedDataSession> access = Optional.empty();
  /** The origin of the data in the folder. */
  private Optional<String> stored = Optional.empty();
  private long nextResume;
  private DataPlan plan = DataPlan.NONE;
  /** The origin of the last plan that was open while this node held no other data: writes to it may be acknowledged. */
  private String used = "";
  /** A cluster of the same origin that was found running beside this node's, and is older. */
  private Optional<ClusterId> elder = Optional.empty();
  /** Until then, calls wait for as long as the start of a node may take. Over once the data has been served. */
  private long startsUntil;
  private long plannedAt;
  private int nodesAtPlan;
  /** Counted in ticks, so that a pause of this process does not count. */
  private long ticksWithoutLeader;
  /** This node founds the group if the plan has this mark, and only once. */
  private String mark;
  private Future<?> proposal = Future.succeededFuture();
  /** Why the cluster's data is not replaced, although no node that responds has a replica; may be empty. */
  private String obstacle = "";
  private String warnedOf = "";
  /** The application has asked for the data. */
  private boolean wanted;
  private boolean closed;

  /** {@code directory} is empty while the node is not listed. {@code opened} is called when a replica is usable. */
  public DataGroup(Self self, Supplier<Optional<Replica<Directory>>> directory, SplitBrainGuard certainty,
                   Runnable opened) {
    this.self = self;
    this.host = self.host();
    this.directory = directory;
    this.certainty = certainty;
    this.opened = opened;
    this.durable = self.durable();
    this.group = new Group<>(NAME, self, durable, this);
    this.reaper = new Reaper(self, dead -> Future.succeededFuture());
    this.handover = new SharedDataHandover(self, group, directory);
    this.lockPause = new LockPause(self);
    this.mark = ClusterId.newOrigin(host);
    this.nextResume = host.env().now();
    this.startsUntil = nextResume + self.options().getJoinTimeout();
  }

  public Group<SharedStateMachine> group() {
    return group;
  }

  /** Also while the replica is reading the folder, or others would conclude that there is no data. */
  public Optional<ReplicaInfo> seat() {
    return group.seat()
      .or(() -> stored.map(origin -> ReplicaInfo.reserved(NAME, ClusterId.parse(origin))));
  }

  /** Reads the data folder, if there is one. */
  public Future<?> open() {
    return !durable ? Future.succeededFuture() : self.folder().read().onSuccess(hard ->
      stored = Optional.of(ClusterId.parse(hard.clusterId()).origin()).filter(origin -> !hard.fresh()));
  }

  public State state() {
    if (closed) {
      return State.CLOSED;
    }
    if (self.folder().refusal().isPresent()) {
      return State.SET_ASIDE;
    }
    Optional<String> other = otherData();
    if (other.isPresent()) {
      boolean offers = plan.equals(DataPlan.NONE) || other.get().equals(used) && plan.yieldsTo(used, host.wallClock());
      return isEmpty(offers) ? State.YIELDING : offers ? State.OFFERING : State.SET_ASIDE;
    }
    if (holdsFork()) {
      return isEmpty(false) ? State.YIELDING : State.SET_ASIDE;
    }
    if (!plan.open()) {
      return plan.equals(DataPlan.NONE) ? State.UNUSED : State.FORMING;
    }
    return access.filter(SharedDataSession::usable).isPresent() && isInUse() ? State.SERVING : State.WAITING;
  }

  /** True if the data in memory has no value. Locks count only where they could stay with their holders. */
  private boolean isEmpty(boolean locksCount) {
    return group.replica().filter(own -> !durable && own.hasMajority() && !own.machine().hasValues()
      && !(locksCount && own.machine().hasHolders())).isPresent();
  }

  /** True if the present replica has been up to date, and calls go to it. */
  private boolean isInUse() {
    return group.replica().filter(own -> own.established() && access.filter(open -> open.isAt(own)).isPresent())
      .isPresent();
  }

  /** The origin of the data that this node holds. */
  private Optional<String> held() {
    return stored.or(() -> group.holder().map(own -> own.cluster().origin()));
  }

  /** The same, if that data is not the cluster's, and must be kept. */
  private Optional<String> otherData() {
    return held().filter(origin -> !origin.equals(plan.origin()) && (durable || origin.equals(used)));
  }

  private boolean holdsFork() {
    return elder.filter(older -> group.holder().filter(own -> older.precedes(own.cluster())).isPresent()).isPresent();
  }

  public boolean holdsOtherData() {
    return (otherData().isPresent() || holdsFork()) && state() != State.YIELDING;
  }

  /** True if this node has an up-to-date copy; or if there is no shared data, and none is wanted that cannot begin. */
  public boolean ready() {
    return switch (state()) {
      case UNUSED, FORMING -> stored.isEmpty() && !(wanted && certainty.splitBrainRisk().isPresent());
      case SERVING -> true;
      case WAITING, OFFERING, SET_ASIDE, YIELDING, CLOSED -> false;
    };
  }

  /** True while a new replica gets its data. It knows no voters until its first snapshot has arrived. */
  public boolean isCopying() {
    return group.replica().filter(own -> !own.established() && (own.node().state().leaderId().isPresent()
      || !durable && own.configuration().voters().isEmpty())).isPresent();
  }

  /** The shared data for one operation. Callers are served in order. */
  public Future<RaftSharedData> current() {
    wanted = true;
    Optional<RaftSharedData> data = waiting.isEmpty() ? usable() : Optional.empty();
    if (data.isPresent()) {
      return Future.succeededFuture(data.get());
    }
    if (closed || isCutOff() || state() == State.SET_ASIDE) {
      return Future.failedFuture(unavailable());
    }
    if (waiting.size() >= MOST_WAITING) {
      return Future.failedFuture(new RejectedException(RejectedException.Reason.OVERLOADED, MOST_WAITING
        + " calls are waiting for this node's copy of the shared data: retry later"));
    }
    // A verticle that uses the data in its start must not fail shortly before the options allow that: its node would
    // exit, and be one more silent address for which the others wait.
    long patience = 2 * self.options().getNodeTimeout()
      + (!plan.open() && certainty.resolvesBeforeTimeout() ? self.options().getJoinTimeout() / 2 : 0);
    Caller caller = new Caller(Math.max(startsUntil, host.env().now() + patience), Promise.promise());
    waiting.add(caller);
    changed();
    return caller.promise.future();
  }

  /**
   * True if calls should fail instead of waiting. A replica that hears its leader is only behind, and an overloaded
   * replica may miss heartbeats, so the leader must have been unknown for as long as two elections take.
   */
  private boolean isCutOff() {
    boolean leaderless = !knowsLeader() && ticksWithoutLeader * self.timing().tick() > 2 * self.timing().answer();
    return !group.hasMajority() && (directory.get().isEmpty()
      || leaderless && isInUse() && plan.open() && group.replica().filter(Replica::hadMajorityLately).isEmpty());
  }

  private boolean knowsLeader() {
    return group.replica().flatMap(own -> own.node().state().leaderId()).isPresent();
  }

  /** For how many more milliseconds no lock may be granted. */
  public long locksBarredFor() {
    return lockPause.remainingMillis();
  }

  /** The session for reading or changing the status of a periodic job, which needs no lock. */
  public Future<JobSession> jobSession() {
    return current().map(serving -> access.orElseThrow().jobs());
  }

  /** The session for a round of a periodic job. As a request for a lock does, it waits while locks are paused. */
  public Future<JobSession> forJobs() {
    return current().compose(serving -> {
      long barred = locksBarredFor();
      return barred == 0 ? Future.succeededFuture(access.orElseThrow().jobs())
        : Future.<Void>future(over -> host.env().schedule(barred, over::complete)).compose(over -> forJobs());
    });
  }

  /** Depends on the clock, so two calls in a row can have different results. */
  private Optional<RaftSharedData> usable() {
    return access.filter(open -> state() == State.SERVING).map(SharedDataSession::data);
  }

  public ClusterException unavailable() {
    return switch (state()) {
      case CLOSED -> ClusterManagerExceptions.left();
      case SET_ASIDE -> setAside();
      default -> new ClusterException(Reason.NO_MAJORITY, trouble()
        + (group.note().isEmpty() ? "" : " (" + group.note() + ")"));
    };
  }

  /** Only a person can tell which data to keep. */
  private ClusterException setAside() {
    if (self.folder().refusal().isPresent()) {
      return new ClusterException(Reason.DATA_FOLDER, self.folder().refusal().get());
    }
    if (durable) {
      return new ClusterException(Reason.DATA_FOLDER, self.options().getDataFolder() + " contains different shared data"
        + " than the cluster. To keep the cluster's data, move this folder away; to keep this folder's data instead,"
        + " stop all nodes and move away the folders with the other data");
    }
    return new ClusterException(Reason.DATA_SET_ASIDE, !obstacle.isEmpty()
      ? obstacle + ". Two clusters with shared data have merged, and until then this node is keeping its own data"
      + " without using it"
      : "two clusters with shared data have merged, and this node is keeping its own data without using it. To discard"
      + " that data, restart the nodes that report this message while others are ready; to discard the other data"
      + " instead, close the nodes that are ready, and start no new nodes");
  }

  private String trouble() {
    if (!plan.open() && certainty.splitBrainRisk().isPresent()) {
      return certainty.splitBrainRisk().get();
    }
    if (group.replica().isEmpty()) {
      return !obstacle.isEmpty() ? obstacle
        : certainty.splitBrainRisk().filter(why -> !durable)
          .orElse(UNAVAILABLE + ClusterManagerExceptions.noMajority().getMessage());
    }
    Replica<SharedStateMachine> own = group.replica().get();
    Configuration members = own.configuration();
    if (own.hasMajority() || members.voters().isEmpty() || isCopying()) {
      return UNAVAILABLE + "it is still being copied between the nodes; retry later";
    }
    return group.obstacle().orElseGet(() -> UNAVAILABLE + "this node cannot reach a quorum of its voters, last seen at "
      + members.everybody().stream().filter(member -> members.isVoter(member.id())).map(Replica::nodeAddress).toList()
      + "; check the network, and " + (durable ? "start the nodes that have those voters' data folders"
      : "retry later"));
  }

  public void tick() {
    // No plan can be opened during an outage, so that time does not count.
    plannedAt = directory.get().isEmpty() ? host.env().now() : plannedAt;
    ticksWithoutLeader = knowsLeader() ? 0 : ticksWithoutLeader + 1;
    access.ifPresent(SharedDataSession::tick);
    changed();
    // A node without a replica may bring data, which should be in service before the first write to this.
    if (isEmpty(true) && addresses().size() > group.replica().orElseThrow().configuration().members().size()) {
      group.surveySoon();
    }
    if (!plan.equals(DataPlan.NONE) || !waiting.isEmpty() || group.replica().isPresent()) {
      group.tick();
    }
    group.replica().filter(own -> !durable).ifPresent(own -> reaper.tick(own, List::of));
    group.replica().filter(own -> !durable).ifPresent(refresh::tick);
    failWaiting(caller -> caller.deadline <= host.env().now());
  }

  @Override
  public void changed() {
    if (closed) {
      return;
    }
    directory.get().ifPresent(this::follow);
    updateAccess();
    startsUntil = startsUntil > host.env().now() && usable().isPresent() ? host.env().now() : startsUntil;
    while (!waiting.isEmpty()) {
      Optional<RaftSharedData> data = usable();
      if (data.isEmpty()) {
        break;
      }
      waiting.remove().promise.complete(data.get());
    }
    failWaiting(caller -> state() == State.SET_ASIDE);
  }

  private void failWaiting(Predicate<Caller> due) {
    while (!waiting.isEmpty() && due.test(waiting.peek())) {
      waiting.remove().promise.fail(unavailable());
    }
  }

  /** Between two replicas, the access stays open: its locks last as long as their lease. */
  private void updateAccess() {
    boolean aside = state() == State.SET_ASIDE;
    Optional<Replica<SharedStateMachine>> own = group.replica();
    if (access.filter(open -> aside || !accepts(open.cluster())
      || own.filter(next -> !open.moveTo(next, group.clusterOf(next)) && next.established()).isPresent()).isPresent()) {
      access.get().close();
      access = Optional.empty();
    }
    access = access.or(() -> own.filter(first -> first.established() && accepts(first.cluster()) && !aside)
      .map(this::beginSession));
  }

  private SharedDataSession beginSession(Replica<SharedStateMachine> first) {
    lockPause.begin(first.cluster());
    return new SharedDataSession(self, first, opened);
  }

  private void follow(Replica<Directory> nodes) {
    boolean news = !plan.equals(nodes.machine().dataPlan());
    if (news) {
      plan = nodes.machine().dataPlan();
      plannedAt = host.env().now();
      nodesAtPlan = addresses().size();
    }
    stored = held().filter(origin -> durable);
    used = plan.open() && held().orElse(plan.origin()).equals(plan.origin()) ? plan.origin() : used;
    // also after a failure of the disk: the others may be unable to elect a leader without this replica
    if (stored.isPresent() && group.vacant() && host.env().now() >= nextResume) {
      nextResume = host.env().now() + self.options().getNodeTimeout();
      group.resume(addresses());
    }
    switch (state()) {
      case OFFERING -> offer(otherData().orElseThrow());
      case SET_ASIDE -> keepAside();
      case YIELDING -> giveUpEmptyData();
      default -> takePart(nodes, news);
    }
  }

  /**
   * The cluster must not come to wait for a few nodes that may be gone. So data is offered only with a majority, unless
   * its folders have just been opened; and data in memory, like new data, is opened only when it has enough voters.
   */
  private void offer(String origin) {
    if (group.hasMajority() || !origin.equals(used)) {
      propose(plan, new DataPlan(origin, durable || !plan.equals(DataPlan.NONE)));
    }
  }

  /**
   * The read shows only the writes that were committed before it began. A pending write of this node could still be
   * acknowledged while the replica leaves, so it must end first. Other nodes keep the data for their own writes, but
   * may get such a write long after its acknowledgement, so this replica stays until they can do without it.
   */
  private void giveUpEmptyData() {
    Replica<SharedStateMachine> own = group.replica().orElseThrow();
    if (proposal.isComplete() && !hasPendingWrites()) {
      proposal = own.confirm().onSuccess(current -> host.env().execute(() -> group.replica()
        .filter(same -> same.equals(own) && state() == State.YIELDING && !hasPendingWrites())
        .ifPresent(empty -> group.withdraw("the cluster has different shared data, and this node's data is empty"))));
    }
  }

  private boolean hasPendingWrites() {
    return access.filter(open -> open.data().hasPendingWrites()).isPresent();
  }

  /** Waits a moment, in which the cluster takes this data if its own is empty. */
  private void keepAside() {
    if (host.env().now() - plannedAt < self.timing().answer()) {
      return;
    }
    if (!durable && self.continues()) {
      group.abandon("the cluster has different shared data, and option 'onLostMajority' is CONTINUE: this node is"
        + " discarding its own data");
    } else if (!used.isEmpty() && !warnedOf.equals(plan.origin())) {
      // A node that is starting fails with this message instead.
      warnedOf = plan.origin();
      host.log(Env.Level.WARNING, setAside().getMessage());
    }
  }

  private void takePart(Replica<Directory> nodes, boolean news) {
    if (held().filter(origin -> !origin.equals(plan.origin())).isPresent()) {
      group.abandon("the cluster has different shared data, and this node's data was never in use");
    } else if (plan.wasBegunBy(mark()) && group.vacant()) {
      mark = ClusterId.newOrigin(host);
      ClusterId cluster = ClusterId.create(host, plan.origin());
      // A node may still hold a lock of the data that this replaces.
      group.found(used.isEmpty() || durable || self.continues() ? cluster : cluster.afterGap());
    } else if (!plan.open() && certainty.splitBrainRisk().isPresent()) {
      // Another cluster may begin or open data of its own.
      plannedAt = host.env().now();
    } else if (!plan.open() && group.replica().filter(own -> isSafe(own, nodes)).isPresent()) {
      // Until its configuration is committed, the group would still die with its founder.
      proposeAfter(group.replica().get()::commitConfiguration, plan, new DataPlan(plan.origin(), true));
    } else if (!durable && (needsNewData() || stalled() && group.replica().isPresent())) {
      propose(plan, DataPlan.begin(nodes.cluster(), mark()));
    } else if (news) {
      group.tick();
    }
  }

  private String mark() {
    return DataPlan.mark(self.address(), mark);
  }

  private boolean needsNewData() {
    return !waiting.isEmpty() && (plan.equals(DataPlan.NONE) || stalled());
  }

  /** True if the founder seems to have died. It has acknowledged nothing in this cluster. */
  private boolean stalled() {
    return !plan.open() && host.env().now() - plannedAt > self.options().getNodeTimeout() * 3 / 2 && !knowsLeader();
  }

  private boolean isSafe(Replica<SharedStateMachine> own, Replica<Directory> nodes) {
    return own.hasMajority() && !own.configuration().joint() && own.configuration().voters().size()
      >= Math.min(Math.min(SAFE_VOTERS, self.options().getMaxVoters()), handover.takers(nodes));
  }

  private void propose(DataPlan expected, DataPlan next) {
    proposeAfter(Future::succeededFuture, expected, next);
  }

  private void proposeAfter(Supplier<Future<?>> first, DataPlan expected, DataPlan next) {
    directory.get().filter(nodes -> proposal.isComplete()).ifPresent(nodes -> proposal = first.get()
      .compose(done -> new Command.Plan(expected, next).sendThrough(nodes))
      .compose(decided -> nodes.confirm()));
  }

  /**
   * Empty data gives way to any that a node has set aside. The new plan is not open, so if a write gets in meanwhile,
   * this data is offered again.
   */
  @Override
  public void surveyed(RollCall roll) {
    roll.answers().values().forEach(handover::heard);
    lookForCompetingData(roll);
    roll.answers().values().stream().filter(there -> there.aside() && !there.durable())
      .flatMap(there -> there.replicaIn(NAME).stream())
      .filter(seat -> !seat.leader().isEmpty() && !accepts(seat.cluster()))
      .findFirst().filter(seat -> state() == State.SERVING && isEmpty(true))
      .ifPresent(seat -> propose(plan, new DataPlan(seat.cluster().origin(), false)));
  }

  @Override
  public boolean asksAll() {
    return !durable && (state() == State.SET_ASIDE || holdsFork());
  }

  /** Data that is set aside returns to service when every node that may hold the competing data is gone. */
  private void lookForCompetingData(RollCall roll) {
    elder = roll.seats(NAME).filter(seat -> !durable && !self.continues() && seat.hasLeader()).map(ReplicaInfo::cluster)
      .filter(other -> group.holder().filter(own -> other.precedes(own.cluster())).isPresent()).findFirst()
      .or(() -> elder);
    boolean unseen = asksAll() && roll.seats(NAME).map(ReplicaInfo::cluster).noneMatch(other -> otherData().isPresent()
      ? other.origin().equals(plan.origin()) : elder.equals(Optional.of(other)));
    obstacle = unseen ? certainty.splitBrainRisk().or(() -> self.fates().splitBrainRisk(roll, true)).orElse("")
      : group.vacant() ? obstacle : "";
    if (unseen && obstacle.isEmpty() && directory.get().isPresent() && roll.begin() > plannedAt) {
      elder = Optional.empty();
      otherData().filter(origin -> group.hasMajority()).ifPresent(origin -> propose(plan, new DataPlan(origin, false)));
    }
  }

  /** Begins with empty data only if every node has answered that it has none. */
  @Override
  public void called(RollCall roll) {
    if (durable) {
      group.reseed(roll.answers().keySet().stream().filter(address -> !address.equals(self.address())
        && roll.answers().get(address).replicaIn(NAME).filter(seat -> accepts(seat.cluster())).isPresent()).toList());
    }
    // A slow node holds the roll call open, while others that have answered may begin the data.
    boolean recent = !plan.open() || roll.begin() > plannedAt;
    boolean nowhere = recent && group.vacant() && stored.isEmpty() && roll.seats(NAME).findAny().isEmpty()
      && directory.get().isPresent() && roll.answers().keySet().containsAll(addresses());
    obstacle = nowhere ? certainty.splitBrainRisk().orElseGet(() -> reasonNotToBegin(roll)) : asksAll() ? obstacle : "";
    if (nowhere && obstacle.isEmpty() && (plan.open() || needsNewData())) {
      if (plan.open()) {
        host.log(Env.Level.WARNING, "all nodes that had the shared data are gone: starting with empty shared data");
      }
      propose(plan, DataPlan.begin(directory.get().orElseThrow().cluster(), mark()));
    }
  }

  /** Absent nodes may have the data on their disks, or still grant its locks behind a cut network. */
  private String reasonNotToBegin(RollCall roll) {
    RaftClusterOptions options = self.options();
    boolean founderAway = durable && addresses().size() < nodesAtPlan;
    if (founderAway || plan.open() && durable) {
      return UNAVAILABLE + "all nodes that have the data are unreachable. If they are gone for good, stop all remaining"
        + " nodes, and then start the remaining nodes again";
    }
    if (plan.open() && !self.continues()) {
      return self.fates().splitBrainRisk(roll, true).orElse("");
    }
    int needed = options.getExpectedNodes() > 0 ? options.getExpectedNodes()
      : Quorum.majority(options.getPeers().size());
    return !durable || addresses().size() >= needed ? "" : UNAVAILABLE + "the data folders of the running nodes are"
      + " empty, but the folders of other nodes may contain data. Start " + needed + " nodes, or lower option"
      + " 'expectedNodes'";
  }

  @Override
  public void tune(RaftOptions options) {
    long logBytes = Math.max(options.getSnapshots().getLogBytes(),
      CompactionTrigger.logBytes(self.options().getSharedData()));
    options.setSnapshots(new SnapshotOptions().setLogBytes(logBytes)).setEraseWithin(self.options().getEraseWithin());
  }

  @Override
  public SharedStateMachine newMachine() {
    return SharedStateMachine.create();
  }

  @Override
  public Future<List<String>> candidates() {
    return Future.succeededFuture(addresses());
  }

  /**
   * Any node with a replica names its leader. Data that has just begun is only at its founder. The oldest nodes may all
   * be dead and still listed, but the directory's leader is alive.
   */
  @Override
  public Optional<List<String>> shortlist() {
    List<String> all = addresses();
    if (durable || all.size() <= Group.FEW_NODES
      || !plan.equals(DataPlan.NONE) && host.env().now() - plannedAt > self.options().getNodeTimeout()) {
      return Optional.empty();
    }
    Stream<String> likely = Stream.concat(all.stream().limit(SAFE_VOTERS),
      directory.get().flatMap(Replica::leaderAddress).stream()).filter(address -> plan.open());
    return Optional.of(Stream.concat(all.stream().filter(plan::hintsAt), likely).toList())
      .filter(few -> !few.isEmpty() || plan.equals(DataPlan.NONE));
  }

  private List<String> addresses() {
    return directory.get().stream().flatMap(nodes -> nodes.machine().nodes().stream())
      .map(node -> node.enrolled().address()).toList();
  }

  /** Replicas that hold other data than the cluster keep to each other. */
  @Override
  public boolean accepts(ClusterId cluster) {
    return cluster.origin().equals(otherData().orElse(plan.origin()));
  }

  /** Waits for the nodes that are joining to enter this group: all others may be about to leave, too. */
  public void whenShared(long deadline, Runnable leave) {
    if (durable || holdsOtherData()) {
      leave.run();
    } else {
      handover.await(deadline, leave);
    }
  }

  /** Releases this node's locks, then its vote. */
  public Future<Void> leave(long millis) {
    boolean serving = state() == State.SERVING;
    Future<Void> released = access.map(SharedDataSession::close).filter(answer -> serving)
      .orElse(Future.succeededFuture());
    closed = true;
    failWaiting(caller -> true);
    return host.atMost(millis / 3, released).compose(over -> group.leave(millis * 2 / 3));
  }
}
