package io.rafty.vertx.node.services;

import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.limits.StateQuota;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.transaction.IndexStatus;
import io.rafty.vertx.transaction.LeaderExecutedStateMachine;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Builds the indexes of a service in slices, keeps them up to date, and reports on them. */
final class IndexMaintainer {

  private static final long SLICE_MILLIS = 5;
  /** In a simulation, whose clock stands still, a slice ends after so many steps. */
  private static final int MAX_STEPS_PER_SLICE = 128;

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final StateQuota quota;
  private final String name;
  private final LeaderExecutedStateMachine machine;
  private final BooleanSupplier mayBuild = this::mayBuild;
  private IndexStatus reported = IndexStatus.READY;
  private boolean slicePending;
  private long sliceEnds;
  private int stepsLeft;

  IndexMaintainer(NodeContext context, RaftCore core, HealthConditions conditions, StateQuota quota, String name) {
    this.context = context;
    this.core = core;
    this.conditions = conditions;
    this.quota = quota;
    this.name = name;
    this.machine = Objects.requireNonNull(context.machines().transactional().get(name));
  }

  /** Called after entries were applied, and at each tick. */
  void look() {
    if (core.appliedState().failedAt() > 0) {
      return;
    }
    // the quota asks the state machine for its size, which must not happen within a call of that machine
    boolean isFull = !reported.building().isEmpty() && !quota.hasRoomInReserve();
    stepsLeft = slicePending || isFull ? 0 : MAX_STEPS_PER_SLICE;
    IndexStatus status = machine.maintainIndexes(mayBuild);
    if (status.equals(IndexStatus.READY) && reported.equals(IndexStatus.READY)) {
      return;
    }
    reported = status;
    boolean stuck = !status.building().isEmpty() && !quota.hasRoomInReserve();
    String building = status.building().isEmpty() ? "" : "building the indexes " + status.building()
      + (stuck ? " has stopped, because the state has used up its quota and the reserve: restart this server with a"
        + " larger heap or a larger maxStateBytes" : ". Requests that need them are rejected until then");
    report(HealthConditionKind.INDEX_BUILDING, building);
    if (report(HealthConditionKind.INDEX_FAILED, status.problem().map(Throwable::getMessage).orElse(""))) {
      status.problem().filter(problem -> problem.getCause() != null)
        .ifPresent(problem -> context.lines().trouble(String.valueOf(problem.getMessage()), problem));
    }
    if (!slicePending && (status.behind() || (!status.building().isEmpty() && !stuck))) {
      slicePending = true;
      context.after(1, () -> {
        slicePending = false;
        look();
      });
    }
  }

  private boolean mayBuild() {
    if (stepsLeft == MAX_STEPS_PER_SLICE) {
      sliceEnds = context.now() + SLICE_MILLIS;
    }
    return stepsLeft-- > 0 && context.now() < sliceEnds;
  }

  private boolean report(HealthConditionKind kind, String detail) {
    boolean changed = !conditions.detail(kind, name).equals(detail);
    if (changed) {
      conditions.set(kind, name, detail);
      context.wake();
    }
    return changed;
  }
}
