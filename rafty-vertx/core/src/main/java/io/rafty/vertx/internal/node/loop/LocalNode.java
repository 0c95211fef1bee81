package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.Backup;
import io.rafty.vertx.Codec;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.UrgentInboxReserve;
import io.rafty.vertx.internal.node.checks.ContractCheckingLog;
import io.rafty.vertx.internal.node.checks.MonitoredSnapshotStore;
import io.rafty.vertx.internal.node.events.Announcer;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.node.events.NodeReporter;
import io.rafty.vertx.internal.node.machine.StateMachineLifecycle;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.repair.RecentRepairReporter;
import io.rafty.vertx.internal.node.repair.RepairReason;
import io.rafty.vertx.internal.node.repair.RepairRequestSender;
import io.rafty.vertx.internal.node.repair.StartupRepair;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.spi.MachineDirectory;
import io.rafty.vertx.internal.spi.RejectionBeforeEncoding;
import io.rafty.vertx.internal.storage.snapshots.BackupStream;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.spi.JobMeasurement;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The public side of a node, and its life cycle. Calls reach the node's thread through the {@link NodeThreadInbox}, and
 * {@link  NodeLoop} has what the node does while it runs.
 */
public final class LocalNode implements RaftNode, RejectionBeforeEncoding, MachineDirectory.Source {

  /** A node starts once, and ends by being stopped or by a failure. */
  private enum Lifecycle { NEW, STARTING, RUNNING, ENDED }

  private final Env env;
  private final RaftOptions options;
  private final HostSettings hosting;
  private final PeerCache peerCache;
  private final PeersProvider provider;
  private final NodeContext context;
  private final Announcer announcer;
  private final Inspection inspection;
  private final NodeReporter reporter;
  private final RecentRepairReporter repairs;
  private final Instrumentation instrumentation;
  private final LogLines lines;
  private final StateMachineLifecycle life;
  private final MachineDirectory directory;
  private final RequestLimits limits;
  private final NodeThreadInbox inbox;
  private final RaftEndpoint endpoint;
  private final ReplicatedMachine requests;
  private final Env.Timer home;
  private final AtomicReference<Optional<HostedJobs>> jobs = new AtomicReference<>(Optional.empty());
  private Lifecycle lifecycle = Lifecycle.NEW;
  private int stretched = 1;
  private volatile boolean routed;
  /** Pauses that must end with the node, whose timers may be cancelled then. */
  private final List<Promise<Void>> pauses = new ArrayList<>();
  private Optional<NodeLoop> loop = Optional.empty();
  private Optional<StartupRepair> repair = Optional.empty();
  /** Fails if the node ends before it has started, so that no caller of {@code start()} waits forever. */
  private final Promise<Void> started;
  /** Without a context, since it may be asked for after Vert.x was closed. */
  private final Promise<Void> ended = Promise.promise();
  private Optional<Future<Void>> stopped = Optional.empty();
  private Optional<Future<Void>> left = Optional.empty();
  /** Completes when another node may use the log. */
  private Future<Void> released = Future.succeededFuture();

  /** Creates the only node of a server. */
  public static LocalNode create(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachines machines,
                                 PeersProvider peers) {
    return create(env, options, log, snapshots, machines, peers, HostSettings.standalone());
  }

  /** Creates a node. Every node is made here, whoever serves it. */
  public static LocalNode create(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachines machines,
                                 PeersProvider peers, HostSettings hosting) {
    return new LocalNode(env, HeapLimits.of(new RaftOptions(options).validate(), env.heap()), log, snapshots, machines,
      peers, hosting);
  }

  private LocalNode(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachines machines,
                    PeersProvider peers, HostSettings hosting) {
    String id = options.getNodeId();
    this.env = env;
    this.options = options;
    this.provider = peers;
    this.hosting = hosting.reaching(peers);
    this.started = env.promise();
    this.lines = new LogLines(env, id, group(), hosting.isManaged(), hosting.advised());
    this.life = new StateMachineLifecycle(machines, options, env, lines);
    this.directory = new MachineDirectory(machines, options.isWitness());
    this.context = new NodeContext(env, options, log, snapshots, life.sessions(), lines, this::fail);
    context.replace(ContractCheckingLog.of(context, log), MonitoredSnapshotStore.of(context, snapshots));
    this.announcer = new Announcer(id, lines);
    this.repairs = new RecentRepairReporter(env, announcer);
    this.peerCache = new PeerCache(context, peers, this::tell);
    this.instrumentation = new Instrumentation(env, lines, id, group());
    this.inspection = new Inspection(context, address -> peerCache.at(address, env.now()), announcer);
    this.reporter = new NodeReporter(context, instrumentation, announcer, inspection);
    this.limits = new RequestLimits(context, hosting.memory(), () -> state().leaderId().orElse(Member.NO_ID),
      () -> loop.isPresent() ? loop.get().lingering() : 0);
    this.inbox = new NodeThreadInbox(env, limits, new UrgentInboxReserve(context.machines()), instrumentation,
      this::loop, context::isInBatch, this::fail);
    this.requests = machine(StateMachines.UNNAMED);
    this.endpoint = new NodeEndpoint(this, inbox, reporter);
    onEvent(reporter::record);
    this.home = env.whenOver(this::halt);
  }

