package io.rafty.vertx.node;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.spi.SnapshotStore;

/**
 * The reason why this server cannot store snapshots. A full or failing disk does not stop the node, because the log
 * still has everything that the snapshot would contain. Any other failure of the store does.
 */
final class SnapshotTrouble {

  private final Runnable input;
  private String note = "";

  /**
   * Creates the object while there is no trouble.
   *
   * @param input called when the note has changed
   */
  SnapshotTrouble(Runnable input) {
    this.input = input;
  }

  /** A snapshot was given up, for this reason. */
  void of(String what, Throwable cause) {
    if (!SnapshotStore.mayWorkLater(cause)) {
      throw new NodeFailedException(what + ": " + cause.getMessage(), cause);
    }
    warn(what, cause.getMessage());
  }

  /** A snapshot was given up, and the next one may work. */
  void warn(String what, String why) {
    note = what + ", so the log keeps growing: " + why;
    input.run();
  }

  /** A snapshot is durable. */
  void over() {
    note = "";
    input.run();
  }

  /** The reason in one sentence for the operator, or empty. */
  String note() {
    return note;
  }
}
