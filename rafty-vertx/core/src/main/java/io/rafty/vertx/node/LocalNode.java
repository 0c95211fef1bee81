package io.rafty.vertx.node;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.protocol.Beat;
import io.rafty.vertx.protocol.Skipping;
import io.rafty.vertx.session.SessionMachine;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The public side of a node: its life cycle, and the way from any thread to the node's thread and back. {@link
 * NodeLoop} has what the node does while it runs.
 */
public final class LocalNode implements RaftNode {

  private final Env env;
  private final RaftOptions options;
  private final PeerCache peerCache;
  private final PeersProvider provider;
  private final NodeThread thread;
  private final NodeContext context;
  private final Announcer announcer;
  private final Inspection inspection;
  private final Instrumentation instrumentation;
  private final Observation observation;
  private final LogLines lines;
  private final MachineLife life;
  private final RaftEndpoint endpoint;
  private final ReplicatedMachine requests;
  private final Env.Timer home;
  private AtomicInteger busyLeaders = new AtomicInteger();
  private Optional<BooleanSupplier> idleLeaders;
  private Lifecycle lifecycle = Lifecycle.NEW;
  private Optional<NodeLoop> loop = Optional.empty();
  /** Fails if the node ends before it has started, so that no caller of {@code start()} waits forever. */
  private final Promise<Void> started;
  /** Without a context, since it may be asked for after Vert.x was closed. */
  private final Promise<Void> ended = Promise.promise();
  private Optional<Future<Void>> stopped = Optional.empty();
  private Optional<Future<Void>> left = Optional.empty();
  /** Completes when another node may use the log. */
  private Future<Void> released = Future.succeededFuture();
  private Future<Void> warm = Future.succeededFuture();

  /** Creates a node on the current Vert.x context, as {@link RaftNode#create} does. */
  public static LocalNode create(Vertx vertx, RaftOptions options, Log log, SnapshotStore snapshots,
                                 StateMachines machines, PeersProvider peers) {
    return create(Env.of(vertx), options, log, snapshots, machines, peers);
  }

  /** Creates a node in an environment of its own, such as a simulator's. */
  public static LocalNode create(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachines machines,
                                 PeersProvider peers) {
    return new LocalNode(env, new RaftOptions(options).validate(), log, snapshots, machines, peers);
  }

  private LocalNode(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachines machines,
                    PeersProvider peers) {
    this.env = env;
    this.options = options;
    this.provider = peers;
    this.idleLeaders = peers instanceof InProcessPeers ? Optional.empty() : Optional.of(() -> true);
    this.started = env.promise();
    this.thread = new NodeThread(env, () -> lifecycle.alive(), this::fail);
    this.lines = new LogLines(env, options.getNodeId(), group());
    this.life = new MachineLife(machines, env, thread, lines);
    this.context = new NodeContext(env, thread, options, log, snapshots, options.isWitness()
      ? SessionMachine.ofWitness(machines, new WitnessMachine())
      : SessionMachine.of(life.machines()).compared(options.isCompareReplicas()), lines);
    this.announcer = new Announcer(options.getNodeId(), lines::trouble);
    this.peerCache = new PeerCache(peers, (address, why) -> within(watch -> watch.connection(address, why)));
    this.instrumentation = new Instrumentation(env, lines);
    this.observation = new Observation(env, instrumentation, options.getNodeId(), group(), this::running);
    this.inspection = new Inspection(context, peerCache, instrumentation.traffic());
    this.requests = machine(StateMachines.UNNAMED);
    this.endpoint = new NodeEndpoint(this::running, observation, inspection);
    onChange(lines::changed).onEvent(lines::happened).onEvent(inspection::told);
    this.home = env.whenOver(this::halt);
  }

  /** Before the start: shares the count of leaders that wait for a commit with the other groups of a server. */
  public void countAmong(AtomicInteger busyLeadersOfServer) {
    busyLeaders = busyLeadersOfServer;
  }

  /** Before the start: the owner knows whether an idle leader may have yet to call. Asked on the node's thread. */
  public void expectIdleLeaders(BooleanSupplier expected) {
    idleLeaders = Optional.of(expected);
  }

