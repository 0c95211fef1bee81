package io.rafty.vertx.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.node.Feature;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.Pace;
import io.rafty.vertx.node.PendingReplies;
import io.rafty.vertx.node.RequestLimits;
import io.rafty.vertx.node.peers.Peers;
import io.rafty.vertx.options.FixedLimits;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.session.ClusterTime;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.session.SessionMachine;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Commands, from their caller to the protocol and back to their answer. The {@link RequestTable} of a state machine
 * numbers and retries them; this class routes each attempt to the protocol if this server is the leader, and otherwise
 * to the leader. In the leader's log, a command waits among the {@link Proposals} until it is applied. The requests of
 * operators take the same way.
 */
public final class Commands implements Feature, RequestTable.Performer {

  private final NodeContext context;
  private final RaftOptions options;
  private final SessionMachine machine;
  private final RaftCore core;
  private final RequestLimits limits;
  private final PendingReplies replies;
  private final Peers peers;
  private final Overload overload;
  private final Gathering gathering;
  private final Proposals proposals = new Proposals();
  private final ClusterTime clusterTime = new ClusterTime();
  private final Map<String, RequestTable> tables = new HashMap<>();
  /** Requests of operators. They can take long, and a session remembers all commands after its oldest open request. */
  private final RequestTable operations;
  private long termOfLeader;

  /** {@code busyLeaders} counts the nodes of this server that wait for a commit. */
  public Commands(NodeContext context, RaftCore core, RequestLimits limits, Pace pace, PendingReplies replies,
                  Peers peers, AtomicInteger busyLeaders) {
    this.context = context;
    this.options = context.options();
    this.machine = context.machine();
    this.core = core;
    this.limits = limits;
    this.replies = replies;
    this.peers = peers;
    this.overload = new Overload(options, pace);
    this.gathering = new Gathering(busyLeaders, options.getHeartbeatInterval(),
      (held, now) -> route(now, Kind.COMMAND, held.body(), held.hops(), held.handler()));
    this.operations = new RequestTable(StateMachines.UNNAMED, context, limits, this);
  }

  /** Rejects a command for the state machine {@code name}, or returns the table that will take it to the leader. */
  public RequestTable admit(String name, Buffer command) {
    limits.admitToCluster();
    limits.admit(name, command, () -> machine.isUrgent(name, command));
    RequestTable known = tables.get(name);
    return known != null ? known
      : tables.computeIfAbsent(name, added -> new RequestTable(name, context, limits, this));
  }

  /** A request of an operator. */
  public Future<Buffer> operate(Kind kind, Buffer body) {
    limits.admit(body, 0, () -> false);
    return operations.request(kind, body);
  }

  /** This leader hands over of its own accord, however many requests are open. */
  public void handOver(String successor) {
    operations.request(Kind.TRANSFER, Buffer.buffer(successor));
  }

  /** A request forwarded by another server. */
  public Future<Buffer> forwarded(CommandRequest request) {
    boolean command = request.kind() == Kind.COMMAND;
    if (command && !Envelope.valid(request.body())) {
      throw new RejectedException(Reason.MALFORMED, "a forwarded command cannot be read: run the same version on all"
        + " servers of the cluster", core.leaderId());
    }
    if (command && !context.machines().canApply(Envelope.machine(request.body()))) {
      throw limits.unknownMachine(Envelope.machine(request.body()));
    }
    limits.admit(request.body(), command ? Envelope.MAX_OVERHEAD : 0,
      () -> command && machine.isUrgent(request.body()));
    // The leader writes the time into the command, so it needs a copy of its own.
    Promise<Buffer> outcome = context.env().promise();
    perform(context.now(), request.kind(), command ? request.body().copy() : request.body(), request.hops(),
      outcome);
    return limits.hold(request.body(), outcome.future());
  }

