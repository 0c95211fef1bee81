package io.rafty.vertx.node;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.Ready;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.session.SessionMachine;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A running node. Each input goes to the protocol at once, and schedules a turn if none is pending; the turn carries
 * out everything that the protocol has decided. So all inputs in one pass of the event loop share one write to the log,
 * and one message to each peer.
 */
final class NodeLoop {

  private final Env env;
  private final NodeThread thread;
  private final RaftOptions options;
  private final Log log;
  private final LogLines lines;
  private final SessionMachine machine;
  private final PeerCache peerCache;
  private final Announcer announcer;
  private final Instrumentation instrumentation;
  private final RaftCore core;
  private final RequestLimits limits;
  private final Proposals proposals = new Proposals();
  private final PendingReplies replies;
  private final Outbound outbound;
  private final LeaderRouting routing;
  private final Reads reads;
  private final FailedMachine failedMachine;
  private final Digests digests;
  private final ReplicaCheck check;
  private final Pace pace;
  private final Applier applier;
  private final Snapshots snapshots;
  private final Discovery discovery;
  private final LoneStart lone;
  private final Map<String, RequestTable> commands = new HashMap<>();
  /** Requests of operators. They can take long, and a session remembers all commands after its oldest open request. */
  private final RequestTable operations;
  private final CatchUpTracker catchUp;
  private final Farewell farewell;
  private long termOfLeader;
  private boolean turnPending;
  private long alarm = Long.MAX_VALUE;
  private Env.Timer timer = () -> { };

  NodeLoop(NodeContext context, PeersProvider provider, PeerCache peerCache, Announcer announcer,
           Instrumentation instrumentation, Inspection inspection, Start.Beginning beginning,
           AtomicInteger busyLeaders, Optional<BooleanSupplier> idleLeaders) {
    this.env = context.env();
    this.thread = context.thread();
    this.options = context.options();
    this.log = context.log();
    this.lines = context.lines();
    this.machine = context.machine();
    this.limits = new RequestLimits(options);
    this.peerCache = peerCache;
    this.announcer = announcer;
    this.instrumentation = instrumentation;
    this.catchUp = new CatchUpTracker(env.now(), options.getMaxElectionTimeout());
    this.core = new RaftCore(options, beginning.recovered(), beginning.snapshot(), beginning.lastApplied(),
      env.random(), env.now());
    machine.started();
    core.appliedState().openWith(machine.commandCheck().opening());
    this.replies = new PendingReplies(env);
    this.outbound = new Outbound(context, core, peerCache, instrumentation, this::input);
    this.pace = new Pace(env, options);
    this.routing = new LeaderRouting(context, core, proposals, pace, replies, outbound, this::input, this::rearm,
      busyLeaders);
    this.farewell = new Farewell(context, core, routing, this::input);
    this.operations = new RequestTable(StateMachines.UNNAMED, env, thread, options, limits, routing);
    this.reads = new Reads(env, thread, options, limits, beginning.lastApplied(), routing::readIndex);
    this.snapshots = new Snapshots(context, core, outbound, beginning.snapshot(), announcer.events(), this::input);
    this.failedMachine = new FailedMachine(context, core.appliedState(), beginning.recovered().lastIndex(),
      core.state().configuration().skipped(), this::machineFailed);
    this.digests = new Digests(context);
    this.check = new ReplicaCheck(context, core, digests, inspection, announcer.events(), failedMachine, snapshots,
      successor -> operations.request(CommandRequest.Kind.TRANSFER, Buffer.buffer(successor)), this::input);
    this.applier = new Applier(context, core, proposals, reads, failedMachine, digests, pace,
      bytes -> machine.isAheadOf(core.lastApplied()) ? Future.succeededFuture() : snapshots.consider(bytes),
      this::publish);
    inspection.show(report -> report.put("lagging", new JsonArray(core.lagging()))
      .put("setBack", new JsonArray(core.setBack())));
    this.lone = new LoneStart(context, core, peerCache, idleLeaders, this::input);
    this.discovery = new Discovery(thread, options, provider, env.now(), addresses -> {
      lone.discovered(addresses);
      peerCache.closeUnusedSince(env.now() - 100 * options.getMaxElectionTimeout());
      tick();
    });
  }