  /** Before the start: the owner decides when to found a cluster, and what happens when two of them meet. */
  public void foundAtOnce() {
    idleLeaders = Optional.empty();
  }

  /** Before the start: all but failures, disks and keys is logged at DEBUG, since the owner reports on the cluster. */
  public void logQuietly() {
    lines.quiet();
  }

  /** Keeps the node out of its cluster, and so from being ready, until the warm-up is over. Call it before start. */
  public LocalNode startingAfter(Future<Void> warmUp) {
    warm = warmUp;
    return this;
  }

  @Override
  public Future<Void> start() {
    return enter(() -> {
      if (lifecycle != Lifecycle.NEW) {
        return Future.failedFuture(new IllegalStateException("node '" + options.getNodeId()
          + "' was started before: create a new one"));
      }
      lifecycle = Lifecycle.STARTING;
      new Start(context, provider, peerCache).run(warm, begin -> {
        if (!options.isWitness()) {
          life.started(begin.snapshot().isEmpty() && !context.machine().outlivesRestarts());
        }
        loop = Optional.of(new NodeLoop(context, provider, peerCache, announcer, instrumentation, inspection, begin,
          busyLeaders, idleLeaders));
        lifecycle = Lifecycle.RUNNING;
        loop.get().begin();
        started.tryComplete();
      }, failure -> {
        lifecycle = Lifecycle.FAILED;
        announcer.ended(failure.getMessage());
        release().onComplete(released -> {
          started.tryFail(failure);
          ended.tryFail(failure);
        });
      });
      return started.future();
    });
  }

  @Override
  public Future<Void> stop() {
    return outlast(() -> {
      if (stopped.isEmpty()) {
        Future<?> handedOver = lifecycle == Lifecycle.RUNNING ? loop.orElseThrow().farewell().handOver()
          : Future.succeededFuture();
        stopped = Optional.of(handedOver.transform(end -> halt()));
      }
      return stopped.get();
    });
  }

  @Override
  public Future<Void> leave(long timeoutMillis) {
    return outlast(() -> {
      if (left.isEmpty()) {
        left = Optional.of(running(node -> node.farewell().leave(timeoutMillis)).eventually(this::halt));
      }
      return left.get();
    });
  }

  @Override
  public Future<Void> ended() {
    return outlast(ended::future);
  }

  private Future<Void> halt() {
    if (lifecycle == Lifecycle.STOPPED || lifecycle == Lifecycle.FAILED) {
      return released;
    }
    lifecycle = Lifecycle.STOPPED;
    return end("the node was stopped", new RejectedException(Reason.STOPPED, "node '" + options.getNodeId()
      + "' was stopped before it had started")).onComplete(released -> ended.tryComplete());
  }

  /** Fail-stop: a node that can no longer guarantee correctness stops. */
  private void fail(Throwable cause) {
    if (lifecycle.alive()) {
      lifecycle = Lifecycle.FAILED;
      try {
        end("failed: " + cause.getMessage(), cause);
        lines.failed(cause);
      } finally {
        // neither a disk that does not answer nor a lack of memory may prevent the server from being restarted
        ended.tryFail(Printable.of(cause));
        env.fatal(cause);
      }
    }
  }

  private Future<Void> end(String why, Throwable cause) {
    loop.ifPresent(running -> running.abandon("node '" + options.getNodeId() + "': " + why));
    announcer.ended(why);
    release().onComplete(done -> started.tryFail(cause));
    loop.ifPresent(running -> running.farewell().abandon(why));
    return released;
  }

  private Future<Void> release() {
    home.cancel();
    released = Future.join(thread.ask(context.log()::close), thread.ask(context.store()::close), peerCache.close(),
      life.close()).<Void>mapEmpty().otherwiseEmpty();
    return released;
  }

  /** Reports why files with keys and secrets cannot be used; empty once they can. May be called from any thread. */
  public void keysFailing(String why) {
    within(watch -> watch.keys(why));
  }

