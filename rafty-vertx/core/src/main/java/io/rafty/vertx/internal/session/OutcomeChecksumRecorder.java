package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import java.util.Optional;

/**
 * Records the outcomes of commands in the running checksum. Responses to duplicates are not included, because servers
 * forget them at different times.
 */
final class OutcomeChecksumRecorder {

  private final CommandOutcomeChecksum checksum = new CommandOutcomeChecksum();
  private boolean compared;

  void compare(boolean on, long versions) {
    checksum.ofVersions(versions);
    compared = on;
  }

  Optional<CommandOutcomeChecksum> checksum() {
    return compared ? Optional.of(checksum) : Optional.empty();
  }

  void record(ManagedStateMachine managed, long index, Answer answer, boolean unreadable) {
    if (answer.kind() == Answer.Kind.RESULT) {
      managed.gaveResult(index);
      if (compared) {
        checksum.result(index, answer.bytes());
      }
    } else if (unreadable) {
      checksum.unreadable(index);
    } else {
      checksum.recordRefusal(index);
    }
  }

  /** Records a result of which only the hash was kept. */
  void result(ManagedStateMachine managed, long index, long hash) {
    managed.gaveResult(index);
    if (compared) {
      checksum.result(index, hash);
    }
  }

  /** Records a command that the state machine had applied before the node started. */
  void unknown(ManagedStateMachine managed, long index) {
    managed.hadApplied(index);
    checksum.unknown(index);
  }

  void note(SnapshotAttributes attributes) {
    if (compared) {
      attributes.putChecksum(checksum.save(), checksum.versions());
    }
  }

  void restored(SnapshotAttributes attributes) {
    checksum.restore(attributes.index(), attributes.checksum(checksum.versions()));
  }
}
