package io.rafty.vertx.service;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.loop.TimerStatus;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which timer runs next. Only the due times are replicated. Whether a timer is postponed, or was scheduled by
 * another timer, is known only to the current leader, so a new leader tries each postponed timer again.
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
  /** A pass over the postponed timers pauses after this many failed retries, or after {@link #MILLIS_PER_SLICE}. */
  private static final int FAILURES_PER_SLICE = 256;
  private static final long MILLIS_PER_SLICE = 2;
  /**
   * The pause after failed retries is at least this multiple of their duration, so that they use at most 5% of the
   * leader's time.
   */
  private static final long PAUSE_PER_MILLI = 20;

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
  private final List<NavigableSet<Due>> all = List.of(ready, chained, limited, postponed);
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
  private int sliceFailures;
  private long sliceMillis;

  void add(Due timer, boolean byTimer) {
    (byTimer ? chained : ready).add(timer);
  }

  void remove(Due timer) {
    for (int i = 0; i < all.size() && !all.get(i).remove(timer); ) {
      i++;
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
    if (!postponed.contains(timer)) {
      if (postponed.isEmpty()) {
        passDelay = FIRST_PASS_DELAY_MILLIS;
        passRetryAt = now + passDelay;
        lastTried = null;
      }
      remove(timer);
      postponed.add(timer);
      return;
    }
    sliceMillis += millis;
    lastTried = postponed.higher(timer) == null ? null : timer;
    if (lastTried == null || ++sliceFailures == FAILURES_PER_SLICE || sliceMillis >= MILLIS_PER_SLICE) {
      passDelay = lastTried == null ? Math.min(MAX_PASS_DELAY_MILLIS, 2 * passDelay) : passDelay;
      passRetryAt = now + Math.max(lastTried == null ? passDelay : 0, PAUSE_PER_MILLI * (1 + sliceMillis));
      sliceFailures = 0;
      sliceMillis = 0;
    }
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

  /** Called when a reason to postpone timers has ended, so that commands wait for those timers again. */
  void resume() {
    ready.addAll(postponed);
    postponed.clear();
  }

  TimerStatus status(long lateMillis) {
    return new TimerStatus(lateMillis, limited.size() + postponed.size(),
      !limited.isEmpty() ? whyLimited : postponed.isEmpty() ? "" : whyPostponed);
  }
}
