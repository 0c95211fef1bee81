package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.PendingReplies;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.RequestLimits.Load;
import io.rafty.vertx.internal.node.admission.RequestLimits.Priority;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.ClusterTime;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Routes commands from their caller to the protocol, and their responses back. The {@link RequestTable} of a state
 * machine numbers and retries the commands. This class passes each attempt to the protocol if this server is the
 * leader, and otherwise to the leader. In the leader's log, a command waits among the {@link Proposals} until it is
 * applied. The requests of operators, and the requests for the read index, take the same route.
 */
public final class CommandRouter implements NodeLoopParticipant, RequestTable.Performer {

  private final NodeContext context;
  private final RaftOptions options;
  private final SessionMachine machine;
  private final RaftCore core;
  private final RequestLimits limits;
  private final PendingReplies replies;
  private final Peers peers;
  private final CommandForwarder forwarder;
  private final LogBacklog logBacklog;
  private final CommandSequencer sequencer;
  private final CommandBatcher batcher;
  private final Proposals proposals;
  private final LeaderAppendBatch batch;
  private final AdmissionQueue queue;
  private final UncommittedTransactions transactions;
  private final ClusterTime clusterTime = new ClusterTime();
  private final Map<String, RequestTable> tables = new HashMap<>();
  /**
   * The requests of operators. They have their own table because they can take long, and a session remembers all
   * commands after its oldest open request.
   */
  private final RequestTable operations;
  /**
   * The requests for the read index. They have their own table, because a table takes memory for all requests after its
   * oldest open request.
   */
  private final RequestTable readIndexes;
  private long termOfLeader;
  private boolean armed;

  /** Creates the router. {@code busyLeaders} counts the nodes of this server that wait for a commit. */
  public CommandRouter(NodeContext context, RaftCore core, RequestLimits limits, ApplyStopwatch stopwatch,
                       PendingReplies replies, Peers peers, AtomicInteger busyLeaders, StateQuota quota) {
    this.context = context;
    this.options = context.options();
    this.machine = context.machine();
    this.core = core;
    this.limits = limits;
    this.replies = replies;
    this.peers = peers;
    this.forwarder = new CommandForwarder(context, peers);
    this.proposals =
      new Proposals(Math.max(options.getMaxCommandBytes(), HeapShare.largestMessage(context.env().heap())));
    this.logBacklog = new LogBacklog(options, stopwatch);
    this.batcher = new CommandBatcher(busyLeaders, options, new GroupCommitDelay(context.env()));
    this.sequencer = new CommandSequencer(context, core, this::addToBatch);
    this.batch = new LeaderAppendBatch(context, core, limits, logBacklog, proposals, quota, sequencer);
    this.transactions = new UncommittedTransactions(context, core);
    this.queue = new AdmissionQueue(context, core, batch, transactions);
    this.operations = new RequestTable(StateMachines.UNNAMED, context, limits, this);
    this.readIndexes = new RequestTable(StateMachines.UNNAMED, context, limits, this);
  }

  /** Rejects a command for the state machine {@code name}, or returns the table that will take it to the leader. */
  public RequestTable admit(String name, Buffer command) {
    refuseIfRetired();
    refuseWithoutMachine(name);
    limits.admit(name, command);
    return tableOf(name);
  }

  /** Takes the command of a client to the leader, or rejects it. */
  public void request(long now, long deadline, String name, ClientCommand command, Completable<Buffer> caller) {
    refuseIfRetired();
    refuseWithoutMachine(name);
    try {
      limits.admit(name, command.command());
    } catch (RejectedException rejection) {
      tableOf(name).orderedEnvelopeOf(command).ifPresent(envelope -> sequencer.rejected(now, envelope, rejection));
      throw rejection;
    }
    tableOf(name).request(now, deadline, command, caller);
  }

  private RequestTable tableOf(String name) {
    RequestTable known = tables.get(name);
    return known != null ? known
      : tables.computeIfAbsent(name, added -> new RequestTable(name, context, limits, this));
  }

  /** Rejects a command or a read that needs the cluster, if this server has stopped serving. */
  public void refuseIfRetired() {
    if (!core.retirement().isEmpty()) {
      throw new RejectedException(Reason.STOPPED, core.retirement());
    }
  }

