package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.TimerQueue.Due;
import io.rafty.vertx.service.internal.loop.BacklogLimit;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.WorkKind;
import io.rafty.vertx.service.internal.state.StateStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a transaction whose handler has returned fits into the backlog of events and into the quota.
 * {@link WorkKind} says how far each kind of work may exceed those limits.
 *
 * <p>Timers that wait for the backlog or the quota keep their order. A later transaction may pass them unless it uses a
 * top-level collection that they write, or writes one that they use. Migrations always pass. So do commands that a
 * consumer needs, and commands that make the state smaller while the reserve is used up.
 */
final class TransactionAdmission {

  private static final String BACKLOG_FULL = "the backlog of events that consumers have not handled has reached its"
    + " memory limit";
  /** The prefix of a timer's key in a footprint. It cannot clash with the path of a collection, which has no spaces. */
  private static final String TIMER = "timer ";
  /**
   * Index growth up to this size does not count against the quota while the reserve lasts. An entry that merely moves
   * to another index key may add this much, if it is the second entry with that key.
   */
  private static final long SAME_SIZE_INDEX_BYTES = 256;
  /**
   * A backfill emits events only while the backlog is below its limit divided by this number. That leaves the rest to
   * commands, and stays below the half at which a consumer is reported as behind.
   */
  private static final int BACKFILL_BACKLOG_DIVISOR = 4;

  /**
   * A handler's writes since a mark, and its other effects.
   *
   * @param lastId the last id that was taken before the transaction
   * @param timer null unless a timer has run the handler
   */
  record Transaction(int mark, long lastId, @Nullable Due timer, List<ServiceMetadataChange> effects) {
  }

  private final StateStore store;
  private final ServiceMetadata metadata;
  private final EventConsumerTracker<?> consumers;
  private final HandlerRunner handlers;
  private final UncommittedState uncommitted;
  /**
   * The smallest size of this service's backlog since the heap share of all services ran out of extra room for the
   * commands of consumers. It is {@link Long#MAX_VALUE} while extra room is left.
   */
  private long backlogAtFullShare = Long.MAX_VALUE;

  TransactionAdmission(StateStore store, ServiceMetadata metadata, EventConsumerTracker<?> consumers,
                       HandlerRunner handlers, UncommittedState uncommitted) {
    this.store = store;
    this.metadata = metadata;
    this.consumers = consumers;
    this.handlers = handlers;
    this.uncommitted = uncommitted;
  }

  boolean keepsEvents(List<ServiceMetadataChange> effects) {
    return consumers.exist(metadata) && effects.stream().anyMatch(ServiceMetadataChange.Emit.class::isInstance);
  }

  /** Returns the kind of work that a command or timer is. */
  WorkKind kindOf(Transaction transaction, Command<?> command) {
    if (transaction.timer != null) {
      return WorkKind.TIMER;
    } else if (!isNeeded(command)) {
      return WorkKind.COMMAND;
    }
    return metadata.timerQueue().hasLimited() ? WorkKind.CONSUMER_COMMAND_BEHIND_TIMERS : WorkKind.CONSUMER_COMMAND;
  }

  private boolean mustTimersWaitForBacklog() {
    return isOwnLimitReached(WorkKind.TIMER) || isShareFull(WorkKind.TIMER);
  }

  private boolean isOwnLimitReached(WorkKind kind) {
    long limit = consumers.maxBacklogBytes();
    return backlogBytes() - kind.backlogSteps() * Math.min(limit, handlers.limits().maxBacklogStepBytes()) >= limit;
  }

  /**
   * True if the backlogs of all services fill their share of a voter's heap, and this service has used its guaranteed
   * minimum.
   */
  private boolean isShareFull(WorkKind kind) {
    BacklogLimit limit = handlers.limits().backlog();
    return limit.headroom(kind) <= uncommitted.eventBytes()
      && backlogHeapBytes() >= (1L + kind.shareSteps()) * limit.minimum();
  }

  /**
   * Like {@link #isShareFull}, for a command that a consumer needs. Other services may have used up all extra room, so
   * this service may always add its guaranteed minimum to the backlog that it had when the room ran out.
   */
  private boolean isShareFullForConsumer(WorkKind kind) {
    backlogAtFullShare = isShareFull(kind) ? Math.min(backlogAtFullShare, backlogHeapBytes()) : Long.MAX_VALUE;
    return backlogHeapBytes() - backlogAtFullShare >= handlers.limits().backlog().minimum();
  }

