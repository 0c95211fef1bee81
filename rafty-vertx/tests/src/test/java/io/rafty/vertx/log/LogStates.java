package io.rafty.vertx.log;

import io.rafty.vertx.Internals;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.storage.segments.Segment;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The states in which a {@link FileLog} behaves differently. They are collected for one round: the files as the round
 * finds them, its operations and faults, and the recovery that follows it.
 */
final class LogStates {

  enum State {
    TRUNCATION, NEW_TERM, LARGE_ENTRY, COMPACTION, RESET, ERASURE,
    NEW_FILE, REUSES_A_FILE, IN_A_REUSED_FILE, ERASING, BASE_WITHIN_A_FILE, GROWING_FILES, SPARSE_INDEX, DAMAGED_FILE,
    FULL, IO_ERROR, POWER_CUT, KILL, TORN_TAIL, CRASH_IN_RECOVERY, FAULT_IN_RECOVERY
  }

  /** A segment with more entries has several offsets in its index. */
  private static final int ENTRIES_PER_OFFSET = 64;

  private LogStates() {
  }

  static StatePairs<Set<State>> create() {
    StatePairs<Set<State>> pairs = new StatePairs<>("log");
    Stream.of(State.values()).forEach(state -> pairs.state(state.name(), round -> round.contains(state)));
    return pairs.impossible("an erasure ends the reuse of files", List.of(State.ERASING.name()),
      List.of(State.REUSES_A_FILE.name()));
  }

  /** Reads the states of the files of an open log. */
  static Set<State> ofFiles(FileLog log) {
    Set<State> states = EnumSet.noneOf(State.class);
    NavigableMap<?, ?> segments = (NavigableMap<?, ?>) Internals.get(log, "storage.segments");
    addIf(states, State.ERASING, !Internals.isSet(log, "storage.reusesFiles"));
    if (!segments.isEmpty()) {
      Segment newest = (Segment) segments.lastEntry().getValue();
      addIf(states, State.IN_A_REUSED_FILE, String.valueOf(Internals.get(newest, "rest")).equals("LEFT_OVER"));
      addIf(states, State.GROWING_FILES, Internals.number(newest, "limit") < Internals.number(log, "segmentBytes"));
      addIf(states, State.SPARSE_INDEX, newest.last() - newest.first() >= ENTRIES_PER_OFFSET);
      addIf(states, State.BASE_WITHIN_A_FILE,
        (Long) segments.firstKey() <= Internals.number(log, "storage.stateFile.newest.base.index"));
      addIf(states, State.DAMAGED_FILE, segments.values().stream().anyMatch(file -> Internals.isSet(file, "damaged")));
    }
    return states;
  }

  static void addIf(Set<State> states, State state, boolean holds) {
    if (holds) {
      states.add(state);
    }
  }
}
