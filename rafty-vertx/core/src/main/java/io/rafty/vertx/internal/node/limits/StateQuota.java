package io.rafty.vertx.internal.node.limits;

import static io.rafty.vertx.internal.memory.StateQuotaSizes.mebibytes;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.QuotaUsage;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Counts this node's states toward the quota of its process, and reports when the quota is nearly reached. On a leader,
 * it also tells how much the state may grow before any voter is full.
 */
public final class StateQuota implements NodeLoopParticipant {

  private static final double NEARLY_FULL = 0.8;
  /**
   * A condition ends only below this fraction of its threshold, so that it does not begin and end with each command.
   */
  private static final double HYSTERESIS = 0.98;
  /** A larger quota is advised only if the state and all other data would stay within this part of the heap. */
  private static final double ROOM_FOR_QUOTA = 0.75;
  /**
   * A larger quota is advised only if it exceeds the current quota by at least the quota divided by this number. A
   * smaller gain is not worth a restart.
   */
  private static final int WORTHWHILE_DIVISOR = 10;

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final Instrumentation instrumentation;
  private final List<BuiltInStateMachine> measured;
  private final HeapUsage heap;
  private final long limit;
  private final long reserve;
  private final VoterQuotas voters;
  private final KeyQuota keys;
  private final BulkWork release;
  private long own;
  private boolean hasStopped;

  public StateQuota(NodeContext context, RaftCore core, HealthConditions conditions, Instrumentation instrumentation,
                    Inspection inspection, HeapUsage heap) {
    this.context = context;
    this.core = core;
    this.conditions = conditions;
    this.instrumentation = instrumentation;
    this.measured = context.machines().builtIn().stream().filter(BuiltInStateMachine::isMeasured).toList();
    this.heap = heap;
    long option = context.options().getMaxStateBytes();
    this.limit = option != RaftOptions.DEFAULT_MAX_STATE_BYTES ? option
      : Math.min(option, StateQuotaSizes.byDefault(heap.heap()));
    this.reserve = StateQuotaSizes.reserve(heap.heap(), limit);
    this.voters = new VoterQuotas(context, core, inspection, MemberReport::quota);
    this.keys = new KeyQuota(context, core, inspection, heap);
    this.release = new BulkWork(context.env());
    if (!measured.isEmpty()) {
      warnIfBeyondHeap();
    }
  }

  private void warnIfBeyondHeap() {
    if (limit > StateQuotaSizes.largest(heap.heap()) && heap.takeQuotaWarning()) {
      LogLines.advise(context.env(), context.options().getNodeId(), "maxStateBytes is " + mebibytes(limit) + ", but a"
        + " heap of " + mebibytes(heap.heap()) + " cannot hold such a state, so this server could run out of memory"
        + " before the quota rejects anything: use a larger heap, or set maxStateBytes to "
        + mebibytes(StateQuotaSizes.byDefault(heap.heap())) + " or less");
    }
  }

  /** The separate limit for idempotency keys. */
  public KeyQuota keys() {
    return keys;
  }

  /** Counts the states and the keys toward their quotas. Not called during a command. */
  public void count() {
    long bytes = 0;
    for (int i = 0; i < measured.size() && !hasStopped; i++) {
      bytes += measured.get(i).heapBytes();
    }
    heap.addState(bytes - own);
    own = bytes;
    keys.count(hasStopped);
  }

  private QuotaUsage usage() {
    count();
    return new QuotaUsage(own, heap.stateBytes() + heap.events().backlogInQuota(limit), limit, reserve, Set.of());
  }

  /** The usage for this node's report; empty if this node measures no state. */
  public Optional<QuotaUsage> reportPart() {
    return measured.isEmpty() ? Optional.empty() : Optional.of(usage());
  }

  /** Updates the headroom of the voters. Called on a leader before a batch of commands. */
  public void update(long now) {
    if (!measured.isEmpty()) {
      voters.update(now, usage());
    }
  }

  /** By how many bytes the state may grow before a voter is full; 0 or less if a voter is full. */
  public long headroom(boolean withReserve) {
    return voters.headroom(withReserve ? 1 : 0);
  }

