package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReportBuilder;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.PendingReplies;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Announcer;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.node.limits.HeapWatch;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.node.machine.AppliedIndexPersister;
import io.rafty.vertx.internal.node.machine.Applier;
import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.node.machine.ParticipatingStateMachine;
import io.rafty.vertx.internal.node.machine.StateMachineParticipant;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.node.reads.Reads;
import io.rafty.vertx.internal.node.repair.DiskDamageRepair;
import io.rafty.vertx.internal.node.repair.OutvotedStatePersister;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.FoundingFormat;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.FormatSwitch;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * A running node. Each input goes to the protocol at once, and schedules a turn if none is pending; the turn carries
 * out everything that the protocol has decided. So all inputs in one pass of the event loop share one write to the log,
 * and one message to each peer.
 *
 * <p>If a turn only concerned the progress of log entries, it runs only the participants that handle entries. The
 * others run after any other input, on each timer tick, and in every turn while the node reports a condition.
 */
final class NodeLoop {

  private final NodeContext context;
  private final Env env;
  private final HostSettings hosting;
  private final RaftCore core;
  private final Instrumentation instrumentation;
  private final RequestLimits limits;
  private final PendingReplies replies;
  private final Peers peers;
  private final NodeEventPublisher events;
  private final CommandRouter commands;
  private final Reads reads;
  private final SnapshotCoordinator snapshots;
  private final DiskDamageRepair repair;
  private final StateQuota quota;
  private final StateMachineParticipant machines;
  private final Applier applier;
  private final AppliedIndexPersister marks;
  private final Farewell farewell;
  /** In the order of a turn: messages leave before the disk is asked, and events tell of all that has happened. */
  private final NodeLoopParticipant[] features;
  /** Those that take entries from their callers to their answers. Under load, most turns need no other. */
  private final NodeLoopParticipant[] forEntries;
  private final Supplier<NodeVitals> vitals = this::vitals;
  private final LoopTimer timer;
  /** The time by which a leader has reconnected to this node after its start. */
  private final long connectedBy;

  NodeLoop(NodeContext context, HostSettings hosting, RequestLimits limits, PeerCache peerCache,
           Announcer announcer, Instrumentation instrumentation, Inspection inspection,
           NodeStartup.InitialState beginning) {
    this.context = context;
    this.env = context.env();
    this.hosting = hosting;
    this.instrumentation = instrumentation;
    this.core = new RaftCore(context.options(), beginning.recovered(), beginning.snapshot(), beginning.lastApplied(),
      env.random(), env.now());
    this.timer = new LoopTimer(context, core, this::tick);
    core.members().objectToLoneBootstrap(hosting.loneObjection());
    beginning.repair().rejoin().ifPresent(again -> {
      core.members().rejoin(again.members());
      if (again.awaitsState()) {
        core.appliedState().awaitState();
      }
    });
    this.marks = new AppliedIndexPersister(context, core, beginning.appliedMark());
    context.machine().started();
    Buffer opening = KeyScopes.opening(context.machine().commandCheck().firstEntryData(), core.lastIndex());
    core.appliedState().openWith(opening);
    core.appliedState().foundWith(new FoundingFormat(MemberReport.FORMAT_LEVEL, FormatSwitch.command(opening)));
    SortedMap<String, ParticipatingStateMachine> services = ParticipatingStateMachine.among(context.machines());
    ApplyStopwatch stopwatch = new ApplyStopwatch(env, context.options(), services.isEmpty(), context.lines()::advise);
    this.limits = limits;
    this.replies = new PendingReplies(context, core);
    this.peers = new Peers(context, core, peerCache, instrumentation, announcer.conditions(), hosting.idleLeaders(),
      this::tick);
    this.events = new NodeEventPublisher(context, core, announcer);
    HeapUsage heap = env.heapUsage();
    this.quota = new StateQuota(context, core, announcer.conditions(), instrumentation, inspection, heap);
    this.commands = new CommandRouter(context, core, limits, stopwatch, replies, peers, hosting.busyLeaders(), quota);
    this.reads = new Reads(context, core, limits, commands);
    this.snapshots = new SnapshotCoordinator(context, core, replies, peers, events, commands, announcer.conditions(),
      beginning.snapshot());
    this.repair = new DiskDamageRepair(context, core, snapshots, reads, announcer, beginning.repair());
    this.machines = services.isEmpty() ? new StateMachineParticipant() { }
      : services.sequencedValues().getFirst().join(new MachineHost(context, core, commands, quota, heap,
        announcer.conditions(), instrumentation, inspection), services);
    commands.transactions().reportTo(machines::beforeBatch, machines::handlerFailed);
    this.applier = new Applier(context, core, stopwatch, commands, reads, snapshots, events, inspection, quota,
      machines, hosting.formatSwitchDelay());
    this.farewell = new Farewell(context, core, commands);
    NodeLoopParticipant store = this::store;
    // after the events, which update the conditions
    NodeLoopParticipant fitness = ready -> updateFitness(announcer.conditions(), machines);
    this.features = new NodeLoopParticipant[] {peers, store, snapshots, repair, replies, applier, machines, marks,
      new OutvotedStatePersister(context, core, beginning.repair()), commands, reads, quota,
      new HeapWatch(context, announcer.conditions(), heap), events, fitness, farewell};
    this.forEntries = new NodeLoopParticipant[] {peers, store, replies, applier, commands, events::publishIndexes};
    this.connectedBy = env.now() + DerivedProtocolTimeout.UNCALLABLE.millis(context.options());
    context.onWake(this::turn);
  }