  /**
   * Carries out a request here or on the leader. Does not throw: {@code handler} receives rejections, too. It is called
   * once, on the node's thread. To return a Future instead would cost several objects for each command.
   */
  private void perform(long now, Kind kind, Buffer body, int hops, Completable<Buffer> handler) {
    if (kind == Kind.COMMAND && gathering.holds()) {
      gathering.hold(now, new Gathering.Command(body, hops, handler));
      return;
    }
    if (kind == Kind.TRANSFER) {
      // a leader that hands over accepts no more commands
      gathering.release(now);
    }
    route(now, kind, body, hops, handler);
  }

  private void route(long now, Kind kind, Buffer body, int hops, Completable<Buffer> handler) {
    try {
      if (!core.isLeader()) {
        peers.forward(kind, body, hops).onComplete(handler);
        return;
      }
      switch (kind) {
        case COMMAND -> {
          Optional<Buffer> refusal = machine.commandCheck().refusal(body);
          if (refusal.isPresent()) {
            refuse(refusal.get(), handler);
          } else {
            proposals.add(propose(now, body), core.term(), now + options.getRequestTimeout(), handler);
            context.wake();
          }
        }
        case READ_INDEX -> replies.readIndex().map(index -> Buffer.buffer().appendLong(index)).onComplete(handler);
        case TRANSFER, CHANGE -> replies.operation(kind, body).onComplete(handler);
        case INSPECT -> throw new RejectedException(Reason.MALFORMED, "an INSPECT request cannot be forwarded");
      }
    } catch (RejectedException e) {
      handler.fail(e);
    }
  }

  @Override
  public void perform(long now, Kind kind, Buffer body, Completable<Buffer> outcome) {
    perform(now, kind, body, 0, outcome);
  }

  @Override
  public boolean isLeader() {
    return core.isLeader();
  }

  @Override
  public long lastApplied() {
    return core.lastApplied();
  }

  /** An earlier leader with a newer version may have accepted the same command, unless all its entries are applied. */
  private void refuse(Buffer answer, Completable<Buffer> handler) {
    if (core.appliedState().failedAt() > 0) {
      throw core.appliedState().refusal();
    }
    if (!machine.commandCheck().hasOpened(core.term())) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    handler.succeed(answer);
  }

  private long propose(long now, Buffer envelope) {
    long waiting = core.uncommittedBytes();
    if (core.takesCommands()) {
      BooleanSupplier urgent = () -> machine.isUrgent(envelope);
      overload.admitToMachine(now, core.appliedState().backlog(), proposals.deadline(), urgent);
      overload.admitToCommit(now, core.term(), waiting, urgent);
    }
    long most = options.getMaxPendingBytes();
    // An entry takes more memory than its request. So the limit for requests does not keep this room for urgent ones.
    if (waiting > most && envelope.length() <= RequestLimits.URGENT_BYTES + Envelope.MAX_OVERHEAD
      && machine.isUrgent(envelope)) {
      most += (long) FixedLimits.URGENT_REQUESTS * RequestLimits.URGENT_BYTES;
    }
    Envelope.stamp(envelope, clusterTime.of(core.term(), now, machine.time()));
    long index = core.propose(now, envelope, most);
    overload.appended(now, core.term(), index, waiting, waiting + LogEntry.OVERHEAD + envelope.length());
    return index;
  }

  /** The commands that wait for their entries to be applied. */
  public Proposals proposals() {
    return proposals;
  }

  @Override
  public void beforeTurn() {
    overload.committed(context.env(), core.appliedState().commitIndex());
    gathering.turn(context.env(), () -> core.uncommittedBytes() > 0);
  }

  @Override
  public void turn(Ready ready) {
    if (core.knowsLeaderAfter(termOfLeader)) {
      termOfLeader = core.term();
      allTables().forEach(RequestTable::leaderFound);
    }
  }

  @Override
  public long deadline() {
    return proposals.deadline();
  }

  @Override
  public void tick(long now) {
    proposals.expire(now);
  }

  @Override
  public void abandon(String why) {
    allTables().forEach(table -> table.abandon(why));
    gathering.abandon(why);
    proposals.abandon(why);
  }

  /** A copy, since a caller that gets its answer may make the first command for another state machine. */
  private List<RequestTable> allTables() {
    List<RequestTable> all = new ArrayList<>(tables.values());
    all.add(operations);
    return all;
  }
}