  /** False if this process has used up its quota and its reserve. */
  public boolean hasRoomInReserve() {
    return limit == 0 || usage().processBytes() < limit + reserve;
  }

  /** Returns the message with which a command is rejected if a voter is full. */
  public String whyFull() {
    return "the state has reached its quota on server '" + voters.fullest() + "', so it cannot grow: delete data,"
      + " or follow the advice in that server's condition quota-full";
  }

  /**
   * Returns advice on how to give this server room for more data. It names a larger quota only if the heap can hold a
   * state of that size.
   */
  public String howToEnlarge() {
    if (heap.heap() == Long.MAX_VALUE) {
      return "a larger maxStateBytes";
    }
    long unused = (long) (ROOM_FOR_QUOTA * heap.heap()) - heap.occupied();
    long fitting = Math.min(StateQuotaSizes.byDefault(heap.heap()), heap.stateBytes() + unused);
    return "a larger heap" + (fitting >= limit + limit / WORTHWHILE_DIVISOR
      ? ", or with a maxStateBytes of up to " + mebibytes(fitting)
      : context.options().getMaxStateBytes() == RaftOptions.DEFAULT_MAX_STATE_BYTES ? ""
      : " and without maxStateBytes, so that the quota follows the heap");
  }

  private String remedy() {
    return ": " + heap.events().quotaRemedy(limit) + "delete data, or restart the servers one at a time with "
      + howToEnlarge();
  }

  /** Throws if a voter is full, and that command would make a key-value store larger. */
  public void admit(Envelope command) {
    if (voters.headroom(0) <= 0 && context.machines().has(command.machine())
      && context.machines().builtIn(command.machine()).filter(own -> own.growsWith(command.command())).isPresent()) {
      throw RejectedException.overloaded(OverloadCause.QUOTA, whyFull());
    }
  }

  @Override
  public void turn(Ready ready) {
  }

  @Override
  public void tick(long now) {
    conditions.set(HealthConditionKind.IDEMPOTENCY_KEYS_FULL, keys.recentRejection(now));
    if (measured.isEmpty()) {
      return;
    }
    if (!release.isWaiting()) {
      releaseDeleted();
    }
    QuotaUsage usage = usage();
    if (core.isLeader() && voters.headroom(0) <= 0) {
      // the next command must not be rejected for a voter that has room again
      voters.update(now, usage);
    }
    instrumentation.stateSize(usage.nodeBytes(), usage.processBytes(), limit);
    boolean full = limit > 0 && exceeds(HealthConditionKind.QUOTA_FULL, usage.processBytes(), (double) limit);
    report(HealthConditionKind.QUOTA_FULL, full, () -> "the state has reached its quota of " + mebibytes(limit)
      + (context.options().isReadReplica() ? ", and keeps growing on this read replica"
        : ", so commands that would make it larger are rejected while this server is a voter") + remedy());
    report(HealthConditionKind.QUOTA_NEARLY_FULL, limit > 0 && !full
      && exceeds(HealthConditionKind.QUOTA_NEARLY_FULL, usage.processBytes(), NEARLY_FULL * limit),
      () -> "the state has reached 80% of its quota of " + mebibytes(limit) + remedy());
  }

  /**
   * Releases deleted data in the background. Each applied entry normally releases a part of that data, but a full
   * cluster may get no new entries.
   */
  private void releaseDeleted() {
    boolean releasing = false;
    for (BuiltInStateMachine machine : measured) {
      releasing |= core.appliedState().failedAt() == 0 && machine.releaseDeleted();
    }
    if (releasing) {
      // count a whole pass, because one step releases thousands of elements
      release.spendTimed(BulkWork.BYTES_PER_PASS);
      context.pause(release, this::releaseDeleted);
    }
  }

  private boolean exceeds(HealthConditionKind kind, long bytes, double threshold) {
    return bytes >= threshold * (conditions.has(kind) ? HYSTERESIS : 1);
  }

  private void report(HealthConditionKind kind, boolean holds, Supplier<String> detail) {
    if (holds != conditions.has(kind)) {
      conditions.set(kind, holds ? detail.get() : "");
    }
  }

  @Override
  public void abandon(String why) {
    hasStopped = true;
    count();
  }
}
