package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.Calls;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.spi.BatchingPeer;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Discovers and calls the other servers. Timeouts use the node's own clock, so a peer that never responds costs only a
 * little memory. Entries and snapshot chunks have no timeout, because a link may be slow: their senders limit how many
 * are in flight, and probe when they are overdue.
 */
public final class Peers implements NodeLoopParticipant {

  private static final int CLOSE_IDLE_AFTER_TIMEOUTS = 100;

  private final NodeContext context;
  private final Env env;
  private final RaftOptions options;
  private final RaftCore core;
  private final PeerCache peerCache;
  private final Instrumentation instrumentation;
  private final HealthConditions conditions;
  private final String application;
  private final Calls messages;
  private final Calls commands;
  private final Optional<BooleanSupplier> idleLeaders;
  private final RivalClusterDetector watch;
  private final MessageCorruptionDetector transportCheck;
  private final LeaderAddressCheck addressCheck;
  private final Discovery discovery;
  private final BooleanSupplier often;
  private List<NodeCondition> knownConditions = List.of();
  private boolean advisedMigration;
  private int forwarded;
  private long forwardedInTerm;

  /**
   * Creates the peers of one node.
   *
   * @param idleLeaders whether an idle leader might not have contacted this server yet; empty if no cluster can know
   *                    this server
   * @param discovered  called when the protocol has received addresses, so that it acts on them immediately
   */
  public Peers(NodeContext context, RaftCore core, PeerCache peerCache, Instrumentation instrumentation,
               HealthConditions conditions, Optional<BooleanSupplier> idleLeaders, Runnable discovered) {
    this.context = context;
    this.env = context.env();
    this.options = context.options();
    this.core = core;
    this.peerCache = peerCache;
    this.instrumentation = instrumentation;
    this.conditions = conditions;
    this.application = context.machine().application();
    this.messages = new Calls(options::getMaxElectionTimeout);
    this.commands = new Calls(options.getRequestTimeout());
    this.idleLeaders = idleLeaders;
    this.watch = new RivalClusterDetector(context, core, conditions, idleLeaders.isPresent());
    this.transportCheck = new MessageCorruptionDetector(context, conditions);
    this.addressCheck = new LeaderAddressCheck(context, core, conditions);
    this.often = () -> core.clusterId().isEmpty() || watch.isAlert();
    this.discovery = new Discovery(context, peerCache.provider(), conditions, addresses -> {
      core.seeds(env.now(), addresses);
      watch.discovered(addresses);
      peerCache.closeUnusedSince(env.now() - CLOSE_IDLE_AFTER_TIMEOUTS * options.getMaxElectionTimeout());
      discovered.run();
    });
  }

  /** Called once this server can be reached. */
  public void begin() {
    core.members().announce();
    listen();
    watch.begin();
  }

  private void listen() {
    idleLeaders.ifPresent(idle -> core.members().listen(core.clusterId().isEmpty() && idle.getAsBoolean()));
  }

  /** Called when a leader or candidate of that cluster has sent a message for the member {@code to}. */
  public void onClusterMessage(String clusterId, ServerId to) {
    if (!clusterId.equals(core.clusterId())) {
      core.members().called(clusterId, to);
    }
  }

  /** Called when a leader has sent entries or a heartbeat. Throws if a transport has visibly changed the entries. */
  public void calledByLeader(AppendEntries request) {
    if (!request.clusterId().equals(core.clusterId())) {
      watch.calledByLeaderOf(request.clusterId());
      onClusterMessage(request.clusterId(), request.to());
    } else if (peerCache.hasCustomTransport()) {
      transportCheck.received(request);
    }
  }

  /** The rival clusters that should be the same cluster as this server's (split brain), for its report. */
  public List<MemberReport.Rival> otherClusters() {
    return watch.rivals();
  }

  /**
   * Handles a join request, or throws to reject it. Calls {@code join} if this server should join the sender's cluster.
   */
  public void onJoinRequest(JoinRequest request, Consumer<SecondClusterException> join) {
    if (request.clusterId().equals(core.clusterId())) {
      transportCheck.received(request);
    }
    peerCache.heardFrom(request.address());
    watch.invited(request, join);
    watch.introduced(request);
  }

  @Override
  public void turn(Ready ready) {
    if (!knownConditions.equals(conditions.all())) {
      knownConditions = conditions.all();
      core.cannotCall(Stream.of(HealthConditionKind.CONNECTION_FAILING, HealthConditionKind.WRONG_ADDRESS)
        .flatMap(kind -> conditions.subjects(kind).stream()).toList());
    }
    for (int i = 0; i < ready.sends().size(); i++) {
      send(ready.sends().get(i));
    }
  }

  private void send(Ready.Send message) {
    switch (message) {
      case Ready.SendAppend append -> append(append);
      case Ready.SendVote vote -> requestVote(vote);
      case Ready.SendJoin join -> introduce(join);
      case Ready.WarmUp way -> ExceptionSafeCalls.run(() -> peerCache.at(way.address(), env.now()).warmUp());
    }
  }