  @Override
  public Future<Void> start() {
    return inbox.call(() -> {
      if (lifecycle != Lifecycle.NEW) {
        return Future.failedFuture(new IllegalStateException("node '" + options.getNodeId()
          + "' was started before: create a new one"));
      }
      lifecycle = Lifecycle.STARTING;
      Optional<Throwable> shared = options.isWitness() ? Optional.empty() : life.claim();
      context.back(shared.isPresent() ? Future.failedFuture(shared.get()) : newStart().first(), begin ->
        life.started(begin.snapshot().isEmpty() && !context.machine().outlivesRestarts())
          .ifPresentOrElse(this::refused, () -> run(begin)), this::refused);
      return started.future();
    });
  }

  private NodeStartup newStart() {
    repair = Optional.of(new StartupRepair(context, hosting.folder(), peerCache, inspection, repairs, permit -> {
      if (stopped.isEmpty() && left.isEmpty()) {
        renew(start -> start.with(permit));
      }
    }));
    return new NodeStartup(context, provider, peerCache, announcer.conditions(), repair.get());
  }

  private void run(NodeStartup.InitialState begin) {
    loop = Optional.of(new NodeLoop(context, hosting, limits, peerCache, announcer, instrumentation, inspection,
      begin));
    lifecycle = Lifecycle.RUNNING;
    loop.get().begin();
    started.tryComplete();
  }

  private void refused(Throwable failure) {
    if (started.future().succeeded()) {
      failForGood(failure);
      return;
    }
    close();
    announcer.ended(Failures.message(failure), failure);
    release().onComplete(released -> {
      started.tryFail(failure);
      ended.tryFail(failure);
    });
  }

  /** Ends the running loop, but not the node, and starts its next life. */
  private void renew(Function<NodeStartup, Future<NodeStartup.InitialState>> next) {
    NodeLoop old = loop.orElseThrow();
    lifecycle = Lifecycle.STARTING;
    loop = Optional.empty();
    context.renew();
    announcer.renewing();
    old.abandon("node '" + options.getNodeId() + "' is being repaired");
    old.farewell().endLeave("it is being repaired");
    context.back(next.apply(newStart()), this::run, this::refused);
  }

  @Override
  public Future<Void> repair(String memberId) {
    Objects.requireNonNull(memberId, "memberId");
    return inbox.call(() -> {
      refuseUnlessRunning();
      return RepairRequestSender.send(this, context, inspection, memberId);
    });
  }

  @Override
  public Future<Void> stop() {
    return stop(true);
  }

  /** Stops a node whose cluster has ended: it would wait in vain for a successor. */
  public Future<Void> abandon() {
    return stop(false);
  }

  private Future<Void> stop(boolean handsOver) {
    return inbox.callForEnd(() -> {
      if (stopped.isEmpty()) {
        Future<?> handedOver = lifecycle == Lifecycle.RUNNING ? loop.orElseThrow().farewell().handOver(handsOver)
          : Future.succeededFuture();
        stopped = Optional.of(handedOver.transform(end -> halt()));
      }
      return stopped.get();
    });
  }

  @Override
  public Future<Void> leave(long timeoutMillis) {
    return inbox.callForEnd(() -> {
      if (left.isEmpty()) {
        left = Optional.of(inbox.call(() -> loop().farewell().leave(timeoutMillis)).eventually(this::halt));
      }
      return left.get();
    });
  }

  @Override
  public Future<Void> ended() {
    return inbox.callForEnd(ended::future);
  }

  private Future<Void> halt() {
    if (lifecycle == Lifecycle.ENDED) {
      return released;
    }
    close();
    return end("the node was stopped", new RejectedException(Reason.STOPPED, "node '" + options.getNodeId()
      + "' was stopped before it had started")).onComplete(released -> ended.tryComplete());
  }

