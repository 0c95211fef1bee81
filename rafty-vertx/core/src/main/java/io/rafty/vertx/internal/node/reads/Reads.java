package io.rafty.vertx.internal.node.reads;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Calls;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.RequestLimits.Load;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.commands.RequestTable;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads that wait for this server's state machine (dissertation, section 6.4). All reads of one turn share one request
 * for the read index, and wait until the state machine has applied it. A read changes nothing, so a failed read is
 * always rejected, and its outcome is never unknown.
 */
public final class Reads implements NodeLoopParticipant {


  private static final RequestTable.Attempts NO_ATTEMPTS = Optional::empty;
  private static final long UNKNOWN = Long.MAX_VALUE;

  private static final class Read {

    private final Promise<Buffer> caller;
    private final Buffer query;
    private final Load load;
    private final long deadline;
    private final Supplier<Future<Buffer>> answer;
    private Calls.Call call;
    /** The request for the read index, while the read waits for it. */
    private RequestTable.Attempts confirmation = NO_ATTEMPTS;

    private Read(Promise<Buffer> caller, Buffer query, Load load, long deadline, Supplier<Future<Buffer>> answer) {
      this.caller = caller;
      this.query = query;
      this.load = load;
      this.deadline = deadline;
      this.answer = answer;
    }

    private boolean over() {
      return caller.future().isComplete();
    }
  }

  private final Env env;
  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final RequestLimits limits;
  private final Calls calls;
  /** The reads of this turn that wait for a leader if there is none, and those that do not. */
  private final List<Read> patient = new ArrayList<>();
  private final List<Read> impatient = new ArrayList<>();
  /** The reads that wait for a read index, by the number of their request for it. */
  private final TreeMap<Long, List<Read>> unconfirmed = new TreeMap<>();
  private final TreeMap<Long, List<Read>> waiting = new TreeMap<>();
  /** The reads whose entries are applied. */
  private final Deque<Read> due = new ArrayDeque<>();
  private final BulkWork work;
  private long lastRequest;
  private long appliedTo;
  private boolean applying;
  private boolean answering;
  private long answeredBytes;
  private long confirmedAt = Long.MIN_VALUE / 2;
  private long confirmedIndex;
  /** The entry that local reads wait for: the last that was known as committed when this server first knew any. */
  private long localIndex = UNKNOWN;
  private Optional<Throwable> stopped = Optional.empty();

  public Reads(NodeContext context, RaftCore core, RequestLimits limits, CommandRouter commands) {
    this.context = context;
    this.env = context.env();
    this.core = core;
    this.limits = limits;
    this.work = new BulkWork(env);
    this.commands = commands;
    this.appliedTo = core.lastApplied();
    this.calls = new Calls(context.options().getRequestTimeout());
  }

  /** Rejects a read, unless this server has a state for it. */
  public void refuseWithoutState(String name) {
    if (context.options().isWitness()) {
      throw new RejectedException(Reason.NOT_CONFIRMED, "server '" + context.options().getNodeId()
        + "' is a witness and keeps no state: ask another server", core.leaderId());
    }
    commands.refuseWithoutMachine(name);
  }

  /** The number of reads that are not answered yet. */
  public int size() {
    return calls.size();
  }

  /** Runs an operator's {@code task} once the state machine contains all that was acknowledged before this call. */
  public Future<Buffer> barrier(Runnable task) {
    Buffer nothing = Buffer.buffer();
    refuseWithoutState(StateMachines.UNNAMED);
    limits.admit(RequestLimits.Priority.OPERATOR, nothing);
    Read read = begin(limits.deadline(env.now()), Load.OTHER, nothing, () -> {
      task.run();
      return Future.succeededFuture(nothing);
    });
    patient.add(read);
    return read.caller.future();
  }

  /**
   * Reads from a state that is at most {@code maxAgeMillis} old: the state at {@link #confirmedIndex} contains
   * everything acknowledged before {@link #confirmedAt}. Heartbeats do not count: a follower cannot know their age.
   *
   * @param waits whether the read waits for a leader if there is none
   */
  public Future<Buffer> read(long deadline, String name, Buffer query, long maxAgeMillis, boolean waits) {
    commands.refuseIfRetired();
    boolean needsLeader = env.now() - confirmedAt >= maxAgeMillis;
    Read read = admit(deadline, needsLeader ? Load.READ : Load.OTHER, name, query);
    if (needsLeader) {
      (waits ? patient : impatient).add(read);
    } else {
      await(List.of(read), confirmedIndex);
    }
    return read.caller.future();
  }

  public Future<Buffer> local(long deadline, String name, Buffer query) {
    Read read = admit(deadline, Load.OTHER, name, query);
    read.confirmation = this::withoutState;
    await(List.of(read), localIndex);
    return read.caller.future();
  }

  private Optional<Throwable> withoutState() {
    return localIndex != UNKNOWN ? Optional.empty() : Optional.of(new RejectedException(Reason.NOT_CONFIRMED,
      "server '" + context.options().getNodeId() + "' has no state until it hears from a leader: ask another server"));
  }

