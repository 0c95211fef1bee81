package io.rafty.vertx.session;

import io.rafty.vertx.divergence.RunningChecksum;
import java.util.Optional;

/**
 * Keeps track of the outcomes that the state machines give. Repeated answers do not count, because servers forget them
 * at different times.
 */
final class Outcomes {

  private final RunningChecksum checksum = new RunningChecksum();
  private boolean compared;

  void compare(boolean on, long versions) {
    checksum.ofVersions(versions);
    compared = on;
  }

  Optional<RunningChecksum> checksum() {
    return compared ? Optional.of(checksum) : Optional.empty();
  }

  void record(Slot slot, long index, Answer answer, boolean unreadable) {
    if (answer.kind() == Answer.Kind.RESULT) {
      slot.gaveResult(index);
      if (compared) {
        checksum.result(index, answer.bytes());
      }
    } else if (unreadable) {
      checksum.unreadable(index);
    } else {
      checksum.refusal(index);
    }
  }

  /** Records a result of which only the hash was kept. */
  void result(Slot slot, long index, long hash) {
    slot.gaveResult(index);
    if (compared) {
      checksum.result(index, hash);
    }
  }

  /** The state machine had applied a command before the node started. */
  void unknown(Slot slot, long index) {
    slot.hadApplied(index);
    checksum.unknown(index);
  }

  void note(Notes notes) {
    if (compared) {
      notes.putChecksum(checksum.save(), checksum.versions());
    }
  }

  void restored(Notes notes) {
    checksum.restore(notes.index(), notes.checksum(checksum.versions()));
  }
}