  /** Ends the idle state if this node follows or leads the one at that address. May be called from any thread. */
  public void missing(String address) {
    NodeState now = state();
    if (now.configuration().members().stream().anyMatch(member -> member.address().equals(address)
      && (now.isLeader() || now.leaderId().equals(Optional.of(member.id()))))) {
      env.execute(() -> thread.run(() -> loop.ifPresent(NodeLoop::wake)));
    }
  }

  private void within(Consumer<EventDetector> told) {
    env.execute(() -> thread.run(() -> told.accept(announcer.events())));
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
  public ReplicatedMachine machine(String name) {
    return new MachineRequests(Objects.requireNonNull(name, "name"), this, observation);
  }

  @Override
  public Future<SnapshotStore.Reader> snapshot() {
    return running(NodeLoop::snapshot);
  }

  @Override
  public Future<Configuration> changeMembers(MembershipChange change) {
    try {
      change.add().values().forEach(provider::check);
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(new RejectedException(Reason.MALFORMED, e.getMessage()));
    }
    return running(node -> node.request(CommandRequest.Kind.CHANGE, change.toJson().toBuffer()))
      .map(Configuration::fromBuffer);
  }

  @Override
  public Future<Configuration> skip(long index) {
    return running(node -> inspection.nobodyHasApplied(index, announcer.latest().configuration()))
      .compose(nobody -> running(node -> node.request(CommandRequest.Kind.CHANGE, Skipping.wish(index))))
      .map(Configuration::fromBuffer);
  }

  @Override
  public Future<String> transferLeadership() {
    return transferLeadership(Member.NO_ID);
  }

  @Override
  public Future<String> transferLeadership(String memberId) {
    Objects.requireNonNull(memberId, "memberId");
    return running(node -> node.request(CommandRequest.Kind.TRANSFER, Buffer.buffer(memberId))).map(Buffer::toString);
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
    return latest.running() ? enter(() -> Future.succeededFuture(loop.orElseThrow().vitals()))
      : Future.succeededFuture(NodeVitals.notRunning(latest));
  }

  @Override
  public Future<JsonObject> inspect(String memberId) {
    Objects.requireNonNull(memberId, "memberId");
    return enter(() -> {
      boolean running = lifecycle == Lifecycle.RUNNING;
      if (memberId.equals(options.getNodeId())) {
        return running ? inspection.own(loop.orElseThrow().vitals())
          : Future.succeededFuture(inspection.report(NodeVitals.notRunning(announcer.latest())));
      }
      Configuration configuration = announcer.latest().configuration();
      Optional<Member> member = configuration.member(memberId).filter(known -> running);
      return member.map(other -> inspection.of(other, configuration.clusterId()))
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
    announcer.add(handler);
    return this;
  }

  @Override
  public RaftNode onEvent(Handler<RaftEvent> handler) {
    announcer.addWatcher(handler);
    return this;
  }

  private <T> Future<T> running(Function<NodeLoop, Future<T>> work) {
    return enter(() -> {
      if (lifecycle == Lifecycle.RUNNING) {
        return work.apply(loop.orElseThrow());
      }
      return Future.failedFuture(new RejectedException(Reason.STOPPED,
        "node '" + options.getNodeId() + "' is not running: " + announcer.latest().note()));
    });
  }

  /** Runs work on the node's thread, and completes the result on the caller's context, if there is one. */
  private <T> Future<T> enter(Supplier<Future<T>> work) {
    return env.call(() -> guarded(work));
  }

  /** The same for results that a caller without a context, such as a main method, may use after Vert.x was closed. */
  private Future<Void> outlast(Supplier<Future<Void>> work) {
    Promise<Void> promise = Vertx.currentContext() == null ? Promise.promise() : env.promiseForCaller();
    if (env.inContext()) {
      guarded(work).onComplete(promise);
      return promise.future();
    }
    return env.call(promise, () -> guarded(work));
  }

  private <T> Future<T> guarded(Supplier<Future<T>> work) {
    try {
      return work.get();
    } catch (RejectedException e) {
      return Future.failedFuture(e);
    } catch (RuntimeException | Error e) {
      fail(e);
      return Future.failedFuture(e);
    }
  }
}
