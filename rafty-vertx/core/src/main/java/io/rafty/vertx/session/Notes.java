package io.rafty.vertx.session;

import io.rafty.vertx.divergence.Branch;
import io.rafty.vertx.divergence.RunningChecksum;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Numbers that a snapshot has beside sessions and states. Each has a name, of which {@link TableSnapshot} stores a
 * hash. A snapshot is complete without them, and a release ignores those that it does not know.
 *
 * @param index the last entry in the snapshot
 */
record Notes(long index, Map<Long, Long> byKey) {

  /** With the name of a state machine: the last command that may have changed its state. */
  static final String LAST_CHANGE = "last change/";
  /** With the name of a state machine: 1 if the leader of that time has decoded its commands before the log. */
  static final String CHECKED = "checked/";
  /** With the name of a state machine: its state is not in the snapshot, but durable in its database up to there. */
  static final String SYNCED = "synced/";

  /** With the index of an entry: the state will pass over it, by a decision that is committed up to this entry. */
  static final String SKIPS = "skips/";

  private static final String ORIGIN = "origin";
  private static final String SUM = "sum";
  private static final String BRANCH_INDEX = "branch index";
  private static final String BRANCH = "branch";

  Notes(long index) {
    this(index, new LinkedHashMap<>());
  }

  private static long key(String name) {
    return SessionId.digest(name.getBytes(StandardCharsets.UTF_8)).getLong(0);
  }

  void put(String name, long value) {
    byKey.put(key(name), value);
  }

  OptionalLong get(String name) {
    Long value = byKey.get(key(name));
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  void putChecksum(RunningChecksum.Saved saved) {
    put(ORIGIN, saved.origin());
    put(SUM, saved.sum());
    if (!saved.branch().equals(Branch.NONE)) {
      put(BRANCH_INDEX, saved.branch().index());
      put(BRANCH, saved.branch().id());
    }
  }

  Optional<RunningChecksum.Saved> checksum() {
    return get(ORIGIN).isEmpty() || get(SUM).isEmpty() ? Optional.empty()
      : Optional.of(new RunningChecksum.Saved(get(ORIGIN).getAsLong(), get(SUM).getAsLong(),
        new Branch(get(BRANCH_INDEX).orElse(0), get(BRANCH).orElse(0))));
  }
}
