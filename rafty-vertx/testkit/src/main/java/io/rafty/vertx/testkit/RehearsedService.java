package io.rafty.vertx.testkit;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.rafty.vertx.service.internal.loop.UnreadableData;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Stands in for a service in a rehearsal. It never calls a consumer, and hides the work that is held from the node. Its
 * events count toward the heap and the quota, as on a real server.
 */
final class RehearsedService extends SimulatedService {

  private final RehearsedServer server;
  private ServiceSummary.Removals removals = ServiceSummary.Removals.NONE;
  private boolean isLocked;
  private long unhandledEvents;

  RehearsedService(Simulation simulation, RehearsedServer server, SimEnv env, StateMachineUnderTest machine,
                   RandomGenerator random) {
    super(simulation, env, machine, random);
    this.server = server;
  }

  /**
   * Also hides the first step of a migration. That step need only run before a command, and the test cannot send any
   * command until all migrations have ended.
   */
  @Override
  public boolean hasOwnWork(long clusterMillis, long arrivedAt) {
    return !server.holdsTimers() && super.hasOwnWork(clusterMillis, arrivedAt);
  }

  @Override
  public TimerStatus timerStatus(long clusterMillis) {
    return server.holdsTimers() ? TimerStatus.NONE : super.timerStatus(clusterMillis);
  }

  /** Hides the consumers while a migration holds locks, because a real consumer may have to wait for those locks. */
  @Override
  public PendingBackgroundWork backgroundWork(long clusterMillis) {
    if (server.holdsMigrationsAndEvents()) {
      return PendingBackgroundWork.NONE;
    }
    PendingBackgroundWork work = super.backgroundWork(clusterMillis);
    boolean wasLocked = isLocked;
    isLocked = work.migration().filter(migration -> migration.backfill()
      .map(backfill -> backfill.lockingVersion() > 0).orElse(true)).isPresent();
    if (wasLocked || isLocked) {
      unhandledEvents = work.consumers().stream().mapToLong(PendingBackgroundWork.ConsumerState::lag)
        .reduce(unhandledEvents, Math::max);
    }
    return isLocked ? new PendingBackgroundWork(List.of(), work.migration(), work.needsEntry()) : work;
  }

  /** The largest number of events that a consumer had to leave unhandled while a migration held locks. */
  long unhandledEvents() {
    return unhandledEvents;
  }

  /** The server soon records the schema of the new code, so the backup must be compared with the code now. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return super.restore(index, chunks).onSuccess(restored -> removals = summary().removals());
  }

  ServiceSummary.Removals removals() {
    return removals;
  }

  @Override
  public Future<?> consume(String consumer, ConsumerRun run) {
    return Future.succeededFuture();
  }

  /** Acknowledges all events at once, because a backfill may emit millions of events. */
  @Override
  public void consumed(String consumer, long number) {
    super.consumed(consumer, summary().lastEvent());
  }

  @Override
  public long eventBytes() {
    return get("the events", TransactionalMachine::eventBytes);
  }

  @Override
  public long backlogBytes() {
    return get("the events", TransactionalMachine::backlogBytes);
  }

  @Override
  public Set<String> neededCommands() {
    return get("the events", TransactionalMachine::neededCommands);
  }

  @Override
  public void dropEvents(long keptBytes) {
    run("dropping events", own -> own.dropEvents(keptBytes));
  }

  @Override
  public void eraseHistory() {
    run("erasing old events", TransactionalMachine::eraseHistory);
  }

  @Override
  public Optional<String> whyHistoryRemains() {
    return get("the events", TransactionalMachine::whyHistoryRemains);
  }

  /** True if the schema is recorded, all data has been read and indexed without a problem, and no work is pending. */
  boolean isFinished() {
    UnreadableData unreadable = findUnreadable(() -> false);
    PendingBackgroundWork work = backgroundWork(0);
    return schemaStatus().isRecorded() && unreadable.complete() && unreadable.found().isEmpty()
      && maintainIndexes(() -> false).equals(IndexStatus.READY) && work.migration().isEmpty()
      && work.consumers().stream().noneMatch(consumer -> consumer.defined() && consumer.lag() > 0);
  }

  /** A number that changes whenever a migration or the build of an index makes progress. */
  long progress() {
    return heapBytes() + summary().migrations().stream().mapToLong(run -> 1 + run.steps()).sum();
  }
}
