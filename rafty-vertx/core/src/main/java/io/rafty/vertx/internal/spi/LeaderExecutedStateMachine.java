package io.rafty.vertx.internal.spi;

import io.rafty.vertx.StateMachine;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A state machine whose handlers run only on the leader. The log carries their outcomes and writes instead of the
 * commands, and readers see a change only once it is applied. All methods are called on the node's thread.
 */
public interface LeaderExecutedStateMachine extends StateMachine, BuiltInStateMachine {

  /**
   * A node calls this method before any other. If it is never called, the application has wrapped the state machine,
   * which then fails when it is used.
   */
  void attach();

  /**
   * True if the state machine must run a transaction of its own at that time, before the next command.
   *
   * @param arrivedAt the cluster time at which that command has arrived, so that new work cannot delay it forever
   */
  boolean hasOwnWork(long clusterMillis, long arrivedAt);

  /**
   * Runs the handler of a command on the applied state and the uncommitted writes. Unless the outcome is a rejection,
   * there is then one more uncommitted transaction. Throws only if the state can no longer be trusted.
   *
   * @param command empty for the work that {@link #hasOwnWork} has announced
   * @param maxBytes the limit for the result and the writes together
   * @param hasTime returns false once work that can be continued later should end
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
   * True if there are uncommitted transactions, and the next handler would see their writes. If the writes were undone,
   * for example for a snapshot, the next batch must wait until their entries are applied.
   */
  boolean hasUncommittedWrites();

  /** Undoes and forgets the uncommitted transactions. */
  void discardUncommitted();

  /**
   * Applies the writes of a committed entry. Throws an {@link IllegalArgumentException} if they cannot be read.
   *
   * @param distinctKeys true if the leader of the entry has announced that it logs no key that compares as equal to
   *   another key
   * @throws IncompatibleCodeException if this code cannot create a key, or would merge it with another key
   */
  void applyWrites(long clusterMillis, byte[] writes, boolean distinctKeys);

  /**
   * Applies what a leader has recorded for this state machine in the entry of an upgrade. The record is empty if a
   * leader of an earlier release has begun its term, because that release does not record every change of the code.
   */
  void applyUpgradeRecord(JsonObject record);

  /**
   * Why this code must not apply entries or take a snapshot, although the node may still vote. The node asks after each
   * upgrade, after each restore, and when it has caught up.
   */
  Optional<IncompatibleCodeException> incompatibility();
}