  /** True if a consumer of this service or of another service may be waiting for the command. */
  private boolean isNeeded(Command<?> command) {
    return consumers.needs(command) || handlers.limits().backlog().isNeededElsewhere(command.getClass().getName());
  }

  private long backlogBytes() {
    return metadata.backlogBytes() + uncommitted.eventBytes();
  }

  private long backlogHeapBytes() {
    return metadata.backlogHeapBytes() + uncommitted.eventBytes();
  }

  private boolean isReserveUsedUp() {
    return handlers.limits().quotaHeadroom(WorkKind.TIMER) <= 0;
  }

  /** Lets the timers that wait for the backlog or the quota run first, if there is room for them again. */
  void resumeTimers() {
    TimerQueue queue = metadata.timerQueue();
    if (queue.hasLimited()
      && !(queue.limitCause().equals(OverloadCause.QUOTA) ? isReserveUsedUp() : mustTimersWaitForBacklog())) {
      queue.retryLimited();
    }
  }

  /**
   * Runs a handler. If timers are waiting for a limit, or this timer may have to wait, the collections that the handler
   * uses are recorded, so that conflicting transactions keep their order.
   */
  <T> T watch(Transaction transaction, Command<?> command, Supplier<T> handler) {
    measureIndexes();
    if (!metadata.timerQueue().hasLimited()
      && !(transaction.timer != null && (mustTimersWaitForBacklog() || isReserveUsedUp()))) {
      return handler.get();
    }
    try {
      return store.locks().watch(handler);
    } catch (Throwable thrown) {
      // the handler may have failed only because the waiting timers have not changed its data yet
      if (overtakesTimers(transaction, command)) {
        throw behindTimers(transaction);
      }
      throw thrown;
    }
  }

  /** Called before the first write of a handler, so that {@link #checkQuota} can count the growth of the indexes. */
  void measureIndexes() {
    if (!store.indexes().isEmpty() && handlers.limits().quotaHeadroom(WorkKind.COMMAND) <= 0) {
      store.indexes().measure();
    }
  }

  private boolean overtakesTimers(Transaction transaction, Command<?> command) {
    TimerQueue queue = metadata.timerQueue();
    Due timer = transaction.timer;
    // a command that a consumer needs always passes, because the timers may be waiting for that consumer
    return queue.hasLimited() && !(timer == null ? isNeeded(command) : queue.isLimited(timer))
      && (queue.conflictsWithLimited(footprint(transaction))
        || (timer != null && queue.isChangedByLimited(TIMER + timer.key())));
  }

  /**
   * Throws if a handler has run ahead of waiting timers that use the same collections. While the reserve is used up,
   * this returns true for a command instead of throwing, so that a full cluster can still delete data. The caller must
   * then call {@link #requireDeletion}.
   */
  boolean checkOrder(Transaction transaction, Command<?> command) {
    boolean overtakes = overtakesTimers(transaction, command);
    if (overtakes && (transaction.timer != null || !isReserveUsedUp())) {
      throw behindTimers(transaction);
    }
    return overtakes;
  }

  /** Throws unless the entry that is being evaluated makes the state smaller. */
  void requireDeletion(Transaction transaction) {
    if (store.grows(transaction.mark, timerGrowth(transaction.effects) + 1, true)) {
      throw behindTimers(transaction);
    }
  }

  private RetryLater behindTimers(Transaction transaction) {
    return atLimit(transaction, OverloadCause.TIMERS, "postponed timers must first use the same data as this command,"
      + " and they wait because " + metadata.timerQueue().whyLimited());
  }

  /** Throws if the transaction's events do not fit into the backlog. */
  void checkBacklog(Transaction transaction, WorkKind kind) {
    if (!keepsEvents(transaction.effects)) {
      return;
    }
    Optional<String> obstacle = switch (kind) {
      case COMMAND, TIMER -> whyFull(kind, isShareFull(kind));
      case CONSUMER_COMMAND, CONSUMER_COMMAND_BEHIND_TIMERS -> whyFull(kind, isShareFullForConsumer(kind));
      case MIGRATION, BACKFILL_BEFORE_LOCKS -> !isHeapFullOfEvents(kind) ? Optional.empty() : Optional.of(BACKLOG_FULL
        + ", and the heap has no room for more: fix the consumer, or restart the servers with a larger heap");
      case BACKFILL -> !isBacklogTooFullForBackfill(0) ? Optional.empty()
        : Optional.of("the consumers must first handle more of the earlier events");
    };
    if (obstacle.isPresent()) {
      throw atLimit(transaction, OverloadCause.CONSUMER, obstacle.get());
    }
  }

