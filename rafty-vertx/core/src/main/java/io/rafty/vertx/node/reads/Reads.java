package io.rafty.vertx.node.reads;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.node.Calls;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.Feature;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.PendingReplies;
import io.rafty.vertx.node.RequestLimits;
import io.rafty.vertx.node.peers.Peers;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.raft.Ready;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reads that wait for this server's state machine (dissertation, section 6.4). All reads of one turn share one request
 * for the read index, and wait until the state machine has applied it. A read changes nothing, so a failed read is
 * always rejected, and its outcome is never unknown.
 */
public final class Reads implements Feature {

  /** After so many bytes of answers, the event loop gets a turn to send them: until then they are in memory. */
  private static final int AT_ONCE = 1 << 20;

  /** Reasons that pass by themselves, so that a retry makes sense. */
  private static final Set<Reason> PASSING = EnumSet.of(Reason.NO_LEADER, Reason.NOT_LEADER, Reason.TOO_MANY_HOPS,
    Reason.TRANSFERRING, Reason.NOT_CONFIRMED);

  private static final class Read {

    private static final Buffer RELEASED = Buffer.buffer();
    private static final Supplier<Future<Buffer>> NO_ANSWER = Future::succeededFuture;
    private static final Promise<Buffer> NOBODY = Promise.promise();

    private final boolean waits;
    private Buffer query;
    private Supplier<Future<Buffer>> answer;
    private Promise<Buffer> caller;
    private Calls.Call call;
    private boolean confirmed;
    private Optional<RejectedException> latest = Optional.empty();

    private Read(Promise<Buffer> caller, Buffer query, Supplier<Future<Buffer>> answer, boolean waits) {
      this.caller = caller;
      this.query = query;
      this.answer = answer;
      this.waits = waits;
    }

    private boolean over() {
      return caller == NOBODY;
    }

    /** Returns false if the read was confirmed before: after a change of leader, several leaders may answer. */
    private boolean confirm() {
      boolean first = !confirmed;
      confirmed = true;
      return first;
    }

    /** Ends the read. It holds nothing from then on, because an earlier leader may still owe an answer about it. */
    private Promise<Buffer> release() {
      Promise<Buffer> waiting = caller;
      caller = NOBODY;
      query = RELEASED;
      answer = NO_ANSWER;
      return waiting;
    }
  }

  /** Reads that share one request for the read index. */
  private record Question(long askedAt, List<Read> reads) {
  }

  private final Env env;
  private final NodeContext context;
  private final RaftCore core;
  private final PendingReplies replies;
  private final Peers peers;
  private final RequestLimits limits;
  private final Calls calls;
  private final List<Read> unconfirmed = new ArrayList<>();
  private final List<Read> postponed = new ArrayList<>();
  private final List<Question> questions = new ArrayList<>();
  private final TreeMap<Long, List<Read>> waiting = new TreeMap<>();
  private long appliedTo;
  private long termOfLeader;
  private boolean applying;
  private boolean pausing;
  private long answeredBytes;
  private long confirmedAt = Long.MIN_VALUE / 2;
  private long confirmedIndex;
  private Optional<RejectedException> stopped = Optional.empty();

  public Reads(NodeContext context, RaftCore core, RequestLimits limits, PendingReplies replies, Peers peers) {
    this.context = context;
    this.env = context.env();
    this.core = core;
    this.limits = limits;
    this.replies = replies;
    this.peers = peers;
    this.appliedTo = core.lastApplied();
    this.calls = new Calls(context.options().getRequestTimeout());
  }

  /** Rejects a query that this server cannot answer, or returns its state machine. */
  private StateMachine admit(String name, Buffer query) {
    refuseAsWitness();
    limits.admit(name, query, () -> false);
    return context.machines().named(name);
  }

  private void refuseAsWitness() {
    if (context.options().isWitness()) {
      throw new RejectedException(Reason.NOT_CONFIRMED, "server '" + context.options().getNodeId()
        + "' is a witness and keeps no state: ask another server", core.leaderId());
    }
  }

  /** The number of reads that are not answered yet. */
  public int size() {
    return calls.size();
  }

  /** Runs an operator's {@code work} once the state machine contains all that was acknowledged before this call. */
  public Future<Buffer> barrier(Runnable work) {
    refuseAsWitness();
    limits.admitToMachine(StateMachines.UNNAMED);
    return limits.operate(Buffer.buffer(), () -> linearizable(Buffer.buffer(), () -> {
      work.run();
      return Future.succeededFuture(Buffer.buffer());
    }, true));
  }

  private Future<Buffer> linearizable(Buffer query, Supplier<Future<Buffer>> answer, boolean waits) {
    Read read = begin(query, answer, waits);
    unconfirmed.add(read);
    return read.caller.future();
  }

  /**
   * Reads from a state that is at most {@code maxAgeMillis} old: the state at {@link #confirmedIndex} contains
   * everything acknowledged before {@link #confirmedAt}.
   *
   * @param waits whether the read waits for a leader if there is none
   */
  public Future<Buffer> read(String name, Buffer query, long maxAgeMillis, boolean waits) {
    limits.admitToCluster();
    StateMachine machine = admit(name, query);
    if (env.now() - confirmedAt >= maxAgeMillis) {
      return linearizable(query, () -> machine.query(query), waits);
    }
    Read read = begin(query, () -> machine.query(query), waits);
    await(List.of(read), confirmedIndex);
    return read.caller.future();
  }

  public Future<Buffer> local(String name, Buffer query) {
    StateMachine machine = admit(name, query);
    Read read = begin(query, () -> machine.query(query), false);
    await(List.of(read), 0);
    return read.caller.future();
  }

