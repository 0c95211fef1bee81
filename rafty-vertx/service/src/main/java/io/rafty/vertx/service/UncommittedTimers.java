package io.rafty.vertx.service;

import io.rafty.vertx.service.ServiceMetadata.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The timer changes that a leader has evaluated, but not applied yet. They are already in the {@link TimerQueue}, which
 * decides what the leader runs next. The {@link ServiceMetadata} contains only committed timers.
 */
final class UncommittedTimers {

  /** The uncommitted changes of one key. */
  private static final class Changes {
    private @Nullable Timer committed;
    private @Nullable Timer latest;
    private int count;

    private Changes(@Nullable Timer committed) {
      this.committed = committed;
      this.latest = committed;
    }
  }

  private final ServiceMetadata metadata;
  private final TimerQueue queue;
  private final Map<String, Changes> changes = new LinkedHashMap<>();

  UncommittedTimers(ServiceMetadata metadata) {
    this.metadata = metadata;
    this.queue = metadata.timerQueue();
  }

  /** Returns the timer with this key as the next handler sees it, including uncommitted changes. */
  Optional<Timer> timer(String key) {
    Changes changed = changes.get(key);
    return changed == null ? metadata.timer(key) : Optional.ofNullable(changed.latest);
  }

  /** Records that an uncommitted transaction has set, marked or removed the timer with this key. */
  void add(String key, ServiceMetadataChange effect, boolean byTimer) {
    Changes changed = changes.computeIfAbsent(key, first -> new Changes(metadata.timer(key).orElse(null)));
    Timer next = after(effect, changed.latest);
    replaceInQueue(key, changed.latest, next, byTimer);
    changed.latest = next;
    changed.count++;
  }

  /** Commits the oldest uncommitted change of the timer with this key. */
  void commit(String key, ServiceMetadataChange effect) {
    Changes changed = Objects.requireNonNull(changes.get(key));
    changed.committed = after(effect, changed.committed);
    metadata.storeTimer(key, changed.committed);
    if (--changed.count == 0) {
      changes.remove(key);
    }
  }

  void discard() {
    changes.forEach((key, changed) -> replaceInQueue(key, changed.latest, changed.committed, false));
    changes.clear();
  }

  private static @Nullable Timer after(ServiceMetadataChange effect, @Nullable Timer before) {
    if (effect instanceof ServiceMetadataChange.MarkFailed mark) {
      return Objects.requireNonNull(before).marked(mark.failure());
    }
    return effect instanceof ServiceMetadataChange.Schedule set ? new Timer(set.due(), set.command(), Optional.empty())
      : null;
  }

  private void replaceInQueue(String key, @Nullable Timer old, @Nullable Timer next, boolean byTimer) {
    if (old != null) {
      queue.remove(new TimerQueue.Due(old.due(), key));
    }
    if (next != null) {
      queue.add(new TimerQueue.Due(next.due(), key), next.mark(), byTimer);
    }
  }

  /** The time of the first committed timer that is neither postponed nor failed, or {@link Long#MAX_VALUE}. */
  long earliestCommitted() {
    long earliest = queue.earliest(changes.keySet());
    for (Changes changed : changes.values()) {
      Timer committed = changed.committed;
      if (committed != null && committed.mark().isEmpty()
        && (changed.latest == null || changed.latest.mark().isEmpty())) {
        earliest = Math.min(earliest, committed.due());
      }
    }
    return earliest;
  }
}