  /**
   * Sends a vote request. It has no timeout of its own, because the response counts for as long as the campaign lasts.
   */
  private void requestVote(Ready.SendVote vote) {
    context.ask(() -> peerCache.at(vote.address(), env.now()).requestVote(vote.message()), response -> {
      core.answered(env.now(), vote, response);
      context.wake();
    }, failure -> { });
  }

  private void introduce(Ready.SendJoin join) {
    JoinRequest request =
      MemberManager.isOfStranger(join.message()) ? join.message() : join.message().withApplication(application);
    call(() -> peerCache.at(join.address(), env.now()).join(request), response -> {
      core.answered(env.now(), join, response);
      watch.answered(join.address(), response);
      addressCheck.answered(join.address(), response);
      if (response.standing() == JoinResponse.Standing.OTHER_APPLICATION) {
        adviseMigration(join.address());
      }
      if (watch.isAlert()) {
        discovery.hurry(env.now());
      }
    }, () -> {
      core.lost(env.now(), join);
      watch.silent(join.address());
      addressCheck.forget(join.address());
    });
  }

  private void adviseMigration(String address) {
    if (!advisedMigration && !context.machines().transactional().isEmpty()) {
      advisedMigration = true;
      context.lines().advise("the server at " + address + " rejects this server. If they are meant to be one cluster,"
        + " check that both use Service.create. " + WrongStateMachineKindException.MIGRATION);
    }
  }

  /** Sends entries or a heartbeat. A late response is processed like any other response. */
  private void append(Ready.SendAppend append) {
    int entries = append.message().entries().size();
    Optional<Calls.Call> timed = entries == 0 ? Optional.of(messages.begin(env.now(), () -> lost(append)))
      : Optional.empty();
    long began = instrumentation.begin();
    context.back(ExceptionSafeCalls.call(() -> peerCache.at(append.address(), env.now())
      .appendEntries(append.message())),
      (response, failure) -> {
        boolean inTime = timed.isEmpty() || messages.end(timed.get());
        if (failure != null) {
          failed(append, failure, inTime);
          return;
        }
        instrumentation.answered(append.to(), entries, began);
        core.answered(env.now(), append, response);
        context.wakeForEntries();
      });
  }

  private void failed(Ready.SendAppend append, Throwable failure, boolean inTime) {
    Reason reason = failure instanceof RejectedException rejected ? rejected.reason() : Reason.NONE;
    if (reason == Reason.FOREIGN_CLUSTER) {
      core.members().invite(append.address());
      context.wake();
    } else if (reason == Reason.OVERLOADED) {
      core.overloaded(append);
    }
    if (inTime) {
      lost(append);
    }
  }

  private void lost(Ready.SendAppend append) {
    core.lost(env.now(), append);
    context.wake();
  }

  /** Sends a chunk of a snapshot. */
  public void install(Ready.Install install, InstallSnapshot piece, Consumer<InstallSnapshotResponse> answered,
                      Runnable lost) {
    context.ask(() -> peerCache.at(install.address(), env.now()).installSnapshot(piece), response -> {
      answered.accept(response);
      context.wake();
    }, failure -> lost.run());
  }

  private <T> void call(Supplier<Future<T>> request, Consumer<T> answered, Runnable lost) {
    Runnable failed = () -> {
      lost.run();
      context.wake();
    };
    Calls.Call call = messages.begin(env.now(), failed);
    context.ask(request, response -> {
      if (messages.end(call)) {
        answered.accept(response);
        context.wake();
      }
    }, failure -> {
      if (messages.end(call)) {
        failed.run();
      }
    });
  }

  /** Passes a request on to the leader. Throws if that is not possible. */
  public Future<Buffer> forward(CommandRequest.Kind kind, Buffer body, int hops) {
    String leader = nextHop(hops);
    CommandRequest request = new CommandRequest(core.clusterId(), kind, body, hops + 1);
    Promise<Buffer> outcome = env.promise();
    Consumer<@Nullable Throwable> ended = countForwarded(leader, 1);
    outcome.future().onComplete((result, failure) -> ended.accept(failure));
    callLeader(leader, peer -> peer.command(request), outcome);
    return outcome.future();
  }

  /**
   * Passes commands on to a leader for which {@link #leaderReadsBatches} has just been true. Does not throw: the
   * handler of each command receives rejections, too.
   */
  public void forward(List<Buffer> bodies, int hops, List<Completable<Answer>> handlers) {
    String leader;
    try {
      leader = nextHop(hops);
    } catch (RejectedException rejection) {
      handlers.forEach(handler -> handler.fail(rejection));
      return;
    }
    CommandBatchRequest batch = new CommandBatchRequest(core.clusterId(), bodies, hops + 1);
    ForwardedBatch open = new ForwardedBatch(handlers, countForwarded(leader, bodies.size()));
    Handler<CommandBatchResponse> responses =
      part -> context.back(Future.succeededFuture(part), (response, none) -> open.received(response));
    callLeader(leader, peer -> ((BatchingPeer) peer).commands(batch, responses), (nothing, failure) -> {
      if (failure != null) {
        open.failRest(failure);
      }
    });
  }