  /** Fail-stop: a node that can no longer guarantee correctness stops, unless a new copy of the data cures that. */
  private void fail(Throwable cause) {
    if (lifecycle == Lifecycle.RUNNING && stopped.isEmpty() && StartupRepair.isOn(context, hosting.folder())
      && ExceptionSafeCalls.value(() -> RepairReason.of(cause, true).isPresent(), false)) {
      ExceptionSafeCalls.run(() -> renew(start -> start.after(cause))).ifPresent(thrown -> failForGood(cause));
    } else {
      failForGood(cause);
    }
  }

  private void failForGood(Throwable cause) {
    if (lifecycle == Lifecycle.STARTING || lifecycle == Lifecycle.RUNNING) {
      close();
      try {
        end("failed: " + Failures.message(cause), cause);
        ExceptionSafeCalls.run(() -> lines.failed(cause));
      } finally {
        // neither a disk that does not answer nor a lack of memory may prevent the server from being restarted
        ended.tryFail(Printable.of(cause));
      }
    }
  }

  private void close() {
    lifecycle = Lifecycle.ENDED;
    context.close();
  }

  private Future<Void> end(String why, Throwable cause) {
    loop.ifPresent(running -> running.abandon("node '" + options.getNodeId() + "': " + why));
    announcer.ended(why, cause);
    List.copyOf(pauses).forEach(Promise::tryComplete);
    release().onComplete(done -> started.tryFail(cause));
    loop.ifPresent(running -> running.farewell().endLeave(why));
    return released;
  }

  private Future<Void> release() {
    home.cancel();
    repairs.close();
    Promise<Void> over = Promise.promise();
    Map<String, Future<?>> closing = new TreeMap<>(Map.of("Log.close()", ExceptionSafeCalls.call(context.log()::close),
      "SnapshotStore.close()", ExceptionSafeCalls.call(context.store()::close), "Peer.close()", peerCache.close(),
      "the repair", repair.map(StartupRepair::close).orElse(Future.succeededFuture()),
      "close() of the state machine, or a call before it", life.close()));
    Future.join(List.copyOf(closing.values())).onComplete(all -> over.tryComplete());
    if (!over.future().isComplete()) {
      // a process that does not end is not restarted
      Env.Timer timeout = ExceptionSafeCalls.value(() -> env.schedule(context.callTimeout(), () -> {
        closing.values().removeIf(Future::isComplete);
        ExceptionSafeCalls.run(() -> lines.advise("the node is stopping, although " + String.join(" and ",
          closing.keySet())
          + " has not completed within " + context.callTimeout() + " ms"));
        over.tryComplete();
      }), () -> { });
      over.future().onComplete(done -> timeout.cancel());
    }
    released = over.future();
    inbox.end();
    return released;
  }

  /** Logs a warning about the way in which the node is set up. May be called from any thread. */
  public void advise(String what) {
    lines.advise(what);
  }

  /** Logs these warnings after the start, unless {@link #hasRoutes} was called by then. */
  public void adviseUnlessRouted(List<String> warnings) {
    if (!warnings.isEmpty()) {
      started.future().onSuccess(running ->
        context.later(() -> warnings.stream().filter(any -> !routed).forEach(lines::advise)));
    }
  }

  /** The node has a router, which applies its security options. */
  public void hasRoutes() {
    routed = true;
  }

  /** Completes after one heartbeat interval, or when the node has ended. May be called from any thread. */
  public Future<Void> afterHeartbeat() {
    return inbox.call(() -> lifecycle != Lifecycle.RUNNING ? Future.succeededFuture() : Future.future(over -> {
      env.schedule(options.getHeartbeatInterval(), over::tryComplete);
      pauses.add(over);
      over.future().onComplete(end -> pauses.remove(over));
    }));
  }

  /**
   * Appends an entry that only stores the cluster time, and returns that time. Like any entry, it makes a leader ask
   * its state machines for their alarms again. May be called from any thread.
   */
  public Future<Long> storeClusterTime() {
    return inbox.call(() -> Future.<Answer>future(applied ->
      loop().commands().perform(context.now(), MigratedCommand.onlyTime(), applied))
      .map(applied -> context.machine().time()));
  }

  /** Reports the Unix time at which the server's certificate ends, and a warning or an empty text. From any thread. */
  public void certificate(long expiry, boolean expired, String warning) {
    context.later(() -> reporter.certificateExpires(expiry));
    tell(HealthConditionKind.CERTIFICATE_EXPIRED, "", expired ? warning : "");
    tell(HealthConditionKind.CERTIFICATE_EXPIRING, "", expired ? "" : warning);
  }

