package io.rafty.vertx.internal.node.snapshots;

/** Grants write access to the snapshot store, one snapshot at a time. A snapshot from the leader has priority. */
final class SnapshotStoreLock {

  enum State {
    FREE,
    /** The {@link SnapshotTaker} is writing a snapshot. */
    TAKING,
    /** The taker is still writing, but must abort at its next chunk, because the receiver is waiting. */
    YIELDING,
    /** The {@link SnapshotReceiver} is writing a snapshot, or is waiting for its next chunk. */
    RECEIVING
  }

  private State state = State.FREE;
  private Runnable receiver = () -> { };

  State state() {
    return state;
  }

  /** Acquires the lock for a snapshot that this server takes itself. The store must be free. */
  void take() {
    state = State.TAKING;
  }

  /**
   * Acquires the lock for a snapshot from the leader, and runs {@code work}, which begins to write that snapshot. If
   * another snapshot is being written, {@code work} runs after its {@link #release}.
   */
  void receive(Runnable work) {
    if (state == State.FREE) {
      state = State.RECEIVING;
      work.run();
    } else {
      state = State.YIELDING;
      receiver = work;
    }
  }

  /** Releases the lock after a snapshot was committed or aborted. A waiting receiver gets the lock at once. */
  void release() {
    boolean awaited = state == State.YIELDING;
    state = State.FREE;
    if (awaited) {
      receive(receiver);
    }
  }
}