  void begin() {
    events.publish();
    applier.begin();
    peers.begin();
    tick();
  }

  private void turn() {
    for (NodeLoopParticipant feature : context.isEventful() ? features : forEntries) {
      feature.beforeTurn();
    }
    boolean eventful = context.isEventful();
    context.awake();
    Ready ready = core.drain();
    NodeLoopParticipant[] visited = eventful || !ready.installs().isEmpty() || !events.isSteady()
      ? features : forEntries;
    for (NodeLoopParticipant feature : visited) {
      feature.turn(ready);
    }
    instrumentation.turned(vitals);
    rearm(visited);
  }

  /** Sets the one timer for all deadlines. It may fire early, but never late. */
  private void rearm(NodeLoopParticipant[] visited) {
    long deadline = core.deadline();
    for (NodeLoopParticipant feature : visited) {
      deadline = Math.min(deadline, feature.deadline());
    }
    timer.tickBy(deadline);
  }

  private void tick() {
    long now = env.now();
    if (core.clusterId().isEmpty() && !context.log().inMemory()) {
      core.members().registered(hosting.registeredClusters().get());
    }
    for (NodeLoopParticipant feature : features) {
      feature.tick(now);
    }
    instrumentation.tick(now);
    if (now >= core.deadline()) {
      core.tick(now);
    }
    context.wake();
  }

  /** The node is about to stop: ends all open requests, each before the calls that it waits for. */
  void abandon(String why) {
    timer.cancel();
    for (int i = features.length - 1; i >= 0; i--) {
      features[i].abandon(why);
    }
  }

  private void updateFitness(HealthConditions conditions, StateMachineParticipant machines) {
    LeaderFitness fitness = LeaderFitness.of(conditions.all());
    core.appliedState().machineFitness(fitness.isReady() ? machines.versionFitness() : fitness);
  }

  /** The log's share of a turn. */
  private void store(Ready ready) {
    if (ready.write().isPresent()) {
      write(ready.write().get());
    }
    for (int i = 0; i < ready.fetches().size(); i++) {
      fetch(ready.fetches().get(i));
    }
  }

