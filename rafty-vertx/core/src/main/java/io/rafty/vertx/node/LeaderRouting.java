package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.session.ClusterTime;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Routes a request: to the protocol if this server is the leader, otherwise to the leader. */
final class LeaderRouting implements RequestTable.Performer {

  private final NodeContext context;
  private final RaftOptions options;
  private final RaftCore core;
  private final Proposals proposals;
  private final Admission admission;
  private final CommitQueue commits;
  private final PendingReplies replies;
  private final Outbound outbound;
  private final Runnable input;
  private final Runnable rearm;
  private final Gathering gathering;
  private final ClusterTime clusterTime = new ClusterTime();

  /**
   * Creates the routing of one node.
   *
   * @param input called when the protocol has new input
   * @param rearm called when there is a new deadline
   */
  LeaderRouting(NodeContext context, RaftCore core, Proposals proposals, Pace pace, PendingReplies replies,
                Outbound outbound, Runnable input, Runnable rearm, AtomicInteger busyLeaders) {
    this.context = context;
    this.options = context.options();
    this.core = core;
    this.proposals = proposals;
    this.admission = new Admission(options, pace, proposals);
    this.commits = new CommitQueue(options);
    this.replies = replies;
    this.outbound = outbound;
    this.input = input;
    this.rearm = rearm;
    this.gathering = new Gathering(busyLeaders, options.getHeartbeatInterval(),
      (held, now) -> route(now, CommandRequest.Kind.COMMAND, held.body(), held.hops(), held.handler()));
  }

  /** Gives the protocol the commands that have waited for this turn. */
  void turn() {
    commits.committed(context.env(), core.appliedState().commitIndex());
    gathering.turn(context.env(), () -> core.uncommittedBytes() > 0);
  }

  void abandon(String why) {
    gathering.abandon(why);
  }

  /**
   * Carries out a request here or on the leader. Does not throw: {@code handler} receives rejections, too. It is called
   * once, on the node's thread. To return a Future instead would cost several objects for each command.
   */
  void perform(long now, CommandRequest.Kind kind, Buffer body, int hops, Completable<Buffer> handler) {
    if (kind == CommandRequest.Kind.COMMAND && gathering.holds()) {
      gathering.hold(now, new Gathering.Command(body, hops, handler));
      return;
    }
    if (kind == CommandRequest.Kind.TRANSFER) {
      // a leader that hands over accepts no more commands
      gathering.release(now);
    }
    route(now, kind, body, hops, handler);
  }

  private void route(long now, CommandRequest.Kind kind, Buffer body, int hops, Completable<Buffer> handler) {
    try {
      if (!core.isLeader()) {
        forward(kind, body, hops).onComplete(handler);
        return;
      }
      switch (kind) {
        case COMMAND -> {
          Optional<Buffer> refusal = context.machine().commandCheck().refusal(body);
          if (refusal.isPresent()) {
            refuse(refusal.get(), handler);
          } else {
            proposed(now, propose(now, body), handler);
          }
        }
        case READ_INDEX -> taken(ownReadIndex()).map(index -> Buffer.buffer().appendLong(index)).onComplete(handler);
        case TRANSFER, CHANGE ->
          taken(replies.operation(call -> core.receive(now, call, kind, body))).onComplete(handler);
        case INSPECT -> throw new RejectedException(Reason.MALFORMED, "an INSPECT request cannot be forwarded");
      }
    } catch (RejectedException e) {
      handler.fail(e);
    }
  }

  @Override
  public void perform(long now, CommandRequest.Kind kind, Buffer body, Completable<Buffer> outcome) {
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

  /** The index that a linearizable read must wait for. Called within a turn, which handles the protocol's output. */
  Future<Long> readIndex() {
    return core.isLeader() ? ownReadIndex()
      : forward(CommandRequest.Kind.READ_INDEX, Buffer.buffer(), 0).map(index -> index.getLong(0));
  }

  private Future<Long> ownReadIndex() {
    return replies.read(call -> core.readIndex(context.env().now(), call));
  }

  private <T> Future<T> taken(Future<T> reply) {
    input.run();
    return reply;
  }

  /** An earlier leader with a newer version may have accepted the same command, unless all its entries are applied. */
  private void refuse(Buffer answer, Completable<Buffer> handler) {
    if (core.appliedState().failedAt() > 0) {
      throw core.appliedState().refusal();
    }
    if (!context.machine().commandCheck().hasOpened(core.term())) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    handler.succeed(answer);
  }

  private long propose(long now, Buffer envelope) {
    long backlog = core.appliedState().backlog();
    if (!admission.isShort(backlog) && core.takesCommands()) {
      admission.admit(now, backlog, () -> context.machine().isUrgent(envelope));
    }
    long waiting = core.uncommittedBytes();
    if (core.takesCommands()) {
      commits.admit(now, core.term(), waiting, () -> context.machine().isUrgent(envelope));
    }
    long most = options.getMaxPendingBytes();
    // An entry takes more memory than its request. So the limit for requests does not keep this room for urgent ones.
    if (waiting > most && envelope.length() <= RequestLimits.URGENT + Envelope.MAX_OVERHEAD
      && context.machine().isUrgent(envelope)) {
      most += RequestLimits.URGENT * RequestLimits.URGENT;
    }
    Envelope.stamp(envelope, clusterTime.of(core.term(), now, context.machine().time()));
    long index = core.propose(now, envelope, most);
    commits.appended(now, core.term(), index, waiting, waiting + LogEntry.OVERHEAD + envelope.length());
    return index;
  }

  private void proposed(long now, long index, Completable<Buffer> handler) {
    proposals.add(index, core.term(), now + options.getRequestTimeout(), handler);
    input.run();
  }

  private Future<Buffer> forward(CommandRequest.Kind kind, Buffer body, int hops) {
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
    Future<Buffer> result = outbound.forward(leader, new CommandRequest(core.clusterId(), kind, body, hops + 1));
    rearm.run();
    return result;
  }
}
