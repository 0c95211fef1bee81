package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.QuotaUsage;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.memory.EventMemory;
import io.rafty.vertx.internal.node.limits.VoterQuotas;
import io.rafty.vertx.internal.node.machine.MachineHost;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Counts the events of this node's services toward the share of the heap that the process allows for events, and drops
 * the excess. On a leader, it also tells how much the backlog may grow before that share is full on any voter.
 */
final class EventQuota implements BacklogLimit {

  /**
   * The backlog-full condition ends only below this fraction of the limit, so that it does not flap with each event.
   */
  private static final double HYSTERESIS = 0.9;

  private final MachineHost host;
  private final EventMemory memory;
  private final List<TransactionalMachine> services;
  /** The part of each service. */
  private final List<EventMemory.Part> parts;
  private final VoterQuotas voters;
  private long backlog;
  private boolean hasStopped;

  EventQuota(MachineHost host, Collection<TransactionalMachine> machines) {
    this.host = host;
    this.memory = host.heap().events();
    this.services = List.copyOf(machines);
    this.parts = services.stream().map(each -> memory.join()).toList();
    this.voters = host.backlogQuotas();
  }

  /** Called after entries were applied or a snapshot was restored, and at each tick between commands. */
  void dropExcess() {
    backlog = 0;
    for (int i = 0; i < services.size() && !hasStopped; i++) {
      TransactionalMachine machine = services.get(i);
      EventMemory.Part part = parts.get(i);
      part.set(machine.eventBytes(), machine.backlogBytes());
      long kept = part.bytesToKeep();
      if (kept < machine.eventBytes()) {
        machine.dropEvents(kept);
        part.set(machine.eventBytes(), machine.backlogBytes());
      }
      backlog += machine.backlogBytes();
    }
  }

  /** Returns the backlog's usage and limit on this server. The reserve is one of the {@link WorkKind#shareSteps}. */
  QuotaUsage usage() {
    long all = memory.backlogBytes();
    return new QuotaUsage(backlog, all, memory.limit(all - backlog), memory.share() / 2,
      memory.neededCommands(parts));
  }

  /**
   * Refreshes the voters' quotas on a leader, before a batch of commands. This is skipped in a process that has never
   * had a backlog.
   */
  void update(long now) {
    if (memory.backlogBytes() > 0 || voters.headroom(0) != Long.MAX_VALUE) {
      voters.update(now, usage());
    }
  }

  @Override
  public long headroom(WorkKind kind) {
    return voters.headroom(kind.shareSteps());
  }

  @Override
  public long minimum() {
    return memory.minimum(voters.headroom(0) == Long.MAX_VALUE ? memory.share() : 2 * voters.reserveOfFullest());
  }

  @Override
  public boolean isNeededElsewhere(String command) {
    // The services of one node may wait for each other too. This runs for each command, so it uses no stream.
    for (int i = 0; i < services.size() && services.size() > 1; i++) {
      TransactionalMachine other = services.get(i);
      if (other.backlogBytes() > 0 && other.neededCommands().contains(command)) {
        return true;
      }
    }
    return voters.isNeeded(command);
  }

  @Override
  public String whyFull() {
    return "the events that the consumers of all services have not handled fill their share of the heap on server '"
      + voters.fullest() + "'. The condition consumer-behind shows which consumers are behind";
  }

  void tick(long now) {
    for (int i = 0; i < services.size(); i++) {
      TransactionalMachine machine = services.get(i);
      parts.get(i).needs(host.isLeader() && machine.backlogBytes() > 0 ? machine.neededCommands() : Set.of());
    }
    boolean wasFull = host.conditions().has(HealthConditionKind.BACKLOG_FULL);
    if (backlog == 0 && !wasFull) {
      return;
    }
    if (host.isLeader() && voters.headroom(0) <= 0) {
      // refresh the quotas now, so that the next command is not rejected because of a voter that has room again
      update(now);
    }
    QuotaUsage usage = usage();
    boolean isFull = backlog >= memory.minimum(memory.share()) * (wasFull ? HYSTERESIS : 1)
      && usage.processBytes() >= usage.limitBytes() * (wasFull ? HYSTERESIS : 1);
    if (isFull != wasFull) {
      host.conditions().set(HealthConditionKind.BACKLOG_FULL, !isFull ? "" : "the events that the consumers of all"
        + " services have not handled fill their share of this server's heap"
        + (host.context().options().isReadReplica() ? ""
          : ", so commands that emit events are rejected while this server is a voter")
        + ": fix the consumers that the leaders report as consumer-behind");
    }
  }

  void close() {
    hasStopped = true;
    for (EventMemory.Part part : parts) {
      part.set(0, 0);
      part.needs(Set.of());
    }
  }
}
