package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.machine.MachineHost;
import io.rafty.vertx.internal.node.machine.ParticipatingStateMachine;
import io.rafty.vertx.internal.node.machine.StateMachineParticipant;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The state machine of {@code Service.create}, as the {@link ServiceParticipant} uses it. It is an interface because
 * the test kit puts a proxy between the participant and the state machine. All methods are called on the node's thread,
 * and not during a batch.
 */
public interface TransactionalMachine extends ParticipatingStateMachine {

  @Override
  default StateMachineParticipant join(MachineHost host, SortedMap<String, ParticipatingStateMachine> all) {
    SortedMap<String, TransactionalMachine> services = new TreeMap<>();
    all.forEach((name, service) -> services.put(name, (TransactionalMachine) service));
    return new ServiceParticipant(host, services);
  }

  @Override
  default boolean isMeasured() {
    return true;
  }

  /** Estimates the heap of the events in constant time. A proxy of the test kit counts events only in a rehearsal. */
  default long eventBytes() {
    return 0;
  }

  /** The part of {@link #eventBytes} that consumers still need, according to their committed positions. */
  default long backlogBytes() {
    return 0;
  }

  /** The class names of the commands, of any service, whose rejection has made a consumer of this service fail. */
  default Set<String> neededCommands() {
    return Set.of();
  }

  /** Drops the oldest events that no consumer needs, but never the latest, until at most {@code keptBytes} remain. */
  default void dropEvents(long keptBytes) {
  }

  /** Sets the timer for the handlers. A proxy of the test kit ignores it, because its handlers run in virtual time. */
  default void useTimer(HandlerTimer timer) {
  }

  /** Sets the limits for handlers and queries. */
  void useLimits(HandlerLimits limits);

  /**
   * Describes each command, timer and step of a migration that this server has rejected since the last reached version,
   * because its handler needs a later version.
   */
  List<String> missingGuards();

  /** The warnings about the service's definition. */
  List<String> warnings();

  /**
   * Turns on the slow checks that warn if a backfill would change an entry which it has already visited, or which a
   * handler has written.
   */
  void detectLikelyMistakes();

  /** Returns the status of the overdue and postponed timers. */
  TimerStatus timerStatus(long clusterMillis);

  /** The types of this server's code, for the entry that records them. */
  JsonObject schema();

  /**
   * Returns how this code relates to the recorded schema. The status changes only in {@link #applyUpgradeRecord},
   * {@link #versionReached}, {@link #caughtUp}, {@link #restore} and at the service's first write. A restore succeeds
   * even if there is a conflict. This method may also be called during a batch.
   */
  SchemaStatus schemaStatus();

  /** Compares this code with the cluster's current state, which this server has just reached. */
  void caughtUp();

  /**
   * True if a migration has ended in the version that this code lacks.
   *
   * @param writes those of an entry that this server cannot apply; empty to ask about the snapshot that it left unread
   */
  boolean hasFinishedMigration(int version, Optional<Buffer> writes);

  /** Continues the search for data that this code cannot read. */
  UnreadableData findUnreadable(BooleanSupplier hasTime);

  /** Names the entry of the value that {@link #findUnreadable} reports. This may scan a whole collection. */
  Optional<String> locateUnreadableValue();

  /** Counts the entries of the state, and tells which migrations this server has run. */
  ServiceSummary summary();

  /** Updates and builds the indexes while {@code mayBuild} returns true. Some updates take place regardless. */
  IndexStatus maintainIndexes(BooleanSupplier mayBuild);

  /** Sets the source of the current cluster id, which snapshots store with the events that consumers still need. */
  void useClusterId(Supplier<String> clusterId);

  /** The id of the cluster that has emitted an event. It is not the current id if the event was in a backup. */
  String clusterOfEvent(long number);

  /** Returns the state of the service's consumers and migrations. */
  PendingBackgroundWork backgroundWork(long clusterMillis);

  /**
   * Passes the events of a run to a consumer, until a call fails or the run cannot advance. The run may end earlier,
   * and never includes events of two {@linkplain #clusterOfEvent clusters}. The Future has the outcome of the last
   * call, and may complete on any thread. It fails with a {@link BlockedConsumerException} if the consumer cannot get
   * another thread.
   */
  Future<?> consume(String consumer, ConsumerRun run);

  /**
   * Abandons the calls of that consumer that have not returned their Futures yet. Their threads are interrupted, and a
   * call that still waits for a thread is never made.
   */
  void interruptConsumer(String consumer);

  /** Records that the consumer has handled that event. A later entry replicates its position. */
  void consumed(String consumer, long number);
}
