package io.rafty.vertx.transaction;

import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A state machine whose handlers run only on the leader. The log carries their outcomes and writes instead of the
 * commands, and readers see a change only once it is applied. All methods are called on the node's thread.
 */
public interface LeaderExecutedStateMachine extends StateMachine, MeasuredStateMachine {

  /** A node calls this first. If the call never arrives, the state machine has been wrapped, and fails when used. */
  void attach();

  /** Sets the limits for handlers and queries. */
  void useLimits(HandlerLimits limits);

  /**
   * Whether a scheduled command or the first step of a migration is due at that time, after the uncommitted writes.
   *
   * @param arrivedAt the cluster time at which the next command has arrived. It does not wait for a later timer that
   *                  another timer has scheduled
   */
  boolean hasOwnWork(long clusterMillis, long arrivedAt);

  /** Returns the status of the overdue and postponed timers. Not called during a batch. */
  TimerStatus timerStatus(long clusterMillis);

  /** Releases some of the memory of deleted data, and returns true if more is left. */
  boolean releaseDeleted();

  /**
   * Runs the handler of a command on the applied state and the uncommitted writes. Throws only if the state
   * can no longer be trusted.
   *
   * @param command empty for the work that {@link #hasOwnWork} has announced
   * @param maxBytes the limit for the result and the writes together
   * @param hasTime returns false once a migration step should end
   */
  CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes, BooleanSupplier hasTime);

  /**
   * Called before the end of the event loop task that has evaluated transactions. Their writes may stay in the state
   * until their entries are applied, but only later handlers see them.
   */
  void endBatch();

  /** The number of transactions that were evaluated, and are neither applied nor discarded. */
  int uncommittedTransactions();

  /**
   * True if there are uncommitted transactions, and their writes are still in the state. If the writes are not, for
   * example after a query, the next batch must wait until their entries are applied.
   */
  boolean hasUncommittedWrites();

  /** Undoes and forgets the uncommitted transactions. */
  void discardUncommitted();

  /**
   * Applies the writes of a committed entry. Throws an {@link IllegalArgumentException} if they cannot be read.
   *
   * @param distinctKeys true if the leader of the entry has announced that it logs no key that compares as equal to
   *     another key
   * @throws IncompatibleCodeException if this code cannot create a key, or would merge it with another
   */
  void applyWrites(long clusterMillis, byte[] writes, boolean distinctKeys);

  /** The types of this server's code, for the entry that records them. */
  JsonObject schema();

  /** An entry has recorded that schema. */
  void schemaRecorded(JsonObject schema);

  /**
   * Returns how this code relates to the recorded schema. The status changes only in {@link #schemaRecorded} and
   * {@link #restore}. A restore succeeds even if there is a conflict.
   */
  SchemaStatus schemaStatus();

  /** Continues the search for data that this code cannot read. Not called during a batch. */
  UnreadableData findUnreadable(BooleanSupplier hasTime);

  /** Updates the indexes, and continues to build them while {@code mayBuild} returns true. Not called in a batch. */
  IndexStatus maintainIndexes(BooleanSupplier mayBuild);

  /** The warnings about the service's definition. */
  List<String> warnings();

  /**
   * Makes transactions warn about a mutable value that a handler changes without putting it back. This check is slow.
   */
  void detectChangedCopies();

  /** Sets the source of the current cluster id, which snapshots store with the events that consumers still need. */
  void useClusterId(Supplier<String> clusterId);

  /** The id of the cluster that has emitted an event. It is not the current id if the event was in a backup. */
  String clusterOfEvent(long number);

  /** The state of its consumers and migrations. Not called during a batch. */
  PendingBackgroundWork backgroundWork(long clusterMillis);

  /**
   * Passes an event to a consumer. The Future may complete on any thread. It fails with a
   * {@link BlockedConsumerException} if the consumer cannot get another thread.
   */
  Future<?> consume(String consumer, long number, String idempotencyKey);

  /**
   * Gives up the calls of that consumer that have not returned their Futures yet. Their threads are interrupted, and a
   * call that still waits for a thread is never made.
   */
  void interruptConsumer(String consumer);

  /** Records that the consumer has handled that event. A later entry replicates its position. */
  void consumed(String consumer, long number);

  /** Sets whether {@link #restore} converts a snapshot of {@code Service.of}, instead of rejecting it. */
  void allowConversion(boolean allowed);

  /** Whether the last {@link #restore} has converted a snapshot. */
  boolean hasConverted();
}
