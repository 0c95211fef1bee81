package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.node.limits.VoterQuotas;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.session.DecodedCommandEntry;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The running node, as a {@link StateMachineParticipant} sees it. It hides the protocol, the sessions and the path of
 * commands. Called on the node's thread.
 */
public final class MachineHost {

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final StateQuota quota;
  private final HeapUsage heap;
  private final VoterQuotas backlogQuotas;
  private final HealthConditions conditions;
  private final Instrumentation instrumentation;

  public MachineHost(NodeContext context, RaftCore core, CommandRouter commands, StateQuota quota, HeapUsage heap,
                     HealthConditions conditions, Instrumentation instrumentation, Inspection inspection) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.quota = quota;
    this.heap = heap;
    this.backlogQuotas = new VoterQuotas(context, core, inspection, MemberReport::backlog);
    this.conditions = conditions;
    this.instrumentation = instrumentation;
  }

  /** The node's thread, timers, options and log output. */
  public NodeContext context() {
    return context;
  }

  public StateQuota quota() {
    return quota;
  }

  public HeapUsage heap() {
    return heap;
  }

  /** How much of their shares for the backlogs of events the voters have used. */
  public VoterQuotas backlogQuotas() {
    return backlogQuotas;
  }

  public HealthConditions conditions() {
    return conditions;
  }

  /** Sets a condition, or clears it if {@code detail} is empty. Publishes a change at once, and then returns true. */
  public boolean report(HealthConditionKind kind, String subject, String detail) {
    boolean changes = !conditions.detail(kind, subject).equals(detail);
    if (changes) {
      conditions.set(kind, subject, detail);
      context.wake();
    }
    return changes;
  }

  /** False if {@link #measure} has no effect, so that a frequent caller need not create its argument. */
  public boolean isMeasuring() {
    return instrumentation.on();
  }

  public void measure(Consumer<RaftMeasurements> measurement) {
    instrumentation.tell(measurement);
  }

  public String clusterId() {
    return core.clusterId();
  }

  public long clusterMillis() {
    return commands.timeForQueries();
  }

  public long term() {
    return core.term();
  }

  public boolean isLeader() {
    return core.isLeader();
  }

  /** True if this server leads, has applied the entries of all earlier leaders, and serves requests. */
  public boolean isServingLeader() {
    return core.isLeader() && context.machine().commandCheck().hasOpened(core.term())
      && !core.appliedState().isStopped();
  }

  public long lastIndex() {
    return core.lastIndex();
  }

  public long lastApplied() {
    return core.lastApplied();
  }

  /** The entry at which the state machines have stopped; 0 if they have not failed. */
  public long failedAt() {
    return core.appliedState().failedAt();
  }

  /** The version of a state machine's code on this server. */
  public int version(String machine) {
    return context.machines().version(machine);
  }

  /** The version of a state machine that all members have reached. */
  public int reachedVersion(String machine) {
    return context.machines().reached(machine);
  }

  /** Sends a command to a state machine, without a session. */
  public void send(String machine, Buffer command, Completable<Object> ended) {
    commands.perform(context.now(), new Envelope.Writer(machine).plain(command), ended::complete);
  }

  /** Asks a voter to take over from this leader. The transfer may fail. */
  public void transferLeadership(String voter) {
    commands.perform(context.now(), CommandRequest.Kind.TRANSFER, Buffer.buffer(voter), (leader, failure) -> { });
  }

  /** Makes an idle leader send heartbeats again, so that it notices soon if it should hand over. */
  public void endIdleness(long now) {
    core.suspect(now);
  }

  /**
   * Reads some committed entries, and passes on the writes that each of them has for a state machine.
   *
   * @return false if nothing is read, because the entry {@code from} is not committed or is part of a snapshot
   */
  public boolean readWrites(String machine, long from, Consumer<List<Optional<Buffer>>> then) {
    AppliedState state = core.appliedState();
    if (from > state.commitIndex() || state.snapshotCovers(from)) {
      return false;
    }
    int count = (int) Math.min(state.commitIndex() - from + 1, context.options().getMaxEntriesPerAppend());
    context.readLog(from, count, entries -> then.accept(entries.stream().map(each -> writes(machine, each)).toList()));
    return true;
  }

  private static Optional<Buffer> writes(String machine, LogEntry entry) {
    return entry.type() != EntryType.COMMAND ? Optional.empty() : DecodedCommandEntry.of(entry.data())
      .filter(decoded -> decoded.machine().equals(machine)).map(decoded -> decoded.parts().get("writes"));
  }

  /** Replaces what operators are told about the failure of the state machines. */
  public void explainFailure(String why) {
    AppliedState state = core.appliedState();
    state.failAt(state.failedAt(), state.failedUpTo(), why, state.cure());
    context.wake();
  }
}