  private void findLocalIndex() {
    if (core.applicable() > 0 || context.machines().furthest() > 0) {
      localIndex = core.applicable();
      Optional.ofNullable(waiting.remove(UNKNOWN)).ifPresent(reads -> await(reads, localIndex));
    }
  }

  private Read admit(long deadline, Load load, String name, Buffer query) {
    refuseWithoutState(name);
    limits.admit(load, query);
    return begin(deadline, load, query, () -> context.machines().read(name, "query()",
      machine -> machine.query(commands.timeForQueries(), query)));
  }

  private Read begin(long deadline, Load load, Buffer query, Supplier<Future<Buffer>> answer) {
    Read read = new Read(env.promise(), query, load, deadline, answer);
    limits.enter(env.now(), load, query);
    read.call = calls.begin(deadline - context.options().getRequestTimeout(), () -> {
      Throwable failure = stopped.or(read.confirmation::latestFailure).orElseGet(Reads::tooLate);
      limits.leave(load, query, deadline, failure);
      read.caller.fail(failure);
    });
    context.wake();
    return read;
  }

  private static RejectedException tooLate() {
    return new RejectedException(Reason.NOT_CONFIRMED,
      "the read was not confirmed and completed before its timeout: retry a little later");
  }

  private void end(Read read, @Nullable Buffer result, @Nullable Throwable failure) {
    if (calls.end(read.call)) {
      limits.leave(read.load, read.query, read.deadline, failure);
      read.caller.complete(result, failure);
    }
  }

  @Override
  public void beforeTurn() {
    confirm(patient, true);
    confirm(impatient, false);
  }

  /** Requests one read index for the reads that have arrived since the last turn. Each attempt begins after them. */
  private void confirm(List<Read> arrived, boolean waits) {
    if (arrived.isEmpty()) {
      return;
    }
    List<Read> reads = List.copyOf(arrived);
    arrived.clear();
    long request = ++lastRequest;
    unconfirmed.put(request, reads);
    long askedAt = env.now();
    Promise<Buffer> answer = Promise.promise();
    RequestTable.Attempts attempts = commands.readIndexes().readIndex(askedAt, waits, answer);
    reads.forEach(read -> read.confirmation = attempts);
    context.back(answer.future().map(index -> index.getLong(0)), index -> confirmed(request, askedAt, index),
      failure -> notConfirmed(request, failure));
  }

  private void notConfirmed(long request, Throwable failure) {
    List<Read> reads = unconfirmed.remove(request);
    if (reads != null) {
      reads.forEach(read -> end(read, null, failure instanceof RejectedException ? failure : tooLate()));
    }
  }

  /**
   * The index also holds for the reads of earlier requests, since it was requested after they arrived. If those
   * requests were lost, their reads would otherwise wait for a retry, and look like an overload meanwhile.
   */
  private void confirmed(long request, long askedAt, long index) {
    if (askedAt > confirmedAt) {
      confirmedAt = askedAt;
      confirmedIndex = index;
    }
    while (!unconfirmed.isEmpty() && unconfirmed.firstKey() <= request) {
      List<Read> reads = unconfirmed.pollFirstEntry().getValue();
      reads.forEach(read -> read.confirmation = NO_ATTEMPTS);
      await(reads, index);
    }
    settle();
  }

  /** Reads that have arrived while this turn began need another one. */
  @Override
  public void turn(Ready ready) {
    if (!patient.isEmpty() || !impatient.isEmpty()) {
      context.wake();
    }
  }

  private void await(List<Read> reads, long index) {
    waiting.computeIfAbsent(index, key -> new ArrayList<>(reads.size())).addAll(reads);
  }

  /** Answers the reads that need not wait. Never runs within the call that asks, which would be a recursion. */
  public void settle() {
    if (localIndex == UNKNOWN) {
      findLocalIndex();
    }
    if (applying || answering || work.isWaiting()) {
      return;
    }
    while (!waiting.isEmpty() && waiting.firstKey() <= appliedTo) {
      due.addAll(waiting.pollFirstEntry().getValue());
    }
    if (due.isEmpty()) {
      return;
    }
    answering = true;
    // each answer is released when it is sent: all answers together may not fit into memory
    for (boolean hasTime = work.begin(env.now()); hasTime && !due.isEmpty(); ) {
      answeredBytes = 0;
      answer(due.poll());
      hasTime = work.spendTimed(answeredBytes);
    }
    answering = false;
    if (!due.isEmpty()) {
      context.pause(work, this::settle);
    }
  }

  private void answer(Read read) {
    if (read.over()) {
      return;
    }
    context.ask(read.answer, result -> {
      Buffer given = result == null ? Buffer.buffer() : result;
      answeredBytes += given.length();
      end(read, given, null);
    }, failure -> end(read, null, failure));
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
      due.removeIf(Read::over);
    }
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