  /** Sets a condition of the server around this node; an empty detail ends it. May be called from any thread. */
  public void tell(HealthConditionKind kind, String subject, String detail) {
    context.later(() -> {
      announcer.conditions().set(kind, subject, detail);
      announcer.publishConditions();
    });
  }

  /** Returns the periodic jobs of this node, which the first caller creates. May be called from any thread. */
  public HostedJobs hostJobs(Function<Env, HostedJobs> create) {
    return jobs.updateAndGet(known -> known.or(() -> Optional.of(create.apply(env)))).orElseThrow();
  }

  Optional<HostedJobs> hostedJobs() {
    return options.isWitness() ? Optional.empty() : jobs.get();
  }

  /** Called on the node's thread. */
  public void jobsMeasured(List<JobMeasurement> measurements) {
    instrumentation.tell(to -> to.jobs(measurements));
  }

  /** Stops the node after the runs of its periodic jobs have had time to end. May be called from any thread. */
  public Future<Void> stopAfterJobs() {
    return jobs.get().map(hosted -> env.call(hosted::finish).transform(finished -> stop())).orElseGet(this::stop);
  }

  /** Completes when the node has started, or cannot. May be called from any thread. */
  public Future<Void> whenStarted() {
    return started.future();
  }

  /** Sets what the report says about all groups of the server. This and the next five: from any thread. */
  public void amongGroups(Supplier<MemberReport.GroupCounts> counts) {
    env.execute(() -> reporter.amongGroups(counts));
  }

  /** Sets the address of the cluster page in the report. */
  public void servesPageAt(String address) {
    env.execute(() -> reporter.servesPageAt(address));
  }

  /** No cluster of this group can exist among these other servers; empty if one may. */
  public void vouch(List<Member> others) {
    context.later(() -> loop.ifPresent(running -> running.peers().vouch(others)));
  }

  /**
   * The server is overloaded: from now on, the election timeouts are so many times as long as they were set. All waits
   * that follow from them read them anew, and only leases depend on them for safety, so these rule it out.
   */
  public void stretch(int factor) {
    env.execute(() -> {
      if (!options.isLeaseReads()) {
        options.setMinElectionTimeout(options.getMinElectionTimeout() / stretched * factor)
          .setMaxElectionTimeout(options.getMaxElectionTimeout() / stretched * factor);
        stretched = factor;
        context.later(() -> loop.ifPresent(running -> running.peers().stretched(factor)));
      }
    });
  }

  /** The server of that member leads fewer groups than this one. */
  public void lessBusy(String memberId) {
    context.later(() -> loop.ifPresent(running -> running.peers().lessBusy(memberId)));
  }

  /** Another server is back, so a group without a leader should not wait long for its next attempt. */
  public void encourage() {
    context.later(() -> loop.ifPresent(running -> running.peers().encourage()));
  }

  /** Ends the idle state if this node follows or leads the one at that address. May be called from any thread. */
  public void missing(String address) {
    NodeState now = state();
    if (now.configuration().members().stream().anyMatch(member -> member.address().equals(address)
      && (now.isLeader() || now.leaderId().equals(Optional.of(member.id()))))) {
      context.later(() -> loop.ifPresent(running -> running.peers().suspectLeader()));
    }
  }

  /**
   * Tells the node that its host begins or has ended a sync on the disk of the log, behind which a write to the log may
   * wait. May be called from any thread.
   */
  public void diskShared(boolean isInProgress) {
    context.later(() -> loop.ifPresent(running -> running.diskShared(isInProgress)));
  }

  @Override
  public Future<Buffer> request(Buffer command) {
    return requests.request(command);
  }

  @Override
  public Future<Buffer> request(String key, Buffer command) {
    return requests.request(key, command);
  }

  @Override
  public Future<Buffer> request(String key, long since, Buffer command) {
    return requests.request(key, since, command);
  }

  @Override
  public Future<Buffer> read(Buffer query) {
    return requests.read(query);
  }

  @Override
  public Future<Buffer> readStale(Buffer query, long maxAgeMillis) {
    return requests.readStale(query, maxAgeMillis);
  }

  @Override
  public Future<Buffer> readLocal(Buffer query) {
    return requests.readLocal(query);
  }

  @Override
  public Optional<Future<Buffer>> rejectIfFull(long expectedBytes) {
    return inbox.rejectIfFull(StateMachines.UNNAMED, expectedBytes);
  }

  @Override
  public ReplicatedMachine machine(String name) {
    return new StateMachineRequests(Objects.requireNonNull(name, "name"), this, inbox, env);
  }