  private void write(Ready.Write write) {
    Log log = context.log();
    long began = instrumentation.begin();
    Future<Void> written = ExceptionSafeCalls.call(() -> write.reset().isEmpty()
      ? log.append(write.hardState(), write.entries())
      : log.compact(write.reset().get().lastIncludedIndex(), write.reset().get().lastIncludedTerm())
        .compose(replaced -> ExceptionSafeCalls.call(() -> log.append(write.hardState(), write.entries()))));
    boolean atOnce = written.isComplete();
    context.back(written, (durable, failure) -> {
      if (failure != null) {
        throw new NodeFailedException("the log failed: " + Failures.message(failure), failure);
      }
      instrumentation.written(write.entries(), began);
      long now = env.now();
      long millis = atOnce ? 0 : now - core.writingSince();
      applier.written(millis);
      marks.logWritten(now, millis);
      core.persisted(now);
      if (write.reset().isPresent()) {
        applier.restore(write.reset().get());
        context.wake();
      }
      context.wakeForEntries();
    });
  }

  private void fetch(Ready.Fetch fetch) {
    RaftOptions options = context.options();
    context.ask("Log.read()", () -> context.log().read(fetch.fromIndex(), options.getMaxEntriesPerAppend(),
      options.getMaxBytesPerAppend()), entries -> {
        core.fetched(env.now(), fetch, entries);
        context.wake();
      }, cause -> repair.fetchFailed(fetch, cause));
  }

  Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    peers.calledByLeader(request);
    Future<AppendEntriesResponse> answer = replies.append(request);
    events.onLeaderMessage(request);
    return answer;
  }

  Future<RequestVoteResponse> requestVote(RequestVote request) {
    peers.onClusterMessage(request.clusterId(), request.to());
    return replies.vote(request);
  }

  Future<JoinResponse> join(JoinRequest request) {
    if (request.fresh() && !context.machine().accepts(request)) {
      return Future.succeededFuture(JoinResponse.otherApplication(context.options().getNodeId()));
    }
    peers.onJoinRequest(request, repair::giveUp);
    return replies.join(request);
  }

  void disconnected(String serverId) {
    core.disconnected(env.now(), serverId);
    context.wake();
  }

  /** Rejects a request that is meant for another cluster. */
  void refuseForeign(String clusterId) {
    if (!clusterId.equals(core.clusterId())) {
      throw new RejectedException(Reason.FOREIGN_CLUSTER, "this server belongs to cluster '" + core.clusterId()
        + "', but the request is for cluster '" + clusterId + "'");
    }
  }

  /** A snapshot that contains every command acknowledged before this call. */
  Future<SnapshotStore.Reader> snapshot() {
    Promise<SnapshotStore.Reader> promise = env.promise();
    reads.barrier(() -> snapshots.request().map(repair::repairingReader).onComplete(promise))
      .onFailure(promise::tryFail);
    return promise.future();
  }

  /** The requests that are still being carried out, although their callers may have given up. */
  int lingering() {
    return commands.open() + peers.forwarded() + reads.size();
  }

  /** Term and applied index for traces. While a leader answers a command, the index of that command. */
  Map<String, String> position() {
    return Map.of("rafty.term", Long.toString(core.term()), "rafty.index", Long.toString(applier.appliedTo()));
  }

  int reachedVersion(String machine) {
    return context.machines().has(machine) ? context.machines().reached(machine) : 0;
  }

  NodeVitals vitals() {
    return events.vitals(limits, applier.appliedEntries(), snapshots.transfers());
  }

  /** Adds the parts of a report that only a running node has. */
  void describe(MemberReportBuilder report) {
    report.quotas(quota.reportPart(), quota.keys().reportPart()).services(machines.reportPart())
      .leadership(core.isNewLeader(), core.lagging(), core.setBack(), core.successors())
      .contacts(env.now() < connectedBy, peers.otherClusters());
    applier.describe(report);
  }

  CommandRouter commands() {
    return commands;
  }

  Reads reads() {
    return reads;
  }

  SnapshotCoordinator snapshots() {
    return snapshots;
  }

  Peers peers() {
    return peers;
  }

  void diskShared(boolean isInProgress) {
    core.diskShared(context.now(), isInProgress);
  }

  DiskDamageRepair repair() {
    return repair;
  }

  Applier applier() {
    return applier;
  }

  Farewell farewell() {
    return farewell;
  }
}
