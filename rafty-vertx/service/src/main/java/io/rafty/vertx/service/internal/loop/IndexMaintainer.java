package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.MachineHost;
import java.util.function.BooleanSupplier;

/** Builds the indexes of a service in slices, keeps them up to date, and reports on them. */
final class IndexMaintainer {

  /** One step of the build or of the upkeep counts as this many items of {@link BulkWork}. */
  private static final int ITEMS_PER_STEP = 64;
  /**
   * A build waits while more than this many entries remain to be replayed, because it would index many records twice.
   * Fewer entries cost little, and may be the uncommitted end of the log.
   */
  private static final int MAX_ENTRIES_BEFORE_BUILD = 8192;
  /** A build no longer waits if no entry was applied for this long, for example because there is no leader. */
  private static final long STALLED_REPLAY_MILLIS = 5000;

  private final MachineHost host;
  private final NodeContext context;
  private final String name;
  private final TransactionalMachine machine;
  private final BulkWork work;
  private final BooleanSupplier mayBuild = this::mayBuild;
  private IndexStatus reported = IndexStatus.READY;
  private boolean mayBegin;
  private boolean inSlice;
  /**
   * The end of the log when the current build became necessary. Later entries do not delay the build, so a follower
   * that always lags still finishes it. It is 0 once the build no longer waits.
   */
  private long replayEnd;
  private long lastApplied;
  private long lastAppliedAt;

  IndexMaintainer(MachineHost host, String name, TransactionalMachine machine) {
    this.host = host;
    this.context = host.context();
    this.name = name;
    this.work = new BulkWork(context.env());
    this.machine = machine;
  }

  /** Continues the build and the upkeep of the indexes. Called after entries were applied, and at each tick. */
  void look() {
    if (host.failedAt() > 0) {
      return;
    }
    // the quota asks the state machine for its size, which must not happen within a call of that machine
    boolean isFull = !reported.building().isEmpty() && !host.quota().hasRoomInReserve();
    boolean waits = waitsForReplay();
    mayBegin = !work.isWaiting() && !isFull && !waits;
    inSlice = false;
    IndexStatus status = machine.maintainIndexes(mayBuild);
    if (status.equals(IndexStatus.READY) && reported.equals(IndexStatus.READY)) {
      return;
    }
    reported = status;
    boolean stuck = !status.building().isEmpty() && !host.quota().hasRoomInReserve();
    String building = status.building().isEmpty() ? "" : "building the indexes " + status.building()
      + (stuck ? " has stopped, because the state has used up its quota and the reserve: restart this server with "
        + host.quota().howToEnlarge() : (waits ? " once the log is replayed" : ": " + status.percent() + " % done")
        + ". Requests that need them are rejected until then");
    if (host.conditions().setProgress(HealthConditionKind.INDEX_BUILDING, name, building, context.now())) {
      context.wake();
    }
    String failure = status.problem().map(Throwable::getMessage).orElse("");
    // an index that is behind cannot tell whether a problem has ended
    boolean isKnown = status.problem().isPresent() || !status.behind();
    if (isKnown && host.report(HealthConditionKind.INDEX_FAILED, name, failure)) {
      status.problem().filter(problem -> problem.getCause() != null)
        .ifPresent(problem -> context.lines().trouble(String.valueOf(problem.getMessage()), problem));
    }
    if (status.behind() && !work.isWaiting()) {
      // use up this pass's budget, so that the upkeep continues in the next pass. The upkeep may have done work that
      // mayBuild has not counted
      work.spend(0, BulkWork.BYTES_PER_PASS);
    }
    if (status.behind() || (!status.building().isEmpty() && !stuck && !waits)) {
      context.pause(work, this::look);
    }
  }

  /** True while a build should wait, because many entries of the log will change the maps first. */
  private boolean waitsForReplay() {
    boolean isNewBuild = reported.building().isEmpty();
    replayEnd = isNewBuild ? host.lastIndex() : Math.min(replayEnd, host.lastIndex());
    if (replayEnd - host.lastApplied() <= MAX_ENTRIES_BEFORE_BUILD) {
      replayEnd = 0;
    } else if (isNewBuild || host.lastApplied() != lastApplied) {
      lastApplied = host.lastApplied();
      lastAppliedAt = context.now();
    } else if (context.now() - lastAppliedAt >= STALLED_REPLAY_MILLIS) {
      replayEnd = 0;
    }
    return replayEnd != 0;
  }

  /**
   * Returns true if there is time for another step. It is called only before a step, so a service whose indexes are up
   * to date never reads the clock.
   */
  private boolean mayBuild() {
    if (!mayBegin) {
      return false;
    } else if (inSlice) {
      return work.spend(ITEMS_PER_STEP, 0);
    }
    inSlice = true;
    return work.begin(context.now());
  }
}