  /** True if commands may be forwarded in batches. */
  public boolean leaderReadsBatches() {
    return peerCache.readsBatches(core.leaderAddress());
  }

  /** The address of the leader. Throws if a request that has made so many hops cannot be forwarded. */
  private String nextHop(int hops) {
    String leader = core.leaderAddress();
    if (leader.isEmpty()) {
      throw new RejectedException(Reason.NO_LEADER, "no leader is known at the moment: retry a little later");
    }
    if (options.getMaxHops() == 0) {
      throw new RejectedException(Reason.NOT_LEADER, "server '" + core.leaderId() + "' at " + leader
        + " is the leader, and forwarding is switched off", core.leaderId());
    }
    if (hops >= options.getMaxHops()) {
      throw new RejectedException(Reason.TOO_MANY_HOPS, "the request was forwarded " + hops
        + " times without reaching the leader: retry a little later", core.leaderId());
    }
    return leader;
  }

  /** Counts requests as forwarded. Returns what must be called when each of them ends, with its failure or null. */
  private Consumer<@Nullable Throwable> countForwarded(String address, int requests) {
    long term = core.term();
    forwarded = forwarded() + requests;
    forwardedInTerm = term;
    return failure -> {
      forwarded -= term == forwardedInTerm ? 1 : 0;
      if (failure != null) {
        addressCheck.forwardFailed(address, failure);
        suspectLeader();
      }
    };
  }

  private void callLeader(String address, Function<Peer, Future<CommandResponse>> request,
                          Completable<Buffer> outcome) {
    // the next turn of the node sets the timer for this request's deadline
    context.wake();
    Calls.Call call = commands.begin(env.now(), () -> outcome.fail(new UnknownOutcomeException(
      "the leader at " + address + " did not respond before the timeout; the request may still take effect")));
    context.ask(() -> request.apply(peerCache.at(address, env.now())), response -> {
      if (commands.end(call)) {
        Future<Buffer> result = response.toFuture();
        outcome.complete(result.result(), result.failed() ? forCaller(address, result.cause()) : null);
      }
    }, failure -> {
      if (commands.end(call)) {
        outcome.fail(new UnknownOutcomeException("the connection to the leader at " + address
          + " failed; the request may still take effect: " + Failures.message(failure)));
      }
    });
  }

  /**
   * Converts the failure of a forwarded request for its caller. If a server of another cluster has taken the address of
   * a dead leader, the caller gets NO_LEADER, since that is not the caller's mistake and an election will follow.
   */
  private static Throwable forCaller(String address, Throwable failure) {
    return failure instanceof RejectedException rejected && rejected.reason() == Reason.FOREIGN_CLUSTER
      ? new RejectedException(Reason.NO_LEADER, "the leader is no longer at " + address + ": retry a little later")
      : failure;
  }

  /**
   * Tells the protocol that the leader may be gone. A failed forward is an early sign of that, whereas the timeout of
   * an idle leader's followers expires late.
   */
  public void suspectLeader() {
    if (core.suspect(env.now())) {
      context.wake();
    }
  }

  /** See {@link MemberManager#vouch}. */
  public void vouch(List<Member> others) {
    core.members().vouch(others);
  }

  /** See {@link RaftCore#lessBusy}. */
  public void lessBusy(String memberId) {
    core.lessBusy(env.now(), memberId);
    context.wake();
  }

  /** See {@link RaftCore#stretched}. */
  public void stretched(int factor) {
    core.stretched(env.now(), factor);
    context.wake();
  }

  /** See {@link RaftCore#encouraged}. */
  public void encourage() {
    core.encouraged(env.now());
    context.wake();
  }

  /**
   * The number of forwarded requests to which the leader of this term has not responded yet. Requests to an earlier
   * leader do not count: it may have lost power, and its requests must not use up the limit for new requests.
   */
  public int forwarded() {
    return forwardedInTerm == core.term() ? forwarded : 0;
  }

  @Override
  public void tick(long now) {
    if (core.clusterId().isEmpty()) {
      listen();
    }
    discovery.tick(now, often);
    addressCheck.tick(now);
    messages.expire(now);
    commands.expire(now);
    peerCache.tick(now, core.state().configuration(), options);
    conditions.forget(HealthConditionKind.CONNECTION_FAILING, peerCache::isClosed);
  }

  @Override
  public long deadline() {
    return Math.min(Math.min(discovery.deadline(), addressCheck.deadline()),
      Math.min(messages.deadline(), commands.deadline()));
  }

  /** Fails the forwarded requests with an unknown outcome, because the node is stopping. */
  @Override
  public void abandon(String why) {
    commands.expire(Long.MAX_VALUE);
  }
}
