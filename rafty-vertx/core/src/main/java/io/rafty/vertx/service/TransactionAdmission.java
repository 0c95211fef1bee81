package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.TimerQueue.Due;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.transaction.HandlerLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a transaction whose handler has returned fits into the backlog of events and into the quota. Timers,
 * migrations and the commands of consumers may exceed the first limits, because they free memory in the end.
 */
final class TransactionAdmission {

  private static final String BACKLOG_FULL = "the backlog of events that consumers have not handled has reached its"
    + " memory limit";

  private final StateStore store;
  private final ReplicatedServiceMetadata ledger;
  private final EventConsumerTracker<?> consumers;
  private final HandlerRunner handlers;
  private final PendingEvaluations pending;

  TransactionAdmission(StateStore store, ReplicatedServiceMetadata ledger, EventConsumerTracker<?> consumers,
                       HandlerRunner handlers, PendingEvaluations pending) {
    this.store = store;
    this.ledger = ledger;
    this.consumers = consumers;
    this.handlers = handlers;
    this.pending = pending;
  }

  boolean keepsEvents(List<ServiceMetadataChange> effects) {
    return consumers.exist(ledger) && effects.stream().anyMatch(ServiceMetadataChange.Emit.class::isInstance);
  }

  /** The collections that a command or timer must not use, because earlier timers have yet to change them. */
  Set<String> outdatedFor(Command<?> command, @Nullable Due timer) {
    // those timers may be waiting for this consumer
    boolean exempt = timer == null ? consumers.needs(command) : ledger.timerQueue().isLimited(timer);
    return exempt ? Set.of() : ledger.timerQueue().outdatedCollections();
  }

  /** Throws if a handler has used such a collection, unless it has only deleted, or cancels a waiting timer. */
  void checkOutdated(int mark, List<ServiceMetadataChange> effects) {
    if (store.locks().hasUsedWatched() && !store.hasOnlyRemoved(mark)
      && effects.stream().noneMatch(this::replacesLimitedTimer)) {
      throw atLimit(mark, OverloadCause.TIMERS, "the command uses data that postponed timers have yet to change,"
        + " because " + ledger.timerQueue().whyLimited());
    }
  }

  private boolean replacesLimitedTimer(ServiceMetadataChange effect) {
    return effect.timerKey().flatMap(key -> pending.timers().timer(key).map(timer -> new Due(timer.due(), key)))
      .filter(ledger.timerQueue()::isLimited).isPresent();
  }

  /** Throws if the events of a command or timer do not fit into the backlog. */
  void checkBacklog(int mark, Command<?> command, boolean isTimer, List<ServiceMetadataChange> effects) {
    // timers may have filled the room that a consumer needs
    int allowedBacklogs = isTimer ? 2 : !consumers.needs(command) ? 1 : ledger.timerQueue().hasLimited() ? 3 : 2;
    if (keepsEvents(effects) && consumers.isFull(ledger.backlogBytes() + pending.eventBytes(), allowedBacklogs)) {
      throw atLimit(mark, OverloadCause.CONSUMER, BACKLOG_FULL + ". The leader's condition consumer-behind shows which"
        + " consumer is behind");
    }
  }

  /** A consumer may be waiting for the collections that a migration locks, so only the heap limits its events. */
  void checkBacklogOfMigration(int mark, List<ServiceMetadataChange> effects) {
    long bytes = ledger.backlogBytes() + pending.eventBytes();
    if (keepsEvents(effects) && consumers.isFull(bytes, 2) && bytes >= handlers.limits().headroom(true)) {
      throw atLimit(mark, OverloadCause.CONSUMER, BACKLOG_FULL + ", and the quota has no room for more: fix the"
        + " consumer, or restart the servers with a larger heap");
    }
  }

  /** Throws if a voter is full, and the entry on trial makes the state larger. */
  void checkQuota(int mark, boolean hasReserve, List<ServiceMetadataChange> effects) {
    HandlerLimits limits = handlers.limits();
    if (limits.headroom(hasReserve) > 0) {
      return;
    }
    // as long as there is a reserve, a command may schedule the timers that delete its data
    boolean exhausted = limits.headroom(true) <= 0;
    long timerGrowth = timerGrowth(effects);
    if (store.grows(mark, exhausted ? timerGrowth : Math.min(0, timerGrowth), exhausted)) {
      throw atLimit(mark, OverloadCause.QUOTA, limits.whyFull());
    }
  }

  private long timerGrowth(List<ServiceMetadataChange> effects) {
    Map<String, Long> after = new HashMap<>();
    for (ServiceMetadataChange effect : effects) {
      effect.timerKey().ifPresent(key -> after.put(key, effect instanceof ServiceMetadataChange.Schedule schedule
        ? ReplicatedServiceMetadata.heapBytes(key, schedule.command()) : 0));
    }
    return after.entrySet().stream().mapToLong(each -> each.getValue() - pending.timers().timer(each.getKey())
      .map(old -> ReplicatedServiceMetadata.heapBytes(each.getKey(), old.command())).orElse(0L)).sum();
  }

  private RetryLater atLimit(int mark, String cause, String why) {
    return RetryLater.atLimit(cause, why, store.locks().writtenSince(mark));
  }
}
