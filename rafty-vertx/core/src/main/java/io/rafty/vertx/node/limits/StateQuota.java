package io.rafty.vertx.node.limits;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.BulkWork;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.NodeLoopParticipant;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.events.Instrumentation;
import io.rafty.vertx.options.StateQuotaSizes;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.transaction.HandlerLimits;
import io.rafty.vertx.transaction.LeaderExecutedStateMachine;
import io.rafty.vertx.transaction.MeasuredStateMachine;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Counts this node's states toward the quota of its process, and reports when that is nearly reached. On a leader, it
 * also tells how much the state may grow before any voter is full.
 */
public final class StateQuota implements NodeLoopParticipant {

  private static final String FIELD = "quota";
  private static final double NEARLY_FULL = 0.8;
  /** A condition ends only this far below its threshold, so that it does not begin and end with each command. */
  private static final double HYSTERESIS = 0.98;
  private static final double HEAP_LOW = 0.85;
  private static final long HEAP_CHECK_MILLIS = 10_000;
  private static final String REMEDY = ": delete data, or restart the servers one at a time with a larger heap or a"
    + " larger maxStateBytes";

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final Instrumentation instrumentation;
  private final List<MeasuredStateMachine> measured;
  private final boolean hasUnmeasured;
  private final AtomicLong process;
  private final long limit;
  private final long reserve;
  private final VoterQuotas voters;
  private final BulkWork release;
  private long own;
  private long nextHeapCheck;

  public StateQuota(NodeContext context, RaftCore core, HealthConditions conditions, Instrumentation instrumentation,
                    Inspection inspection) {
    this.context = context;
    this.core = core;
    this.conditions = conditions;
    this.instrumentation = instrumentation;
    this.measured = context.machines().names().stream().map(context.machines()::named)
      .filter(MeasuredStateMachine.class::isInstance).map(MeasuredStateMachine.class::cast).toList();
    this.hasUnmeasured = !context.options().isWitness() && measured.size() < context.machines().names().size();
    this.process = context.env().stateBytes();
    long option = context.options().getMaxStateBytes();
    this.limit = option != RaftOptions.DEFAULT_MAX_STATE_BYTES ? option
      : Math.min(option, StateQuotaSizes.byDefault(context.env().heap()));
    this.reserve = StateQuotaSizes.reserve(context.env().heap(), limit);
    this.voters = new VoterQuotas(context, core, inspection, FIELD);
    this.release = new BulkWork(context.env());
    this.nextHeapCheck = context.now() + HEAP_CHECK_MILLIS;
    if (!measured.isEmpty()) {
      inspection.show(report -> report.put(FIELD, usage().toJson()));
    }
  }

  private QuotaUsage usage() {
    long bytes = 0;
    for (int i = 0; i < measured.size(); i++) {
      bytes += measured.get(i).heapBytes();
    }
    long used = bytes == own ? process.get() : process.addAndGet(bytes - own);
    own = bytes;
    return new QuotaUsage(own, used, limit, reserve);
  }

  /** Called on a leader before a batch of commands. */
  public void update(long now) {
    if (!measured.isEmpty()) {
      voters.update(now, usage());
    }
  }

  /** See {@link HandlerLimits#headroom}. */
  public long headroom(boolean withReserve) {
    return voters.headroom(withReserve);
  }

  /** False if this process has used up its quota and its reserve. */
  public boolean hasRoomInReserve() {
    return limit == 0 || usage().processBytes() < limit + reserve;
  }

  /** The message for a rejection. */
  public String whyFull() {
    return "the state has reached its quota on server '" + voters.fullest() + "', so it cannot grow" + REMEDY;
  }

  /** Throws if a voter is full, and that command would make a key-value store larger. */
  public void admit(Envelope command) {
    if (voters.headroom(false) <= 0 && context.machines().has(command.machine())
      && context.machines().named(command.machine()) instanceof MeasuredStateMachine machine
      && machine.growsWith(command.command())) {
      throw RejectedException.overloaded(OverloadCause.QUOTA, whyFull());
    }
  }

  @Override
  public void turn(Ready ready) {
  }

  @Override
  public void tick(long now) {
    if (hasUnmeasured && now >= nextHeapCheck) {
      nextHeapCheck = now + HEAP_CHECK_MILLIS;
      long heap = context.env().heap();
      report(HealthConditionKind.HEAP_LOW, exceeds(HealthConditionKind.HEAP_LOW, context.env().heapAfterCollection(),
        HEAP_LOW * heap), () -> "more than 85% of the heap of " + mebibytes(heap) + " is in use after a garbage"
          + " collection: delete data, or restart the servers one at a time with a larger heap");
    }
    if (measured.isEmpty()) {
      return;
    }
    if (!release.isWaiting()) {
      releaseDeleted();
    }
    QuotaUsage usage = usage();
    if (core.isLeader() && voters.headroom(false) <= 0) {
      // the next command must not be rejected for a voter that has room again
      voters.update(now, usage);
    }
    instrumentation.stateSize(usage.nodeBytes(), usage.processBytes(), limit);
    boolean full = limit > 0 && exceeds(HealthConditionKind.QUOTA_FULL, usage.processBytes(), (double) limit);
    report(HealthConditionKind.QUOTA_FULL, full, () -> "the state has reached its quota of " + mebibytes(limit)
      + (context.options().isReadReplica() ? ", and keeps growing on this read replica"
        : ", so commands that would make it larger are rejected while this server is a voter") + REMEDY);
    report(HealthConditionKind.QUOTA_NEARLY_FULL, limit > 0 && !full
      && exceeds(HealthConditionKind.QUOTA_NEARLY_FULL, usage.processBytes(), NEARLY_FULL * limit),
      () -> "the state has reached 80% of its quota of " + mebibytes(limit) + REMEDY);
  }

  /** A full cluster may have no entries, each of which would release a part of the deleted data. */
  private void releaseDeleted() {
    boolean releasing = false;
    for (LeaderExecutedStateMachine machine : context.machines().transactional().values()) {
      releasing |= core.appliedState().failedAt() == 0 && machine.releaseDeleted();
    }
    if (releasing) {
      // a step releases thousands of elements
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

  private static String mebibytes(long bytes) {
    return bytes < 1 << 20 ? bytes + " bytes" : (bytes >> 20) + " MiB";
  }

  @Override
  public void abandon(String why) {
    process.addAndGet(-own);
    own = 0;
  }
}
