package io.rafty.vertx.log;

import io.rafty.vertx.StatePairs;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The states in which {@link FileSnapshots} behaves differently. They are collected for one write, together with the
 * recovery that follows it.
 */
final class SnapshotStates {

  enum State {
    LATER_SNAPSHOT, REPLACEMENT, SEVERAL_BLOCKS, ABORT, READER_OF_THE_NEWEST, READER_OF_AN_OLDER,
    FULL, IO_ERROR, POWER_CUT, KILL, LEFTOVER_FILES, CRASH_IN_RECOVERY, FAULT_IN_RECOVERY
  }

  static final int BLOCK_BYTES = 64 << 10;

  private SnapshotStates() {
  }

  static StatePairs<Set<State>> create() {
    StatePairs<Set<State>> pairs = new StatePairs<>("snapshots");
    Stream.of(State.values()).forEach(state -> pairs.state(state.name(), step -> step.contains(state)));
    return pairs.exclusive("one snapshot is written at a time", State.LATER_SNAPSHOT.name(), State.REPLACEMENT.name())
      .exclusive("a write stops at its first failure", State.FULL.name(), State.IO_ERROR.name())
      .exclusive("an abort writes nothing, and a failed write needs none", State.FULL.name(), State.ABORT.name());
  }
}