  @Override
  public MachineDirectory directory() {
    return directory;
  }

  @Override
  public Future<Integer> lowestVersion() {
    return requests.lowestVersion();
  }

  @Override
  public Future<Integer> reachedVersion() {
    return requests.reachedVersion();
  }

  @Override
  public <E> ReadStream<NumberedChange<E>> changes(long after, Codec<E> events) {
    return requests.changes(after, events);
  }

  @Override
  public Future<SnapshotStore.Reader> snapshot() {
    return inbox.call(() -> loop().snapshot());
  }

  @Override
  public Future<Backup> backup() {
    return snapshot().map(BackupStream::new);
  }

  @Override
  public Future<Configuration> changeMembers(MembershipChange change) {
    try {
      change.add().values().forEach(provider::check);
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(new RejectedException(Reason.MALFORMED, e.getMessage()));
    }
    return operate(Kind.CHANGE, change.toJson().toBuffer()).map(Configuration::fromBuffer);
  }

  @Override
  public Future<Configuration> skip(long index) {
    return inbox.call(() -> {
      refuseUnlessRunning();
      return inspection.nobodyHasApplied(index, announcer.latest().configuration());
    }).compose(nobody -> operate(Kind.CHANGE, MemberManager.skipRequest(index))).map(Configuration::fromBuffer);
  }

  @Override
  public Future<String> transferLeadership() {
    return transferLeadership(Member.NO_ID);
  }

  @Override
  public Future<String> transferLeadership(String memberId) {
    Objects.requireNonNull(memberId, "memberId");
    return operate(Kind.TRANSFER, Buffer.buffer(memberId)).map(Buffer::toString);
  }

  private Future<Buffer> operate(Kind kind, Buffer body) {
    return inbox.callOutsideBatch(() -> loop().commands().handleOperation(kind, body));
  }

  @Override
  public RaftEndpoint endpoint() {
    return endpoint;
  }

  @Override
  public NodeState state() {
    return announcer.latest();
  }

  @Override
  public String group() {
    String address = options.getAddress();
    int path = address.lastIndexOf(Beat.GROUPS);
    return path < 0 ? "" : address.substring(path + Beat.GROUPS.length());
  }

  @Override
  public Future<NodeVitals> vitals() {
    NodeState latest = announcer.latest();
    return latest.running() ? inbox.call(() -> Future.succeededFuture(loop.map(NodeLoop::vitals)
      .orElseGet(() -> NodeVitals.notRunning(announcer.latest()))))
      : Future.succeededFuture(NodeVitals.notRunning(latest));
  }

  @Override
  public Future<JsonObject> inspect(String memberId) {
    Objects.requireNonNull(memberId, "memberId");
    return inbox.call(() -> {
      boolean running = lifecycle == Lifecycle.RUNNING;
      if (memberId.equals(options.getNodeId())) {
        return running ? reporter.full(loop().vitals(), loop()::describe)
          : Future.succeededFuture(reporter.notRunning(announcer.latest()));
      }
      Configuration configuration = announcer.latest().configuration();
      Optional<Member> member = configuration.member(memberId).filter(known -> running);
      return member.map(other -> inspection.jsonOf(other, configuration.clusterId()))
        .orElseGet(() -> Future.failedFuture(new RejectedException(Reason.NOT_CONFIRMED, "node '" + options.getNodeId()
          + "' " + (running ? "knows no member '" + memberId + "'" : "is not running"))));
    });
  }

  @Override
  public RaftNode measure(RaftMeasurements measurements) {
    instrumentation.measure(measurements);
    return this;
  }

  @Override
  public RaftNode onChange(Handler<NodeState> handler) {
    announcer.onChange(handler);
    return this;
  }

  @Override
  public RaftNode onEvent(Handler<RaftEvent> handler) {
    announcer.onEvent(handler);
    return this;
  }

  @Override
  public List<NodeCondition> conditions() {
    return announcer.latestConditions();
  }

  @Override
  public RaftNode onConditions(Handler<List<NodeCondition>> handler) {
    announcer.onConditions(handler);
    return this;
  }

  /** The running node, for work on its thread. Throws a rejection unless it runs. */
  NodeLoop loop() {
    refuseUnlessRunning();
    return loop.orElseThrow();
  }

  private void refuseUnlessRunning() {
    if (lifecycle != Lifecycle.RUNNING) {
      throw new RejectedException(Reason.STOPPED,
        "node '" + options.getNodeId() + "' is not running: " + announcer.latest().note());
    }
  }
}
