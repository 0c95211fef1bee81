package io.rafty.vertx.shared.state;

import io.rafty.vertx.shared.format.Change;
import io.rafty.vertx.shared.format.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The latest changes of all maps, so that a watcher misses none between two polls. The oldest are dropped first. */
final class History {

  /** Some changes, and the revision up to which they are complete. */
  record Part(List<Change> changes, long through) {
  }

  /** The revisions between these two were skipped by a restore or a recovery. Their changes are lost. */
  record Gap(long after, long before) {
  }

  private static final int MOST_MAPS = 1000;

  private final TreeMap<Long, Change> changes = new TreeMap<>();
  private final List<Gap> gaps = new ArrayList<>();
  /**
   * By map, the oldest first: its latest change that was dropped. So a burst in one map ends no watch of another. This
   * is not replicated, since only this server's watchers depend on it.
   */
  private final Map<String, Long> droppedOf = new LinkedHashMap<>();
  /** Up to this revision, changes of any map may have been dropped. */
  private long droppedOfAll;
  private long dropped;
  private long bytes;
  private long nextErasureDue;

  void add(Change change) {
    changes.put(change.revision(), change);
    bytes += change.size();
    while (changes.size() > Limits.CHANGES || bytes > Limits.CHANGE_BYTES) {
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
    while (!changes.isEmpty() && changes.firstKey() <= nextErasureDue) {
      dropOldest();
    }
    nextErasureDue = latest();
  }

  private void dropOldest() {
    Change oldest = changes.pollFirstEntry().getValue();
    bytes -= oldest.size();
    dropped = oldest.revision();
    droppedOf.remove(oldest.map());
    droppedOf.put(oldest.map(), dropped);
    if (droppedOf.size() > MOST_MAPS) {
      droppedOfAll = droppedOf.remove(droppedOf.keySet().iterator().next());
    }
  }

  /** The revision of the latest change, whether it is kept or not. */
  long latest() {
    return changes.isEmpty() ? dropped : changes.lastKey();
  }

  Collection<Change> changes() {
    return changes.values();
  }

  /** The changes after a revision. */
  Collection<Change> since(long revision) {
    return changes.tailMap(revision, false).values();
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
    for (Change change : since(revision)) {
      if (change.map().equals(map) && change.key().startsWith(prefix)) {
        found.add(change);
        size += change.size();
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
