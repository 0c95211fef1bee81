package io.rafty.vertx.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Checks the results of clients that use variables in which no value is written twice. Each value is then present in
 * one interval, its zone: at least from the first end to the last beginning of its operations. A history is not
 * linearizable if each of two values was there before the last operation on the other began (Gibbons and Korach,
 * Testing Shared Memories, 1997), or if an operation within the zone of a value did not find it.
 */
public final class SharedValues {

  private static final long NEVER = Long.MAX_VALUE;

  private static final class Zone {

    private final String value;
    private final long written;
    private long firstEnd = NEVER;
    private long lastBegin;
    private long removedAt = NEVER;
    private boolean rejected;

    private Zone(String value, long written) {
      this.value = value;
      this.written = written;
      this.lastBegin = written;
    }

    private boolean before(Zone other) {
      return firstEnd < other.lastBegin;
    }

    private boolean covers(Miss miss) {
      return firstEnd < miss.begin && miss.end < lastBegin;
    }
  }

  /** An operation that did not find a value; an empty value means that it found none at all. */
  private record Miss(String value, long begin, long end) {
  }

  /** An operation that may remove any value. */
  private static final class Removal {

    private final long begin;
    private long end = NEVER;

    private Removal(long begin) {
      this.begin = begin;
    }
  }

  private final Map<String, Map<String, Zone>> written = new TreeMap<>();
  private final Map<String, List<Removal>> removals = new HashMap<>();
  private final Map<String, List<Miss>> misses = new HashMap<>();

  /** A write begins; its outcome may remain unknown. */
  public void writeBegun(String key, String value, long now) {
    written.computeIfAbsent(key, first -> new TreeMap<>()).put(value, new Zone(value, now));
  }

  /** The write was acknowledged. */
  public void writeDone(String key, String value, long now) {
    Zone zone = written.get(key).get(value);
    zone.firstEnd = Math.min(zone.firstEnd, now);
  }

  /** The write was rejected, and will never take effect. */
  public void writeRejected(String key, String value) {
    Zone zone = written.get(key).get(value);
    zone.rejected = true;
    check(zone.firstEnd == NEVER, key + " had " + value + ", although its write was rejected");
  }

  /** An operation has found a value. */
  public void found(String key, String value, long begin, long now) {
    Zone zone = written.getOrDefault(key, Map.of()).get(value);
    check(zone != null && !zone.rejected, key + " has " + value + ", which was never written");
    check(begin <= zone.removedAt, key + " had " + value + " at " + begin + ", which was gone by " + zone.removedAt);
    zone.firstEnd = Math.min(zone.firstEnd, now);
    zone.lastBegin = Math.max(zone.lastBegin, begin);
  }

  /** An operation has found a value, and removed or replaced it. */
  public void foundAndRemoved(String key, String value, long begin, long now) {
    found(key, value, begin, now);
    Zone zone = written.get(key).get(value);
    check(zone.removedAt == NEVER, key + " had " + value + ", which was removed twice");
    zone.removedAt = now;
  }

  /** An operation has found another value than this one, or none. */
  void foundOther(String key, String value, long begin, long now) {
    misses.computeIfAbsent(key, first -> new ArrayList<>()).add(new Miss(value, begin, now));
  }

  /** An operation has found nothing. */
  public void foundNothing(String key, long begin, long now) {
    foundOther(key, "", begin, now);
  }

  /** An operation begins that may remove any value; the caller passes its end to the result. */
  public LongConsumer clearBegun(String key, long now) {
    Removal removal = new Removal(now);
    removals.computeIfAbsent(key, first -> new ArrayList<>()).add(removal);
    return end -> removal.end = end;
  }

  /** For a variable whose values only such an operation removes: it may be empty only after one of them. */
  public void checkLasting(String key) {
    for (Zone zone : written.getOrDefault(key, Map.of()).values()) {
      for (Miss miss : misses.getOrDefault(key, List.of())) {
        boolean removed = removals.getOrDefault(key, List.of()).stream()
          .anyMatch(removal -> removal.begin < miss.end && removal.end > zone.written);
        check(!miss.value.isEmpty() || zone.firstEnd >= miss.begin || removed, key + " was empty from " + miss.begin
          + " to " + miss.end + ", but had " + zone.value + " at " + zone.firstEnd);
      }
    }
  }

  /** Checks that the operations have a linearizable order. */
  public void check() {
    written.forEach((key, zones) -> {
      for (Zone one : zones.values()) {
        for (Zone other : zones.values()) {
          check(one == other || !one.before(other) || !other.before(one), "the times of " + one.value + " and "
            + other.value + " in " + key + " overlap");
        }
        for (Miss miss : misses.getOrDefault(key, List.of())) {
          boolean same = miss.value.isEmpty() || miss.value.equals(one.value);
          check(!same || !one.covers(miss), one.value + " was not found in " + key + " from " + miss.begin + " to "
            + miss.end + ", but was there");
        }
      }
    });
  }

  private static void check(boolean fine, String what) {
    if (!fine) {
      throw new Violation("linearizability", what);
    }
  }
}
