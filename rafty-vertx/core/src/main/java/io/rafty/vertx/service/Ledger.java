package io.rafty.vertx.service;

import io.rafty.vertx.ChangePage;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a service replicates beside the application's state: the version, the scheduled commands, and the latest events.
 * It is the first value of each snapshot, so the names of its fields are a format.
 */
final class Ledger {

  static final int FORMAT = 1;

  /** About what an event takes in the heap besides its text. */
  private static final long EVENT_OVERHEAD = 100;
  private static final int PAGE_BYTES = 64 << 10;

  record Timer(long due, String command) {
  }

  private record Due(long at, String key) {
  }

  private int format = FORMAT;
  private int version;
  private long time;
  private long lastChange;
  private final Map<String, Timer> timers = new TreeMap<>();
  private final NavigableMap<Long, String> changes = new TreeMap<>();
  private final transient NavigableSet<Due> order =
    new TreeSet<>(Comparator.comparingLong(Due::at).thenComparing(Due::key));
  private transient long changeBytes;

  /** Builds what a snapshot lacks. */
  Ledger restored() {
    timers.forEach((key, timer) -> order.add(new Due(timer.due(), key)));
    changeBytes = changes.values().stream().mapToLong(Ledger::weight).sum();
    return this;
  }

  int format() {
    return format;
  }

  int version() {
    return version;
  }

  void version(int reached) {
    version = reached;
  }

  long time() {
    return time;
  }

  void advance(long clusterMillis) {
    time = Math.max(time, clusterMillis);
  }

  void schedule(String key, long due, String command) {
    cancel(key);
    timers.put(key, new Timer(due, command));
    order.add(new Due(due, key));
  }

  Optional<Timer> cancel(String key) {
    Optional<Timer> timer = Optional.ofNullable(timers.remove(key));
    timer.ifPresent(known -> order.remove(new Due(known.due(), key)));
    return timer;
  }

  Optional<Long> nextDue() {
    return order.isEmpty() ? Optional.empty() : Optional.of(order.first().at());
  }

  /** Removes the earliest timer, if it is due. */
  Optional<Timer> takeDue() {
    return order.isEmpty() || order.first().at() > time ? Optional.empty() : cancel(order.first().key());
  }

  long lastChange() {
    return lastChange;
  }

  /** The latest event is kept whatever its size. */
  void emit(String event, long keptBytes) {
    changes.put(++lastChange, event);
    changeBytes += weight(event);
    while (changeBytes > keptBytes && changes.size() > 1) {
      changeBytes -= weight(changes.pollFirstEntry().getValue());
    }
  }

  private static long weight(String event) {
    return EVENT_OVERHEAD + event.length();
  }

  ChangePage after(long number) {
    NavigableMap<Long, String> later = changes.tailMap(number, false);
    List<Buffer> events = new ArrayList<>();
    long bytes = 0;
    for (Iterator<String> each = later.values().iterator(); each.hasNext() && bytes < PAGE_BYTES; ) {
      String event = each.next();
      bytes += weight(event);
      events.add(Buffer.buffer(event));
    }
    return new ChangePage(events.isEmpty() ? lastChange + 1 : later.firstKey(), events, lastChange);
  }
}
