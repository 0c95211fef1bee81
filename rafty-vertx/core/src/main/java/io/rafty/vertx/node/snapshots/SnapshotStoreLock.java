package io.rafty.vertx.node.snapshots;

/** Grants write access to the snapshot store, one snapshot at a time. A snapshot from the leader has priority. */
final class SnapshotStoreLock {

  enum State {
    FREE,
    /** The {@link SnapshotTaker} writes. */
    TAKING,
    /** The taker is still writing, but must abort at its next chunk, because the receiver is waiting. */
    YIELDING,
    /** The {@link SnapshotReceiver} writes, or waits for its next chunk. */
    RECEIVING
  }

  private State state = State.FREE;
  private Runnable receiver = () -> { };

  State state() {
    return state;
  }

  /** This server begins a snapshot of its own, in a store that is free. */
  void take() {
    state = State.TAKING;
  }

  /** Runs {@code work}, which begins to write a leader's snapshot, once no other one is being written. */
  void receive(Runnable work) {
    if (state == State.FREE) {
      state = State.RECEIVING;
      work.run();
    } else {
      state = State.YIELDING;
      receiver = work;
    }
  }

  /** The snapshot that was being written is complete, or was given up. */
  void release() {
    boolean awaited = state == State.YIELDING;
    state = State.FREE;
    if (awaited) {
      receive(receiver);
    }
  }
}
