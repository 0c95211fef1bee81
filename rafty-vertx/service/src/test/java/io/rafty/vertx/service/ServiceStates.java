package io.rafty.vertx.service;

import io.rafty.vertx.Internals;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.WorkKind;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** The states in which the state machine of {@link Service#create} behaves differently. */
final class ServiceStates {

  /** What a server is doing. A restore is observed when it begins, and a handler when it ends. */
  enum Activity { IDLE, COMMAND, TIMER, STEP, RESTORE }

  record Observation(TransactionalServiceStateMachine<?, ?> machine, Activity activity, boolean throwsException) {

    private boolean has(String path) {
      return Internals.isSet(machine, path);
    }

    private long number(String path) {
      return Internals.number(machine, path);
    }

    private long headroom(WorkKind kind) {
      return ((HandlerLimits) Internals.get(machine, "handlers.limits")).quotaHeadroom(kind);
    }

    private StateMigrationRunner<?, ?> migrations() {
      return (StateMigrationRunner<?, ?>) Internals.get(machine, "migrations");
    }

    private boolean hasIndex(Predicate<Object> condition) {
      return ((List<?>) Internals.get(machine, "uncommitted.store.indexes.all")).stream().anyMatch(condition);
    }

    /** True if the running handler has made more writes than the whole undo log has records. */
    private boolean hasMerged() {
      return has("uncommitted.store.statementLimit.clock") && number("uncommitted.store.statementLimit.writes")
        > ((List<?>) Internals.get(machine, "uncommitted.store.undoLog.records")).size() + 1;
    }

    private boolean isOutOfOrder() {
      int current = migrations().current(machine.metadata);
      return current > 0 && machine.metadata.positions().migrated().stream().anyMatch(ended -> ended > current);
    }

    private boolean hasFailedStep() {
      return has("migrations.failure") && number("migrations.failure.version") == migrations().current(machine.metadata)
        && Objects.equals(Internals.get(machine, "migrations.failure.at"),
          machine.metadata.positions().running().orElse(null))
        && number("migrations.failure.retryAt") > machine.metadata.time();
    }
  }

  private static final String PIPELINED = "uncommitted writes";
  private static final String PARTLY_COMMITTED = "partly committed";
  private static final String WITHDRAWN = "withdrawn writes";
  private static final String HIDDEN = "hidden writes";
  private static final String LOCKS = "migration locks";
  private static final String MERGED = "merged writes";
  private static final String THROWING = "handler throws";
  private static final String STOPPED = "handler stopped";
  private static final String TIMER = "timer runs";
  private static final String STEP = "step runs";
  private static final String RESTORE = "restore begins";

  private ServiceStates() {
  }

  static StatePairs<Observation> newPairs() {
    return new StatePairs<Observation>("service")
      .state(PIPELINED, seen -> seen.machine.hasUncommittedWrites())
      .state(PARTLY_COMMITTED, seen -> seen.has("uncommitted.store.undoLog.first"))
      .state(WITHDRAWN, seen -> seen.has("uncommitted.withdrawn"))
      .state(HIDDEN, seen -> seen.has("uncommitted.store.undoLog.hidden"))
      .state("uncommitted timers", seen -> seen.has("uncommitted.timers.changes"))
      .state(MERGED, Observation::hasMerged)
      .state(THROWING, Observation::throwsException)
      .state(STOPPED, seen -> seen.has("uncommitted.store.statementLimit.ofHandler.stopped"))
      .state(TIMER, seen -> seen.activity == Activity.TIMER)
      .state(STEP, seen -> seen.activity == Activity.STEP)
      .state(RESTORE, seen -> seen.activity == Activity.RESTORE)
      .state("timers wait for a limit", seen -> seen.has("metadata.queue.limited"))
      .state("timers postponed", seen -> seen.has("metadata.queue.postponed"))
      .state("timers failed", seen -> seen.has("metadata.queue.threw") || seen.has("metadata.queue.timedOut"))
      .state("backlog full", seen -> seen.number("metadata.backlogBytes") + seen.number("uncommitted.eventBytes")
        >= seen.number("consumers.maxBacklogBytes"))
      .state("quota full", seen -> seen.headroom(WorkKind.COMMAND) <= 0)
      .state("reserve used up", seen -> seen.headroom(WorkKind.TIMER) <= 0)
      .state("index building", seen -> seen.hasIndex(index -> !Internals.isSet(index, "content.built")))
      .state("index behind", seen -> seen.hasIndex(index -> Internals.isSet(index, "content.marked")))
      .state(LOCKS, seen -> seen.migrations().firstLocking(seen.machine.metadata) > 0)
      .state("backfilling", seen -> seen.machine.metadata.positions().isBackfilling())
      .state("later migration has ended", Observation::isOutOfOrder)
      .state("pause after a step", Observation::hasFailedStep)
      .state("upgrading", seen -> seen.machine.metadata.version() < seen.machine.machineVersion())
      .state("snapshot in progress", seen -> seen.has("uncommitted.store.snapshot"))
      .state("erasing", seen -> seen.has("metadata.omitsHandledEvents"))
      .state("releasing removed collections", seen -> seen.has("uncommitted.store.sweeper.pending"))
      .exclusive("the writes of all uncommitted transactions are withdrawn together", PIPELINED, WITHDRAWN)
      .exclusive("hidden writes can be redone, and withdrawn writes cannot", HIDDEN, WITHDRAWN)
      .impossible("each transaction first redoes the hidden writes", List.of(HIDDEN),
        List.of(MERGED, THROWING, STOPPED, TIMER, STEP))
      .impossible("each batch during a migration withdraws its writes", List.of(HIDDEN), List.of(LOCKS))
      .exclusive("a state machine does one thing at a time", TIMER, STEP, RESTORE)
      .impossible("no handler runs while writes are withdrawn, or when a restore begins", List.of(WITHDRAWN, RESTORE),
        List.of(MERGED, THROWING, STOPPED, TIMER, STEP))
      .impossible("no step is due during the pause", List.of("pause after a step"), List.of(STEP));
  }
}
