package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which timer runs next. Only the due times and the marks of failed timers are replicated. Whether a timer is
 * postponed, or was scheduled by another timer, is known only to the current leader, so a new leader tries each
 * postponed timer again.
 */
final class TimerQueue {

  /**
   * The retry delay for a timer that waits for room in the backlog or the quota. It doubles from 100 ms up to 1 s. It
   * stays short, because commands that use the timer's collections wait too.
   */
  private static final long FIRST_LIMIT_DELAY_MILLIS = 100;
  private static final long MAX_LIMIT_DELAY_MILLIS = 1000;
  /** The delay between two passes over the postponed timers doubles from 1 s up to 30 s. */
  private static final long FIRST_PASS_DELAY_MILLIS = 1000;
  private static final long MAX_PASS_DELAY_MILLIS = 30_000;
  /** A pass over the postponed timers pauses after this many retries, or after {@link #MILLIS_PER_SLICE}. */
  private static final int RETRIES_PER_SLICE = 256;
  private static final long MILLIS_PER_SLICE = 2;
  /**
   * The pause after retries is at least this multiple of their duration, so that they use at most 5% of the
   * leader's time.
   */
  private static final long PAUSE_PER_MILLI = 20;
  private static final int MARKS_PER_ENTRY = 1024;

  record Due(long at, String key) {

    private static final Comparator<Due> ORDER = Comparator.comparingLong(Due::at).thenComparing(Due::key);
  }

  private final NavigableSet<Due> ready = new TreeSet<>(Due.ORDER);
  /**
   * The timers that other timers have scheduled. A command does not wait for such a timer if it is due after the
   * command's arrival, because a chain of timers could keep the command waiting forever.
   */
  private final NavigableSet<Due> chained = new TreeSet<>(Due.ORDER);
  /**
   * The timers that wait for room in the backlog or the quota. Only the first is retried, so that they keep their
   * order.
   */
  private final NavigableSet<Due> limited = new TreeSet<>(Due.ORDER);
  /**
   * The timers that wait for corrected code, a newer version or the end of a migration. Each pass retries all of them,
   * in short slices.
   */
  private final NavigableSet<Due> postponed = new TreeSet<>(Due.ORDER);
  /**
   * The failed timers, by their {@link TimerFailure}. Such a timer runs only while it is also in {@link #postponed}.
   */
  private final NavigableSet<Due> threw = new TreeSet<>(Due.ORDER);
  private final NavigableSet<Due> timedOut = new TreeSet<>(Due.ORDER);
  /** The failed timers whose failure only this server knows. */
  private final NavigableSet<Due> unmarked = new TreeSet<>(Due.ORDER);
  private final List<NavigableSet<Due>> all = List.of(ready, chained, limited, postponed, threw, timedOut, unmarked);
  /**
   * {@code outdated} has the collections and timers that the {@link #limited} timers would change. {@code needed} has
   * those that they would read or change.
   */
  private final Set<String> outdated = new TreeSet<>();
  private final Set<String> needed = new TreeSet<>();
  private String limitCause = "";
  private String whyLimited = "";
  private String whyPostponed = "";
  private long limitRetryAt;
  private long limitDelay;
  private long passRetryAt;
  private long passDelay;
  /** The last timer that the current pass has tried; null before the first. */
  private @Nullable Due lastTried;
  private int sliceRetries;
  private long sliceMillis;

  void add(Due timer, Optional<TimerFailure> mark, boolean byTimer) {
    (mark.isPresent() ? failedBy(mark.get()) : byTimer ? chained : ready).add(timer);
  }

  private NavigableSet<Due> failedBy(TimerFailure failure) {
    return failure == TimerFailure.TIMEOUT ? timedOut : threw;
  }

  void remove(Due timer) {
    if (!ready.remove(timer) && !chained.remove(timer)) {
      all.forEach(timers -> timers.remove(timer));
    }
  }

  /** Returns the next timer that must run before a command that arrived at {@code arrivedAt}; null if there is none. */
  @Nullable Due next(long now, long arrivedAt) {
    Due next = earlier(first(ready, now), first(chained, arrivedAt));
    next = limitRetryAt <= arrivedAt ? earlier(next, first(limited, now)) : next;
    if (next != null || postponed.isEmpty() || passRetryAt > arrivedAt) {
      return next;
    }
    Due retry = lastTried == null ? null : postponed.higher(lastTried);
    return retry == null ? postponed.first() : retry;
  }

  private static @Nullable Due first(NavigableSet<Due> timers, long until) {
    return timers.isEmpty() || timers.first().at > until ? null : timers.first();
  }

  private static @Nullable Due earlier(@Nullable Due left, @Nullable Due right) {
    return left == null || (right != null && Due.ORDER.compare(right, left) < 0) ? right : left;
  }

  /** True if any timer was due at that time, including the timers that wait. */
  boolean hasDue(long time) {
    return all.stream().anyMatch(timers -> first(timers, time) != null);
  }

  /** When a waiting timer should be tried again; {@link Long#MAX_VALUE} if no timer waits. */
  long nextRetry() {
    return Math.min(limited.isEmpty() ? Long.MAX_VALUE : limitRetryAt,
      postponed.isEmpty() ? Long.MAX_VALUE : passRetryAt);
  }

  /** The time of the first timer that is neither waiting nor ignored; {@link Long#MAX_VALUE} if there is none. */
  long earliest(Set<String> ignoredKeys) {
    return Math.min(earliest(ready, ignoredKeys), earliest(chained, ignoredKeys));
  }

  private static long earliest(NavigableSet<Due> timers, Set<String> ignoredKeys) {
    for (Due timer : timers) {
      if (!ignoredKeys.contains(timer.key)) {
        return timer.at;
      }
    }
    return Long.MAX_VALUE;
  }

