package io.rafty.vertx.node.snapshots;

/** Says who writes to the snapshot store, which takes one snapshot at a time. A leader's snapshot goes first. */
final class SnapshotStoreLock {

  enum State {
    FREE,
    /** The {@link SnapshotTaker} writes. */
    TAKING,
    /** The taker still writes, but must give up at its next chunk, because the receiver waits. */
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
