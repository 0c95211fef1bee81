package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The latest changes of all maps, so that a watcher misses none between two polls. The oldest are dropped first. */
final class History {

  /** Some changes, and the revision up to which they are complete. */
  record Part(List<Change> changes, long through) {
  }

  /** The revisions between these two were skipped by a restore or a recovery. Their changes are lost. */
  record Gap(long after, long before) {
  }

  /** A change with its size, because the value of the oldest change has long left the CPU's cache. */
  private record Kept(Change change, long size) {
  }

  private static final int MOST_MAPS = 1000;

  /** In the order of their revisions. The slots before {@link #first} are empty. */
  private final List<Kept> changes = new ArrayList<>();
  private int first;
  private final List<Gap> gaps = new ArrayList<>();
  /**
   * By map, the oldest first: its latest change that was dropped. So a burst in one map ends no watch of another. This
   * is not replicated, since only this server's watchers depend on it.
   */
  private final SequencedMap<String, Long> droppedOf = new LinkedHashMap<>();
  /** Up to this revision, changes of any map may have been dropped. */
  private long droppedOfAll;
  private long dropped;
  private long bytes;
  private long nextErasureDue;

  void add(Change change) {
    Kept kept = new Kept(change, change.size());
    changes.add(kept);
    bytes += kept.size;
    while (changes.size() - first > Limits.CHANGES || bytes > Limits.CHANGE_BYTES) {
      dropOldest();
    }
  }

  void add(Gap gap) {
    gaps.add(gap);
  }

  List<Gap> gaps() {
    return List.copyOf(gaps);
  }

  /** Drops the changes that already existed at the previous call. */
  void erase() {
    while (!changes.isEmpty() && changes.get(first).change.revision() <= nextErasureDue) {
      dropOldest();
    }
    nextErasureDue = latest();
  }

  private void dropOldest() {
    Kept oldest = changes.set(first++, null);
    if (first > changes.size() / 2) {
      changes.subList(0, first).clear();
      first = 0;
    }
    bytes -= oldest.size;
    dropped = oldest.change.revision();
    droppedOf.putLast(oldest.change.map(), dropped);
    if (droppedOf.size() > MOST_MAPS) {
      droppedOfAll = droppedOf.pollFirstEntry().getValue();
    }
  }

  /** The revision of the latest change, whether it is kept or not. */
  long latest() {
    return changes.isEmpty() ? dropped : changes.getLast().change.revision();
  }

  /** A copy of the changes after a revision. */
  List<Change> since(long revision) {
    return keptAfter(revision).stream().map(Kept::change).toList();
  }

  private List<Kept> keptAfter(long revision) {
    int low = first;
    for (int high = changes.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (changes.get(middle).change.revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return changes.subList(low, changes.size());
  }

  /** The revision of the latest change that was dropped. */
  long dropped() {
    return dropped;
  }

  void droppedUpTo(long revision) {
    dropped = revision;
    droppedOfAll = revision;
  }

  /** The changes of a map after a revision; empty if some of its changes since then were dropped or lost. */
  Optional<Part> after(long revision, String map, String prefix, long latest) {
    if (revision < droppedOf.getOrDefault(map, droppedOfAll) || isLost(revision)) {
      return Optional.empty();
    }
    List<Change> found = new ArrayList<>();
    long size = 0;
    for (Kept kept : keptAfter(revision)) {
      Change change = kept.change;
      if (change.map().equals(map) && change.key().startsWith(prefix)) {
        found.add(change);
        size += kept.size;
        if (found.size() == Limits.CHANGES_AT_ONCE || size > Limits.BYTES_AT_ONCE) {
          return Optional.of(new Part(found, change.revision()));
        }
      }
    }
    return Optional.of(new Part(found, Math.max(revision, latest)));
  }

  private boolean isLost(long revision) {
    return !gaps.isEmpty() && gaps.stream().anyMatch(gap -> gap.after < revision && revision < gap.before);
  }
}