  /**
   * Postpones a timer that needs corrected code, a newer version or the end of a migration. {@code millis} is the
   * duration of its failed attempt.
   */
  void postpone(Due timer, String why, long now, long millis) {
    whyPostponed = why;
    if (postponed.contains(timer)) {
      countRetry(timer, now, millis);
      return;
    } else if (postponed.isEmpty()) {
      beginPass(now + FIRST_PASS_DELAY_MILLIS);
    }
    remove(timer);
    postponed.add(timer);
  }

  private void beginPass(long at) {
    passDelay = FIRST_PASS_DELAY_MILLIS;
    passRetryAt = at;
    lastTried = null;
  }

  /** Counts an attempt of {@code millis} toward the current slice, and pauses the pass if that slice is over. */
  void countRetry(Due timer, long now, long millis) {
    sliceMillis += millis;
    lastTried = postponed.higher(timer) == null ? null : timer;
    if (lastTried == null || ++sliceRetries == RETRIES_PER_SLICE || sliceMillis >= MILLIS_PER_SLICE) {
      passDelay = lastTried == null ? Math.min(MAX_PASS_DELAY_MILLIS, 2 * passDelay) : passDelay;
      passRetryAt = now + Math.max(lastTried == null ? passDelay : 0, PAUSE_PER_MILLI * (1 + sliceMillis));
      sliceRetries = 0;
      sliceMillis = 0;
    }
  }

  /** Sets a timer aside until {@link #retryFailed}. {@code isMarked} is true if the state has this failure already. */
  void fail(Due timer, TimerFailure failure, boolean isMarked) {
    remove(timer);
    failedBy(failure).add(timer);
    if (!isMarked) {
      unmarked.add(timer);
    }
  }

  boolean hasFailed(Due timer) {
    return threw.contains(timer) || timedOut.contains(timer);
  }

  /** Lets a pass try each timer with this failure once more. */
  void retryFailed(TimerFailure failure, long now) {
    if (postponed.addAll(failedBy(failure))) {
      // writing its mark would set a timer aside again, so it gets the mark after its next failure
      unmarked.removeIf(postponed::contains);
      whyPostponed = "their handlers have failed before";
      beginPass(now);
    }
  }

  /** Returns as many of the marks that the state lacks as one entry of that size should have, but at least one. */
  List<ServiceMetadataChange> missingMarks(int maxBytes) {
    List<ServiceMetadataChange> marks = new ArrayList<>();
    long bytes = 0;
    for (Due timer : unmarked) {
      bytes += ServiceMetadataChange.MarkFailed.maxBytes(timer.key);
      if (!marks.isEmpty() && (bytes > maxBytes || marks.size() == MARKS_PER_ENTRY)) {
        break;
      }
      marks.add(new ServiceMetadataChange.MarkFailed(timer.key,
        timedOut.contains(timer) ? TimerFailure.TIMEOUT : TimerFailure.EXCEPTION));
    }
    return marks;
  }

  boolean hasUnmarked() {
    return !unmarked.isEmpty();
  }

  /** Makes a timer wait for room in the backlog or the quota. {@code millis} is the duration of its failed attempt. */
  void limit(Due timer, RetryLater later, long now, long millis) {
    boolean retried = limited.contains(timer);
    if (limited.isEmpty()) {
      outdated.clear();
      needed.clear();
    }
    if (retried || limited.isEmpty()) {
      whyLimited = later.why();
      limitCause = later.overloadCause();
      limitDelay = retried && limitDelay > 0 ? Math.min(MAX_LIMIT_DELAY_MILLIS, 2 * limitDelay)
        : FIRST_LIMIT_DELAY_MILLIS;
      limitRetryAt = now + Math.max(limitDelay, PAUSE_PER_MILLI * millis);
    }
    remove(timer);
    limited.add(timer);
    outdated.addAll(later.footprint().orElseThrow().written());
    needed.addAll(later.footprint().orElseThrow().used());
  }

  /** The {@link OverloadCause} for which the first of the {@link #limited} timers waits. */
  String limitCause() {
    return limitCause;
  }

  /** Called when there is room for the limited timers again, so that no later timer or command overtakes them. */
  void retryLimited() {
    limitRetryAt = 0;
  }

  boolean isLimited(Due timer) {
    return limited.contains(timer);
  }

  boolean hasLimited() {
    return !limited.isEmpty();
  }

  /**
   * True if a transaction would use data that the {@link #limited} timers have yet to change, or would change data that
   * those timers need.
   */
  boolean conflictsWithLimited(RetryLater.Footprint transaction) {
    return transaction.used().stream().anyMatch(outdated::contains)
      || transaction.written().stream().anyMatch(needed::contains);
  }

  boolean isChangedByLimited(String data) {
    return outdated.contains(data);
  }

  String whyLimited() {
    return whyLimited;
  }

  /**
   * Called when a reason to postpone timers has ended, so that commands wait for those timers again. They never wait
   * for failed timers.
   */
  void resume(long now) {
    postponed.removeIf(timer -> !hasFailed(timer) && ready.add(timer));
    beginPass(now);
  }

  TimerStatus status(long lateMillis) {
    Optional<Due> oldestFailed = Optional.ofNullable(earlier(first(threw, Long.MAX_VALUE),
      first(timedOut, Long.MAX_VALUE)));
    return new TimerStatus(lateMillis, limited.size() + postponed.size(),
      !limited.isEmpty() ? whyLimited : postponed.isEmpty() ? "" : whyPostponed,
      oldestFailed.map(oldest -> new TimerStatus.Failed(threw.size() + timedOut.size(), timedOut.size(),
        MessageText.shown(oldest.key))));
  }
}
