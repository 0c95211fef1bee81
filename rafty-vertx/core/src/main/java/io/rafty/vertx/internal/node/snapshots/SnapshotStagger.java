package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import java.util.List;
import java.util.function.Supplier;

/**
 * Lets the voters take large snapshots one after another, so that the snapshots do not slow down a whole quorum at the
 * same time. All servers apply the same bytes, so their snapshots would otherwise be due at the same entry.
 *
 * <p>The log is divided into cycles with the same number of entries, and each voter has its own position in a cycle,
 * which is its turn. A voter takes its snapshot at its first turn within a window shortly before the snapshot is due.
 * This needs no messages and no stored state, so it also holds after restarts. The schedule only brings a snapshot
 * forward: if the entries grow so much that a voter's turn comes too late, the snapshot is still taken when it is due.
 */
final class SnapshotStagger {

  /**
   * Snapshots below this size are not staggered. They take a fraction of a second, which does not justify taking them
   * early.
   */
  static final long MIN_SNAPSHOT_BYTES = 8 << 20;

  /**
   * The window is the distance between two snapshots, divided by this number. A cycle is at least half of that window,
   * so the turns of three voters are at least 1/24 of the distance apart. A larger window would cause more snapshots.
   */
  private static final int WINDOW_DIVISOR = 4;

  private static final long NONE = -1;

  private final String selfId;
  private final Supplier<Configuration> configuration;
  private boolean large;
  /** The index and the byte count at which the measurement of the average entry size began. */
  private long firstIndex = NONE;
  private long firstBytes;
  /** The entry at which this server takes its next snapshot. It is chosen at the start of the window. */
  private long ownTurn = NONE;

  SnapshotStagger(String selfId, Supplier<Configuration> configuration) {
    this.selfId = selfId;
    this.configuration = configuration;
  }

  /** Called when a snapshot of this size was taken or restored. */
  void stored(long snapshotBytes) {
    large = snapshotBytes >= MIN_SNAPSHOT_BYTES;
    firstIndex = NONE;
    ownTurn = NONE;
  }

  /**
   * Called after each batch of entries. Returns true if a snapshot should begin now, although it is not due yet.
   *
   * @param bytes    the bytes that were applied since the last snapshot began
   * @param distance the bytes after which the next snapshot is due
   */
  boolean isOwnTurn(long lastApplied, long bytes, long distance) {
    if (!large) {
      return false;
    }
    // the byte count also starts over after a snapshot has failed
    if (firstIndex == NONE || bytes < firstBytes || (ownTurn != NONE && !isInWindow(bytes, distance))) {
      firstIndex = lastApplied;
      firstBytes = bytes;
      ownTurn = NONE;
    } else if (ownTurn == NONE && bytes > firstBytes && isInWindow(bytes, distance)) {
      double entriesPerByte = (double) (lastApplied - firstIndex) / (bytes - firstBytes);
      ownTurn = nextTurn(lastApplied, (long) (entriesPerByte * distance / WINDOW_DIVISOR));
    }
    return ownTurn != NONE && lastApplied >= ownTurn;
  }

  private static boolean isInWindow(long bytes, long distance) {
    return bytes >= distance - distance / WINDOW_DIVISOR;
  }

  /**
   * Returns the index of this server's next turn. A server that is not a voter gets no turn, and neither does the only
   * voter, because staggering their snapshots would not help a quorum.
   */
  private long nextTurn(long lastApplied, long entriesInWindow) {
    List<String> voters = configuration.get().members().stream().filter(member -> member.role() == MemberRole.VOTER)
      .map(Member::id).toList();
    // a power of two, so that servers with slightly different measurements nearly always choose the same cycle
    long cycle = Long.highestOneBit(entriesInWindow);
    if (!voters.contains(selfId) || voters.size() == 1 || cycle < voters.size()) {
      return Long.MAX_VALUE;
    }
    long offset = cycle / voters.size() * voters.indexOf(selfId);
    return lastApplied + Math.floorMod(offset - lastApplied, cycle);
  }
}
