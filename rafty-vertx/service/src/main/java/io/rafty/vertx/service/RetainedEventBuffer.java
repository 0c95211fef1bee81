package io.rafty.vertx.service;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the events that a service retains, oldest first. Unlike an {@code ArrayDeque}, this ring buffer allows
 * access by index.
 */
final class RetainedEventBuffer {
  private static final int MIN_CAPACITY = 16;

  private @Nullable String[] events = new String[MIN_CAPACITY];
  /**
   * The length of each event. An old string is no longer in the CPU's caches, so calling its {@code length()} would
   * slow down each command.
   */
  private int[] lengths = new int[MIN_CAPACITY];
  private int[] heapSizes = new int[MIN_CAPACITY];
  private int head;
  private int size;

  int size() {
    return size;
  }

  String get(int index) {
    return Objects.requireNonNull(events[place(Objects.checkIndex(index, size))]);
  }

  void add(String event, int heapSize) {
    if (size == events.length) {
      resize(2 * size);
    }
    lengths[place(size)] = event.length();
    heapSizes[place(size)] = heapSize;
    events[place(size++)] = event;
  }

  int heapSize(int index) {
    return heapSizes[place(Objects.checkIndex(index, size))];
  }

  int oldestLength() {
    return lengths[place(Objects.checkIndex(0, size))];
  }

  String removeOldest() {
    String oldest = get(0);
    events[head] = null;
    head = place(1);
    size--;
    if (events.length > MIN_CAPACITY && size < events.length / 4) {
      resize(events.length / 2);
    }
    return oldest;
  }

  /** Returns a copy of the buffer. The event strings are immutable, so both buffers share them. */
  RetainedEventBuffer copy() {
    RetainedEventBuffer copy = new RetainedEventBuffer();
    copy.events = events.clone();
    copy.lengths = lengths.clone();
    copy.heapSizes = heapSizes.clone();
    copy.head = head;
    copy.size = size;
    return copy;
  }

  private int place(int index) {
    return (head + index) & (events.length - 1);
  }

  private void resize(int capacity) {
    @Nullable String[] resized = new String[capacity];
    int[] resizedLengths = new int[capacity];
    int[] resizedHeapSizes = new int[capacity];
    for (int i = 0; i < size; i++) {
      resized[i] = events[place(i)];
      resizedLengths[i] = lengths[place(i)];
      resizedHeapSizes[i] = heapSizes[place(i)];
    }
    heapSizes = resizedHeapSizes;
    lengths = resizedLengths;
    events = resized;
    head = 0;
  }
}
