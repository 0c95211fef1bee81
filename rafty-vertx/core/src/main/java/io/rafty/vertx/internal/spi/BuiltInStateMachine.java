package io.rafty.vertx.internal.spi;

import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A state machine of this library, which can do more for its node than that of an application. Each method has a
 * default for a state machine that lacks the feature. Called on the node's thread, and never during a command.
 */
public interface BuiltInStateMachine {

  /**
   * True if {@code isUrgent} reads no state. A flood of ordinary commands then cannot crowd out urgent commands, even
   * if they come from the same thread. Any thread may then call {@code isUrgent}, and may always call this method.
   */
  default boolean hasThreadSafeUrgency() {
    return false;
  }

  /** True if the state counts toward the quota. The result never changes. */
  default boolean isMeasured() {
    return false;
  }

  /** Estimates the heap of a {@linkplain #isMeasured measured} state. The call takes constant time. */
  default long heapBytes() {
    return 0;
  }

  /** Whether a command would make a measured state larger. Not called if the handlers run only on the leader. */
  default boolean growsWith(Buffer command) {
    return false;
  }

  /** Releases some of the memory of deleted data in a measured state, and returns true if more is left. */
  default boolean releaseDeleted() {
    return false;
  }

  /**
   * Drops the history of changes that already existed at the previous call, because it can contain deleted data. From
   * the first call on, snapshots omit all history. Changes that the application must still process are neither dropped
   * nor omitted. Servers need not agree on how much history they keep. Called only with the option {@code eraseWithin}.
   */
  default void eraseHistory() {
  }

  /** Why some history remains that the last call of {@link #eraseHistory} should have dropped; empty if none does. */
  default Optional<String> whyHistoryRemains() {
    return Optional.empty();
  }

  /**
   * Moves each counter to its {@link #raised} value, so that no id, fencing token, revision, ETag or position of an
   * event repeats one of the lost cluster. Later snapshots must contain it. Called once for each restore or recovery.
   *
   * @param index the log entry of that restore or recovery
   * @param floor the floor for all numbers but ids
   * @param idFloor the floor for ids
   */
  default void raiseNumbers(long index, long floor, long idFloor) {
  }

  /**
   * The number after which a counter continues. A counter above the floor gets the floor added, since the lost cluster
   * has continued from that counter too, and so has each earlier restore of the same backup, with a lower floor.
   */
  static long raised(long counter, long floor) {
    return counter > floor ? counter + floor : floor;
  }
}
