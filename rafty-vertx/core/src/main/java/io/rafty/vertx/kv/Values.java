package io.rafty.vertx.kv;

import io.rafty.vertx.internal.memory.ObjectSizes;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/**
 * Values by key. A snapshot of them begins and ends in constant time, however many they are and however many change in
 * the meantime: its reader goes through the current values, and gets the old one of each key that changes before it was
 * read. One reader at a time. All methods are called by one thread.
 */
final class Values {

  /** A value with its version. */
  static final class Versioned {

    private final long version;
    private final Buffer value;
    /** The last snapshot that is done with this value: it contains the value, or began before the value was set. */
    private int snapshot;

    Versioned(long version, Buffer value) {
      this.version = version;
      this.value = value;
    }

    long version() {
      return version;
    }

    Buffer value() {
      return value;
    }
  }

  /** The node of the hash map, its slots, and the version. */
  private static final long ENTRY_BYTES =
    ObjectSizes.object(3, 4) + 2L * ObjectSizes.REFERENCE + ObjectSizes.object(1, 12);

  /** Concurrent only because its iterators allow changes. */
  private ConcurrentMap<String, Versioned> values = new ConcurrentHashMap<>();
  /** Values that the current snapshot still needs, although they were replaced or removed. */
  private Queue<Map.Entry<String, Versioned>> old = new ArrayDeque<>();
  private int snapshot;
  private boolean reading;
  private long heapBytes;
  private long versionOffset;

  /** An estimate of the heap that an entry takes. */
  static long heapBytes(String key, Buffer value) {
    return ENTRY_BYTES + ObjectSizes.string(key) + ObjectSizes.buffer(value.length());
  }

  /** The same for all entries. */
  long heapBytes() {
    return heapBytes;
  }

  /** What is added to the index of an entry to get the version of the value that it writes. */
  long versionOffset() {
    return versionOffset;
  }

  void versionOffset(long offset) {
    versionOffset = offset;
  }

  Optional<Versioned> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  /** Replaces the value of a key; empty removes the key. */
  void set(String key, Optional<Versioned> value) {
    value.ifPresent(now -> now.snapshot = snapshot);
    Versioned before = value.isPresent() ? values.put(key, value.get()) : values.remove(key);
    heapBytes += (value.isPresent() ? heapBytes(key, value.get().value) : 0)
      - (before == null ? 0 : heapBytes(key, before.value));
    if (reading && before != null && before.snapshot != snapshot) {
      before.snapshot = snapshot;
      old.add(Map.entry(key, before));
    }
  }

  int size() {
    return values.size();
  }

  /** Begins a snapshot, which lasts until {@link #endSnapshot}. Each call returns the next value; empty at the end. */
  Supplier<Optional<Map.Entry<String, Versioned>>> beginSnapshot() {
    if (reading) {
      throw new IllegalStateException("a snapshot is being read already");
    }
    reading = true;
    int number = ++snapshot;
    Queue<Map.Entry<String, Versioned>> changed = old;
    Iterator<Map.Entry<String, Versioned>> current = values.entrySet().iterator();
    return () -> {
      while (changed.isEmpty() && current.hasNext()) {
        Map.Entry<String, Versioned> next = current.next();
        if (next.getValue().snapshot != number) {
          next.getValue().snapshot = number;
          return Optional.of(next);
        }
      }
      return Optional.ofNullable(changed.poll());
    };
  }

  void endSnapshot() {
    reading = false;
    old = new ArrayDeque<>();
  }

  /** Removes all values. */
  void clear() {
    endSnapshot();
    values = new ConcurrentHashMap<>();
    heapBytes = 0;
  }
}
