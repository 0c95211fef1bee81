package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.internal.health.DivergedStateMarker;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Named numbers that a snapshot stores in addition to sessions and states. {@link TableSnapshot} stores a hash of each
 * name. A release ignores attributes that it does not know.
 *
 * @param index the last entry in the snapshot
 */
record SnapshotAttributes(long index, Map<Long, Long> byKey) {

  /** Followed by a state machine's name. The value is the last command that may have changed its state. */
  static final String LAST_CHANGE = "last change/";
  /**
   * Followed by a state machine's name. The value is 1 if the leader at that time decoded the state machine's commands
   * before logging them.
   */
  static final String CHECKED = "checked/";
  /**
   * Followed by a state machine's name. The value is 1 if the leader at that time guaranteed that no inserted key
   * compares as equal to an existing key.
   */
  static final String DISTINCT_KEYS = "distinct keys/";
  /**
   * Followed by a state machine's name. Present if the state is in a database instead of the snapshot. The value is the
   * index up to which that database is durable.
   */
  static final String SYNCED = "synced/";

  /** Followed by a state machine's name. The value is the version that all members have reached; absent for 0. */
  static final String REACHED = "reached/";

  /**
   * Followed by a state machine's name. The value is the index of the last {@link TransactionEntry} that took effect;
   * absent if there is none.
   */
  static final String LAST_TRANSACTION = "last transaction/";

  /**
   * Followed by the index of an entry that will be skipped. The value is a commit index that includes the decision to
   * skip the entry.
   */
  static final String SKIPS = "skips/";

  /** The value is {@link KeyScopes#from}; absent while keys are not scoped. */
  static final String SCOPED_FROM = "scoped from";

  /** These three are followed by the number of a restore or a recovery, from 0 on. */
  private static final String FLOOR_INDEX = "floor index/";
  private static final String FLOOR = "floor/";
  private static final String ID_FLOOR = "id floor/";

  private static final String ORIGIN = "origin";
  private static final String SUM = "sum";
  private static final String BRANCH_INDEX = "branch index";
  private static final String BRANCH = "branch";

  SnapshotAttributes(long index) {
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

  void putFloors(SortedMap<Long, NumberFloor> byEntry) {
    int number = 0;
    for (Map.Entry<Long, NumberFloor> each : byEntry.entrySet()) {
      put(FLOOR_INDEX + number, each.getKey());
      put(FLOOR + number, each.getValue().floor());
      put(ID_FLOOR + number, each.getValue().idFloor());
      number++;
    }
  }

  /** The floors of all restores and recoveries, by entry. */
  SortedMap<Long, NumberFloor> floors() {
    SortedMap<Long, NumberFloor> byEntry = new TreeMap<>();
    for (int number = 0; get(FLOOR_INDEX + number).isPresent(); number++) {
      byEntry.put(get(FLOOR_INDEX + number).orElseThrow(),
        new NumberFloor(get(FLOOR + number).orElseThrow(), get(ID_FLOOR + number).orElseThrow()));
    }
    return byEntry;
  }

  /**
   * Adds the state machines' versions to the name of a checksum attribute, so that a server with other versions does
   * not find the checksum and continue it.
   */
  private static String ofVersions(String name, long versions) {
    return versions == 0 ? name : name + "/" + versions;
  }

  void putChecksum(CommandOutcomeChecksum.Saved saved, long versions) {
    put(ofVersions(ORIGIN, versions), saved.origin());
    put(ofVersions(SUM, versions), saved.sum());
    if (!saved.label().equals(DivergedStateMarker.NONE)) {
      put(BRANCH_INDEX, saved.label().index());
      put(BRANCH, saved.label().id());
    }
  }

  /** Returns the checksum of these versions, or a new checksum that starts after the snapshot if there is none. */
  CommandOutcomeChecksum.Saved checksum(long versions) {
    OptionalLong origin = get(ofVersions(ORIGIN, versions));
    OptionalLong sum = get(ofVersions(SUM, versions));
    DivergedStateMarker label = new DivergedStateMarker(get(BRANCH_INDEX).orElse(0), get(BRANCH).orElse(0));
    return origin.isEmpty() || sum.isEmpty() ? new CommandOutcomeChecksum.Saved(index, 0, label)
      : new CommandOutcomeChecksum.Saved(origin.getAsLong(), sum.getAsLong(), label);
  }
}