  /** Rejects a request if its state machine is missing or stopped. */
  public void refuseWithoutMachine(String name) {
    if (!context.machines().has(name)) {
      throw unknownMachine(name);
    }
    if (core.appliedState().isStopped()) {
      throw core.appliedState().refusal();
    }
    if (core.appliedState().awaitsState()) {
      throw new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' is being repaired, and waits"
        + " for the leader's state: ask another server", core.leaderId());
    }
  }

  private RejectedException unknownMachine(String name) {
    return new RejectedException(Reason.NO_SUCH_MACHINE, "server '" + options.getNodeId() + "' has no state machine '"
      + name + "': check the name, and that all servers run a version that has it", core.leaderId());
  }

  /** Handles a request of an operator. */
  public Future<Buffer> handleOperation(Kind kind, Buffer body) {
    limits.admit(Priority.OPERATOR, body);
    return operations.request(kind, body);
  }

  /** The table that takes this server's requests for the read index to the leader. */
  public RequestTable readIndexes() {
    return readIndexes;
  }

  /** Handles a request that another server has forwarded. */
  public Future<Buffer> forwarded(CommandRequest request) {
    Promise<Buffer> outcome = context.env().promise();
    Buffer body = request.body();
    long now = context.now();
    if (request.kind() == Kind.COMMAND) {
      forwardedCommand(now, body, request.hops(),
        (answer, failure) -> outcome.complete(failure == null ? answer.toBuffer() : null, failure));
      return outcome.future();
    }
    limits.admit(request.kind() == Kind.READ_INDEX ? Priority.READ_INDEX : Priority.OPERATOR, body);
    handleOperation(now, request.kind(), body, request.hops(), outcome);
    int readIndex = request.kind() == Kind.READ_INDEX ? 1 : 0;
    limits.enter(now, Load.OTHER, body);
    limits.countReadIndexes(readIndex);
    return outcome.future().onComplete(over -> {
      limits.leave(Load.OTHER, body, limits.deadline(now), over.cause());
      limits.countReadIndexes(-readIndex);
    });
  }

  /** Handles the commands that another server has forwarded together. Each is admitted or rejected by itself. */
  public void forwarded(CommandBatchRequest commands, Handler<CommandBatchResponse> responses) {
    long now = context.now();
    BatchResponder responder = new BatchResponder(context.env(), commands.commands().size(), responses);
    for (int i = 0; i < commands.commands().size(); i++) {
      int position = i;
      forwardedCommand(now, commands.commands().get(position), commands.hops(),
        (answer, failure) -> responder.respond(position, answer, failure));
    }
  }

  /** Does not throw: {@code handler} receives rejections, too. */
  private void forwardedCommand(long now, Buffer body, int hops, Completable<Answer> handler) {
    Envelope envelope;
    try {
      envelope = admitForwarded(now, body);
    } catch (RejectedException rejection) {
      handler.fail(rejection);
      return;
    }
    long deadline = limits.deadline(now);
    limits.enter(now, Load.COMMAND, body);
    gather(now, deadline, envelope, hops, (answer, failure) -> {
      limits.leave(Load.COMMAND, body, deadline, failure);
      handler.complete(answer, failure);
    });
  }

  private Envelope admitForwarded(long now, Buffer body) {
    Envelope envelope = Envelope.read(body).orElseThrow(() -> new RejectedException(Reason.MALFORMED,
      "a forwarded command cannot be read: run the same version on all servers of the cluster", core.leaderId()));
    if (!context.machines().canApply(envelope.machine()) && !MigratedCommand.isOnlyTime(envelope)) {
      throw unknownMachine(envelope.machine());
    }
    try {
      limits.admit(envelope, body);
      return envelope;
    } catch (RejectedException rejection) {
      sequencer.rejected(now, envelope, rejection);
      throw rejection;
    }
  }

  /** Carries out a command that this node has created itself. Such a command is not retried. */
  public void perform(long now, Envelope command, Completable<Answer> outcome) {
    perform(now, limits.deadline(now), command, outcome);
  }

  @Override
  public void perform(long now, long deadline, Envelope command, Completable<Answer> outcome) {
    gather(now, deadline, command, 0, outcome);
  }

  /**
   * Carries out a command here or on the leader. Does not throw: {@code handler} receives rejections, too. The handler
   * is called once, on the node's thread. Returning a Future instead would cost several objects for each command.
   */
  private void gather(long now, long deadline, Envelope command, int hops, Completable<Answer> handler) {
    if (!core.isLeader() && batcher.size() == 0 && queue.size() == 0) {
      forwarder.forward(command, hops, handler);
      return;
    }
    sequencer.arrive(now, new CommandBatcher.Command(command, hops, deadline, handler));
  }

  private void addToBatch(long now, CommandBatcher.Command command) {
    batcher.hold(now, command, open() + 1);
    wakeWhenDue(now);
  }

  /**
   * Schedules a turn for the batched commands, now or when they are due. The end of a write causes a turn anyway, but a
   * timer is needed so that a slow disk does not delay the commands.
   */
  private void wakeWhenDue(long now) {
    if (!core.isLeader() || batcher.isDue(now, core.isWriting())) {
      context.wakeForEntries();
    } else if (!armed && !batcher.isCrowded()) {
      armed = true;
      context.after(batcher.untilOverdue(now), () -> {
        armed = false;
        if (batcher.size() > 0) {
          wakeWhenDue(context.now());
        }
      });
    }
  }

  /**
   * Forwards the commands of a former leader. Commands beyond the limit of the {@link ForwardingWindow} are rejected,
   * and their senders retry them.
   */
  private void forwardAll(List<CommandBatcher.Command> commands) {
    int forwarded = Math.min(commands.size(), ForwardingWindow.capacity(options));
    commands.subList(0, forwarded)
      .forEach(command -> forwarder.forward(command.envelope(), command.hops(), command.handler()));
    if (forwarded < commands.size()) {
      RejectedException rejection = new RejectedException(Reason.NO_LEADER, "server '" + options.getNodeId()
        + "' is no longer the leader: retry a little later");
      commands.subList(forwarded, commands.size()).forEach(command -> command.handler().fail(rejection));
    }
  }

  /**
   * Passes the batched commands to the admission queue, and from there to the log. Forwards them if this server is no
   * longer the leader.
   */
  private void release(long now) {
    List<CommandBatcher.Command> commands = batcher.release(open());
    if (!core.isLeader()) {
      forwardAll(Stream.concat(queue.removeAll().stream(), commands.stream()).toList());
      return;
    }
    batch.begin(now, timeForEntries(now), commands.size());
    queue.submit(now, commands);
    if (queue.needsPause()) {
      context.pause(batch.work(), this::releaseAfterPause);
    }
    batch.propose();
  }

  private void releaseAfterPause() {
    release(context.now());
    context.wakeForEntries();
  }

  /** The cluster time that this leader gives to a command now. */
  public long timeForEntries(long now) {
    long clock = now + context.env().skipped();
    if (!clusterTime.leads(core.term())) {
      clusterTime.follow(clock, true, machine.commands(), machine.time());
      clusterTime.lead(core.term(), clock, core.appliedState().hasCommandsToApply());
    }
    return clusterTime.of(clock, machine.time());
  }

  /** The cluster time for a query on this server. */
  public long timeForQueries() {
    return clusterTime.estimate(context.now() + context.env().skipped(), machine.commands(), machine.time());
  }

  public UncommittedTransactions transactions() {
    return transactions;
  }

  /**
   * Sets the condition under which this leader postpones commands, because a new cluster does not know its versions
   * yet.
   */
  public void postponeWhile(BooleanSupplier starting) {
    batch.postponeWhile(starting);
  }

  /** Sets the check with which this leader rejects a key whose form is outdated. */
  public void checkKeyFormsWith(Consumer<Envelope> check) {
    batch.checkKeyFormsWith(check);
  }

  /** Carries out a request other than a command, here or on the leader. {@code handler} also receives rejections. */
  private void handleOperation(long now, Kind kind, Buffer body, int hops, Completable<Buffer> handler) {
    if (kind == Kind.TRANSFER) {
      // append the batched commands first, because a leader accepts no commands during a leadership transfer
      release(now);
      forwarder.send();
      context.wake();
    }
    try {
      Future<Buffer> outcome = !core.isLeader() ? peers.forward(kind, body, hops) : switch (kind) {
        case READ_INDEX -> replies.readIndex().map(index -> Buffer.buffer().appendLong(index));
        case TRANSFER, CHANGE -> replies.operation(kind, body);
        case INSPECT, COMMAND -> throw new RejectedException(Reason.MALFORMED,
          "a request of kind " + kind + " cannot be forwarded");
      };
      outcome.onComplete(handler);
    } catch (RejectedException e) {
      handler.fail(e);
    }
  }

  @Override
  public void perform(long now, Kind kind, Buffer body, Completable<Buffer> outcome) {
    handleOperation(now, kind, body, 0, outcome);
  }

  @Override
  public boolean isLeader() {
    return core.isLeader();
  }

  @Override
  public boolean isUrgent(String name, Buffer command) {
    return machine.isUrgent(name, command);
  }

  @Override
  public long lastApplied() {
    return core.lastApplied();
  }

  @Override
  public boolean hasAppliedAllCommitted() {
    return core.lastApplied() >= core.appliedState().commitIndex();
  }

  /** Gives a result of this server's state machine to the request that waits for it, if there is one. */
  Optional<RequestTable.LocalResult> appliedHere(Envelope command, Answer answer) {
    return List.copyOf(tables.values()).stream().flatMap(table -> table.appliedHere(command, answer).stream())
      .findFirst();
  }

  /** True if this follower has commands that wait for the leader's response. */
  boolean hasForwarded() {
    return !core.isLeader() && limits.open() > 0;
  }

  /** The number of commands that are early, batched, queued, waiting in the log, or about to be forwarded. */
  public int open() {
    return sequencer.size() + batcher.size() + queue.size() + proposals.size() + forwarder.size();
  }

  /** The commands that wait for their entries to be applied. */
  public Proposals proposals() {
    return proposals;
  }

  /** Schedules a turn if queued commands can now enter the log, for example because entries were applied. */
  public void wakeIfQueueIsDue() {
    if (sequencer.isDue() || (queue.size() > 0 && queue.isDue(context.now()))) {
      context.wakeForEntries();
    }
  }

  @Override
  public void beforeTurn() {
    logBacklog.committed(context.env(), core.appliedState().commitIndex());
    sequencer.beforeTurn();
    batcher.busy(core.uncommittedBytes() > 0);
    if (batcher.size() > 0 || queue.size() > 0) {
      long now = context.now();
      if (!core.isLeader() || batcher.isDue(now, core.isWriting()) || queue.isDue(now)) {
        release(now);
        batcher.busy(core.uncommittedBytes() > 0);
      }
    }
    forwarder.send();
  }

  @Override
  public void turn(Ready ready) {
    transactions.watchLeadership();
    batcher.observe(core.isWriting(), queue.size() + proposals.size());
    if (limits.areEntriesTight()) {
      core.releaseEntries();
    }
    limits.countEntries(core.entryBytes());
    if (batcher.size() > 0) {
      // commands may have arrived during this turn, or the turn may have changed the role of this server
      wakeWhenDue(context.now());
    }
    if (forwarder.size() > 0) {
      context.wakeForEntries();
    }
    wakeIfQueueIsDue();
    boolean hasLeader = !core.leaderId().isEmpty();
    if (clusterTime.isBehind(hasLeader, machine.commands())) {
      clusterTime.follow(context.now() + context.env().skipped(), hasLeader, machine.commands(), machine.time());
    }
    if (core.knowsLeaderAfter(termOfLeader)) {
      termOfLeader = core.term();
      limits.leaderFound(context.now());
      allTables().forEach(RequestTable::leaderFound);
    }
  }

  @Override
  public long deadline() {
    return Math.min(proposals.deadline(), Math.min(sequencer.deadline(), queue.deadline()));
  }

  @Override
  public void tick(long now) {
    proposals.expire(now);
    sequencer.tick(now);
    limits.tick(now);
  }

  @Override
  public void abandon(String why) {
    forwarder.abandon(why);
    allTables().forEach(table -> table.abandon(why));
    sequencer.abandon(why);
    batcher.busy(false);
    Stream.concat(queue.removeAll().stream(), batcher.release(0).stream())
      .forEach(held -> held.handler().fail(new RejectedException(Reason.STOPPED, why)));
    proposals.abandon(why);
    limits.countEntries(0);
  }

  /**
   * Returns a copy of the list, because a caller that gets its response may add a table by sending the first command
   * for another state machine.
   */
  private List<RequestTable> allTables() {
    List<RequestTable> all = new ArrayList<>(tables.values());
    all.add(operations);
    all.add(readIndexes);
    return all;
  }
}