  void begin() {
    announcer.publish(core.state());
    if (env.greets()) {
      core.greet();
    }
    lone.begin();
    tick();
  }

  Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    lone.called(request.clusterId(), request.to());
    Future<AppendEntriesResponse> answer = input(replies.append(call -> core.receive(env.now(), call, request)));
    if (request.clusterId().equals(core.clusterId()) && request.term() == core.term()
      && request.leaderId().name().equals(core.leaderId())) {
      catchUp.heard(request.leaderCommit());
    }
    return answer;
  }

  Future<RequestVoteResponse> requestVote(RequestVote request) {
    lone.called(request.clusterId(), request.to());
    return input(replies.vote(call -> core.receive(env.now(), call, request)));
  }

  Future<JoinResponse> join(JoinRequest request) {
    if (request.fresh() && !machine.accepts(request)) {
      return Future.succeededFuture(JoinResponse.otherApplication(options.getNodeId()));
    }
    peerCache.heardFrom(request.address());
    lone.introduced(request);
    return input(replies.join(call -> core.receive(env.now(), call, request)));
  }

  Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return input(replies.snapshot(call -> snapshots.receive(call, request)));
  }

  void disconnected(String serverId) {
    core.disconnected(env.now(), serverId);
    input();
  }

  void wake() {
    outbound.suspect();
  }

  /** A request forwarded by another server. */
  Future<Buffer> command(CommandRequest request) {
    refuseForeign(request.clusterId());
    boolean command = request.kind() == CommandRequest.Kind.COMMAND;
    if (command && !Envelope.valid(request.body())) {
      throw new RejectedException(Reason.MALFORMED, "a forwarded command cannot be read: run the same version on all"
        + " servers of the cluster", core.leaderId());
    }
    if (command && !machine.canApply(request.body())) {
      throw unknownMachine(Envelope.machine(request.body()));
    }
    admit(request.body(), command ? Envelope.MAX_OVERHEAD : 0, () -> command && machine.isUrgent(request.body()));
    // The leader writes the time into the command, so it needs a copy of its own.
    Promise<Buffer> outcome = env.promise();
    routing.perform(env.now(), request.kind(), command ? request.body().copy() : request.body(), request.hops(),
      outcome);
    return limits.hold(request.body(), outcome.future());
  }

  /** The leader compares the replicas. */
  JsonObject compare(Buffer question) {
    return check.answer(question);
  }

  /** Rejects a request that is meant for another cluster. */
  void refuseForeign(String clusterId) {
    if (!clusterId.equals(core.clusterId())) {
      throw new RejectedException(Reason.FOREIGN_CLUSTER, "this server belongs to cluster '" + core.clusterId()
        + "', but the request is for cluster '" + clusterId + "'");
    }
  }

  /** A request of an operator. */
  Future<Buffer> request(CommandRequest.Kind kind, Buffer body) {
    admit(body, 0, () -> false);
    return operations.request(kind, body);
  }

  /** The state machine has failed: fails all waiting requests. */
  private void machineFailed(Throwable cause) {
    String why = core.appliedState().refusal().getMessage() + ". Cause: " + cause;
    announcer.events().machineFailed(core.appliedState().failedAt(), cause);
    proposals.abandon(why);
    reads.abandon(why);
    snapshots.wishes().fail(core.appliedState().refusal());
    input();
  }

  /** Rejects a command for the state machine {@code name}, or returns the table that will take it to the leader. */
  RequestTable admit(String name, Buffer command) {
    refuseInConflict();
    admitState(name, command, () -> machine.isUrgent(name, command));
    RequestTable known = commands.get(name);
    return known != null ? known
      : commands.computeIfAbsent(name, added -> new RequestTable(name, env, thread, options, limits, routing));
  }

  /** A copy, since a caller that gets its answer may make the first command for another state machine. */
  private List<RequestTable> tables() {
    List<RequestTable> all = new ArrayList<>(commands.values());
    all.add(operations);
    return all;
  }

  /**
   * Reads from a state that is at most {@code maxAgeMillis} old; with 0, a linearizable read.
   *
   * @param waits whether the read waits for a leader if there is none
   */
  Future<Buffer> read(String name, Buffer query, long maxAgeMillis, boolean waits) {
    refuseInConflict();
    admitQuery(name, query);
    return input(reads.read(machine.named(name), query, maxAgeMillis, waits));
  }

  /** A read of the local state. */
  Future<Buffer> readLocal(String name, Buffer query) {
    admitQuery(name, query);
    return input(reads.local(machine.named(name), query));
  }

  /** A snapshot that contains every command acknowledged before this call. */
  Future<SnapshotStore.Reader> snapshot() {
    admitQuery(StateMachines.UNNAMED, Buffer.buffer());
    Promise<SnapshotStore.Reader> promise = env.promise();
    input(reads.barrier(() -> snapshots.wishes().add().onComplete(promise))).onFailure(promise::tryFail);
    return promise.future();
  }

  private void admitQuery(String name, Buffer query) {
    if (options.isWitness()) {
      throw new RejectedException(Reason.NOT_CONFIRMED, "server '" + options.getNodeId()
        + "' is a witness and keeps no state: ask another server", core.leaderId());
    }
    admitState(name, query, () -> false);
  }

  /** Admits a request that needs a working state machine. */
  private void admitState(String name, Buffer body, BooleanSupplier urgent) {
    if (!machine.has(name)) {
      throw unknownMachine(name);
    }
    if (core.appliedState().failedAt() > 0) {
      throw core.appliedState().refusal();
    }
    admit(body, 0, urgent);
  }

  private void refuseInConflict() {
    if (!core.solitude().conflict().isEmpty()) {
      throw new RejectedException(Reason.STOPPED, core.solitude().conflict());
    }
  }

  private RejectedException unknownMachine(String name) {
    return new RejectedException(Reason.NO_SUCH_MACHINE, "server '" + options.getNodeId() + "' has no state machine '"
      + name + "': check the name, and that all servers run a version that has it", core.leaderId());
  }

  private void admit(Buffer body, int overhead, BooleanSupplier urgent) {
    limits.admit(body, overhead, lingering(), core.leaderId(), urgent);
  }

  private int lingering() {
    return proposals.size() + outbound.forwarded() + reads.size();
  }

  private <T> Future<T> input(Future<T> reply) {
    input();
    return reply;
  }

  /** The protocol has new input: schedules one turn. */
  private void input() {
    if (!turnPending) {
      turnPending = true;
      env.execute(() -> thread.run(this::turn));
    }
  }

  private void turn() {
    routing.turn();
    turnPending = false;
    reads.confirm();
    Ready ready = core.drain();
    ready.sends().forEach(outbound::send);
    ready.write().ifPresent(this::write);
    ready.fetches().forEach(this::fetch);
    ready.installs().forEach(snapshots::install);
    ready.replies().forEach(replies::reply);
    failedMachine.settle();
    reads.settle();
    core.appliedState().delay(pace.delay(core.appliedState().committedBacklog()));
    applier.advance();
    if (snapshots.wishes().any() || digests.wanted()) {
      applier.pause();
    }
    if (core.term() > termOfLeader && !core.leaderAddress().isEmpty()) {
      termOfLeader = core.term();
      tables().forEach(RequestTable::leaderFound);
      reads.leaderFound();
      input();
    }
    publish();
    announcer.events().contact(core.leaving().removed(), env, options.getMaxElectionTimeout());
    farewell.turned();
    instrumentation.turned(this::vitals);
    rearm();
  }

  private void publish() {
    announcer.publish(Causes.added(core.state(), discovery, peerCache), snapshots.trouble());
  }

  private void write(Ready.Write write) {
    Consumer<Void> done = instrumentation.writing(write.entries(), durable -> {
      core.persisted(env.now());
      write.reset().ifPresent(meta -> snapshots.restore(meta, applier));
      input();
    });
    Future<Void> written = thread.ask(() -> write.reset()
      .map(meta -> log.compact(meta.lastIncludedIndex(), meta.lastIncludedTerm())
        .compose(replaced -> log.append(write.hardState(), write.entries())))
      .orElseGet(() -> log.append(write.hardState(), write.entries())));
    applier.writesTakeTime(!written.isComplete());
    thread.demand(() -> written, done, "the log failed");
  }

  private void fetch(Ready.Fetch fetch) {
    thread.demand(() -> log.read(fetch.fromIndex(), options.getMaxEntriesPerAppend(), options.getMaxBytesPerAppend()),
      entries -> {
        core.fetched(env.now(), fetch, entries);
        input();
      }, "the log cannot be read");
  }

  /** Sets the one timer for all deadlines. It may fire early, but never late. */
  private void rearm() {
    long deadline = Math.min(Math.min(core.deadline(), discovery.deadline()),
      Math.min(Math.min(outbound.deadline(), reads.deadline()), proposals.deadline()));
    deadline = Math.min(deadline, Math.min(announcer.events().deadline(), check.deadline()));
    if (deadline < alarm) {
      timer.cancel();
      alarm = deadline;
      timer = env.schedule(Math.max(0, deadline - env.now()), () -> thread.run(() -> {
        alarm = Long.MAX_VALUE;
        tick();
      }));
    }
  }

  private void tick() {
    long now = env.now();
    discovery.tick(now, core.clusterId().isEmpty());
    outbound.expire(now);
    proposals.expire(now);
    reads.expire(now);
    reads.again();
    snapshots.tick(now);
    peerCache.closeStrangers(now, announcer.latest().configuration(), options);
    announcer.events().disks(core.diskStalled(), snapshots.trouble());
    List<NodeVitals.Follower> followers = core.followers();
    announcer.events().followers(followers, core.state().lastIndex(), now, options.getMaxElectionTimeout());
    check.tick(now, followers);
    core.takeSetback().ifPresent(lines::setBack);
    catchUp.see(now, core.state());
    instrumentation.traffic().tick(now);
    if (now >= core.deadline()) {
      core.tick(now);
    }
    input();
  }

  /** Term and applied index for traces. While a leader answers a command, the index of that command. */
  Map<String, String> position() {
    return Map.of("rafty.term", Long.toString(core.term()), "rafty.index", Long.toString(applier.appliedTo()));
  }

  NodeVitals vitals() {
    NodeState state = announcer.latest();
    catchUp.see(env.now(), state);
    return new NodeVitals(state, catchUp.leaderlessMillis(env.now(), state), options.getMaxElectionTimeout(),
      catchUp.caughtUp(), catchUp.leaderCommit(state), core.diskStalled(), core.appliedState().failedAt(),
      snapshots.trouble(), Math.max(limits.open(), lingering()), limits.bytes(), core.uncommittedBytes(),
      core.refused(), applier.appliedEntries(), core.followers(), snapshots.transfers(), options.getMaxVoters());
  }

  Farewell farewell() {
    return farewell;
  }

  /** The node is about to stop: ends all open requests. */
  void abandon(String why) {
    timer.cancel();
    tables().forEach(table -> table.abandon(why));
    routing.abandon(why);
    proposals.abandon(why);
    reads.abandon(why);
    snapshots.abandon(why);
    outbound.abandon();
    replies.abandon(why);
  }
}