  private Optional<String> whyFull(WorkKind kind, boolean isShareFull) {
    if (isOwnLimitReached(kind)) {
      return Optional.of(BACKLOG_FULL + ". The leader's condition consumer-behind shows which consumer is behind");
    }
    return isShareFull ? Optional.of(handlers.limits().backlog().whyFull()) : Optional.empty();
  }

  /**
   * The rule for work that holds locks. The backlog's limits alone must not pause such work, because a consumer may be
   * waiting for those locks. Beyond the limits of timers, its events may therefore take the room that the quota has
   * left. Without a quota, the heap share decides.
   */
  private boolean isHeapFullOfEvents(WorkKind kind) {
    long headroom = handlers.limits().quotaHeadroom(kind);
    return headroom == Long.MAX_VALUE ? isShareFull(kind)
      : (isOwnLimitReached(kind) || isShareFull(WorkKind.TIMER)) && backlogBytes() >= headroom;
  }

  /** True if a step of a backfill may continue after it has emitted events with a total weight of {@code stepBytes}. */
  boolean mayBackfillContinue(WorkKind kind, long stepBytes) {
    return kind != WorkKind.BACKFILL || stepBytes == 0 || !consumers.exist(metadata)
      || !isBacklogTooFullForBackfill(stepBytes);
  }

  private boolean isBacklogTooFullForBackfill(long stepBytes) {
    long heapBytes = BACKFILL_BACKLOG_DIVISOR * (backlogHeapBytes() + stepBytes);
    BacklogLimit share = handlers.limits().backlog();
    // this service may always use its minimum. Beyond the minimum, it may use only a part of the heap share that the
    // other services leave free
    return BACKFILL_BACKLOG_DIVISOR * (backlogBytes() + stepBytes) >= consumers.maxBacklogBytes()
      || (heapBytes >= share.minimum() && heapBytes - metadata.backlogHeapBytes() >= share.headroom(WorkKind.BACKFILL));
  }

  /** Throws if a voter is full, and the entry that is being evaluated makes the state larger. */
  void checkQuota(Transaction transaction, WorkKind kind) {
    HandlerLimits limits = handlers.limits();
    if (limits.quotaHeadroom(kind) > 0) {
      return;
    }
    // while the reserve lasts, new timers do not count as growth, so a command may schedule the deletion of its data
    boolean exhausted = isReserveUsedUp();
    long timerGrowth = timerGrowth(transaction.effects);
    long indexGrowth = store.indexes().growth();
    long otherBytes = exhausted ? timerGrowth + Math.max(0, indexGrowth)
      : Math.min(0, timerGrowth) + (indexGrowth > SAME_SIZE_INDEX_BYTES ? indexGrowth : 0);
    if (store.grows(transaction.mark, otherBytes, exhausted)) {
      throw atLimit(transaction, OverloadCause.QUOTA, limits.whyFull());
    }
  }

  private long timerGrowth(List<ServiceMetadataChange> effects) {
    Map<String, Long> after = new HashMap<>();
    for (ServiceMetadataChange effect : effects) {
      effect.timerKey().ifPresent(key -> after.put(key, effect instanceof ServiceMetadataChange.Schedule schedule
        ? ServiceMetadata.heapBytes(key, schedule.command()) : 0));
    }
    return after.entrySet().stream().mapToLong(each -> each.getValue() - uncommitted.timers().timer(each.getKey())
      .map(old -> ServiceMetadata.heapBytes(each.getKey(), old.command())).orElse(0L)).sum();
  }

  private RetryLater atLimit(Transaction transaction, String cause, String why) {
    return RetryLater.atLimit(cause, why, footprint(transaction));
  }

  /**
   * Returns the collections and timers that a transaction uses. A timer's own key is left out, so that a command can
   * cancel a waiting timer.
   */
  private RetryLater.Footprint footprint(Transaction transaction) {
    List<String> timers = transaction.effects.stream().flatMap(effect -> effect.timerKey().stream())
      .filter(key -> transaction.timer == null || !key.equals(transaction.timer.key()))
      .map(key -> TIMER + key).toList();
    return new RetryLater.Footprint(Stream.concat(store.locks().used().stream(), timers.stream()).toList(),
      Stream.concat(store.locks().writtenSince(transaction.mark).stream(), timers.stream()).toList());
  }
}
