package io.rafty.vertx.service.loop;

import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.BulkWork;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.limits.StateQuota;
import io.rafty.vertx.node.machine.NodeParts;
import io.rafty.vertx.protocol.RaftCore;
import java.util.function.BooleanSupplier;

/** Builds the indexes of a service in slices, keeps them up to date, and reports on them. */
final class IndexMaintainer {

  /** A step of the build counts as so many items of bulk work. */
  private static final int ITEMS_PER_STEP = 64;

  private final NodeContext context;
  private final RaftCore core;
  private final HealthConditions conditions;
  private final StateQuota quota;
  private final String name;
  private final TransactionalMachine machine;
  private final BulkWork work;
  private final BooleanSupplier mayBuild = this::mayBuild;
  private IndexStatus reported = IndexStatus.READY;
  private boolean mayBegin;
  private boolean inSlice;

  IndexMaintainer(NodeParts node, String name, TransactionalMachine machine) {
    this.context = node.context();
    this.core = node.core();
    this.conditions = node.conditions();
    this.quota = node.quota();
    this.name = name;
    this.work = new BulkWork(context.env());
    this.machine = machine;
  }

  /** Called after entries were applied, and at each tick. */
  void look() {
    if (core.appliedState().failedAt() > 0) {
      return;
    }
    // the quota asks the state machine for its size, which must not happen within a call of that machine
    boolean isFull = !reported.building().isEmpty() && !quota.hasRoomInReserve();
    mayBegin = !work.isWaiting() && !isFull;
    inSlice = false;
    IndexStatus status = machine.maintainIndexes(mayBuild);
    if (status.equals(IndexStatus.READY) && reported.equals(IndexStatus.READY)) {
      return;
    }
    reported = status;
    boolean stuck = !status.building().isEmpty() && !quota.hasRoomInReserve();
    String building = status.building().isEmpty() ? "" : "building the indexes " + status.building()
      + (stuck ? " has stopped, because the state has used up its quota and the reserve: restart this server with "
        + quota.howToEnlarge() : ". Requests that need them are rejected until then");
    report(HealthConditionKind.INDEX_BUILDING, building);
    if (report(HealthConditionKind.INDEX_FAILED, status.problem().map(Throwable::getMessage).orElse(""))) {
      status.problem().filter(problem -> problem.getCause() != null)
        .ifPresent(problem -> context.lines().trouble(String.valueOf(problem.getMessage()), problem));
    }
    if (status.behind() && !work.isWaiting()) {
      // thousands of changed entries were indexed
      work.spend(0, BulkWork.BYTES_PER_PASS);
    }
    if (status.behind() || (!status.building().isEmpty() && !stuck)) {
      context.pause(work, this::look);
    }
  }

  /** Called before each step. A service whose indexes are up to date does not even read the clock. */
  private boolean mayBuild() {
    if (!mayBegin) {
      return false;
    } else if (inSlice) {
      return work.spend(ITEMS_PER_STEP, 0);
    }
    inSlice = true;
    return work.begin(context.now());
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