  private Read begin(Buffer query, Supplier<Future<Buffer>> answer, boolean waits) {
    Read read = new Read(env.promise(), query, answer, waits);
    limits.enter(query);
    read.call = calls.begin(env.now(), () -> {
      limits.leave(query);
      read.release().fail(stopped.or(() -> read.latest).orElseGet(() -> new RejectedException(Reason.NOT_CONFIRMED,
        "the read was not confirmed and answered in time: retry a little later")));
    });
    context.wake();
    return read;
  }

  /** Returns false if the read was over already. */
  private boolean end(Read read) {
    boolean open = calls.end(read.call);
    if (open) {
      limits.leave(read.query);
    }
    return open;
  }

  /** Requests one read index for all reads that have arrived since the last turn. */
  @Override
  public void beforeTurn() {
    if (unconfirmed.isEmpty()) {
      return;
    }
    Question question = new Question(env.now(), new ArrayList<>(unconfirmed));
    unconfirmed.clear();
    questions.add(question);
    context.back(ask(), index -> {
      questions.removeIf(each -> each == question);
      confirmed(question, index);
    }, failure -> {
      questions.removeIf(each -> each == question);
      reject(question.reads(), failure);
    });
  }

  private Future<Long> ask() {
    try {
      return core.isLeader() ? replies.readIndex()
        : peers.forward(CommandRequest.Kind.READ_INDEX, Buffer.buffer(), 0).map(index -> index.getLong(0));
    } catch (RejectedException e) {
      return Future.failedFuture(e);
    }
  }

  private void confirmed(Question question, long index) {
    if (question.askedAt() > confirmedAt) {
      confirmedAt = question.askedAt();
      confirmedIndex = index;
    }
    question.reads().removeIf(read -> read.over() || !read.confirm());
    await(question.reads(), index);
    settle();
  }

  /** Rejects reads that the leader did not confirm. If they can wait, the next leader may confirm them. */
  private void reject(List<Read> batch, Throwable failure) {
    RejectedException why = failure instanceof RejectedException rejected ? rejected
      : new RejectedException(Reason.NOT_CONFIRMED, "the leader did not confirm the read: retry a little later");
    boolean passes = PASSING.contains(why.reason())
      && (why.reason() != Reason.NOT_LEADER || context.options().getMaxHops() > 0);
    batch.forEach(read -> {
      if (read.over() || read.confirmed) {
        return;
      }
      if (passes && read.waits) {
        read.latest = Optional.of(why);
        postponed.add(read);
      } else if (end(read)) {
        read.release().fail(why);
      }
    });
  }

  /** Asks a new leader for all reads that the previous one has not confirmed. The first answer counts. */
  @Override
  public void turn(Ready ready) {
    if (core.knowsLeaderAfter(termOfLeader)) {
      termOfLeader = core.term();
      questions.forEach(question -> question.reads().stream()
        .filter(read -> read.waits && !read.confirmed && !read.over()).forEach(unconfirmed::add));
      again();
    }
    if (!unconfirmed.isEmpty()) {
      context.wake();
    }
  }

  /** Asks again, in the next turn, for reads that were not confirmed. */
  private void again() {
    unconfirmed.addAll(postponed);
    postponed.clear();
  }

  private void await(List<Read> reads, long index) {
    waiting.computeIfAbsent(index, key -> new ArrayList<>(reads.size())).addAll(reads);
  }

  /** Answers the reads that need not wait. Never runs within the call that asks, which would be a recursion. */
  public void settle() {
    if (applying || pausing || waiting.isEmpty() || waiting.firstKey() > appliedTo) {
      return;
    }
    Deque<Read> due = new ArrayDeque<>();
    while (!waiting.isEmpty() && waiting.firstKey() <= appliedTo) {
      due.addAll(waiting.pollFirstEntry().getValue());
    }
    // each answer is released when it is sent: all answers together may not fit into memory
    answeredBytes = 0;
    while (!due.isEmpty() && answeredBytes < AT_ONCE) {
      answer(due.poll());
    }
    if (!due.isEmpty()) {
      waiting.computeIfAbsent(0L, key -> new ArrayList<>()).addAll(due);
      pausing = true;
      context.later(() -> {
        pausing = false;
        settle();
      });
    }
  }

  private void answer(Read read) {
    if (read.over()) {
      return;
    }
    context.ask(read.answer, result -> {
      Buffer given = result == null ? Buffer.buffer() : result;
      answeredBytes += given.length();
      if (end(read)) {
        read.release().complete(given);
      }
    }, failure -> {
      if (end(read)) {
        read.release().fail(failure);
      }
    });
  }

  /** The state machine is about to change: no read may see it until {@link #applied} is called. */
  public void applying() {
    applying = true;
  }

  /** The state machine contains everything up to {@code index}, and is not changing. */
  public void applied(long index) {
    applying = false;
    appliedTo = index;
    settle();
  }

  /** Ends reads whose deadline is over. */
  @Override
  public void tick(long now) {
    int before = calls.size();
    calls.expire(now);
    if (calls.size() < before) {
      waiting.values().forEach(reads -> reads.removeIf(Read::over));
      waiting.values().removeIf(List::isEmpty);
    }
    again();
  }

  @Override
  public long deadline() {
    return calls.deadline();
  }

  @Override
  public void abandon(String why) {
    stopped = Optional.of(new RejectedException(Reason.STOPPED, why));
    calls.expire(Long.MAX_VALUE);
  }
}
