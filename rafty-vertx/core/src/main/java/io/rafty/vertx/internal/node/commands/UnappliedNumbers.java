package io.rafty.vertx.internal.node.commands;

import java.util.Arrays;

/** The numbers of one session's commands that are in the leader's log and not applied yet, in ascending order. */
final class UnappliedNumbers {

  private static final int MIN_CAPACITY = 4;

  private long[] numbers = new long[MIN_CAPACITY];
  private long[] indexes = new long[MIN_CAPACITY];
  private int from;
  private int to;

  /** Adds a number that is above all others, with the index of its entry. */
  void add(long number, long index) {
    if (to == numbers.length) {
      int size = to - from;
      int capacity = size > to / 2 ? 2 * to : to;
      numbers = moved(numbers, capacity);
      indexes = moved(indexes, capacity);
      from = 0;
      to = size;
    }
    numbers[to] = number;
    indexes[to++] = index;
  }

  private long[] moved(long[] values, int capacity) {
    long[] target = capacity == values.length ? values : new long[capacity];
    System.arraycopy(values, from, target, 0, to - from);
    return target;
  }

  void removeUpTo(long appliedIndex) {
    while (from < to && indexes[from] <= appliedIndex) {
      from++;
    }
  }

  boolean contains(long number) {
    return Arrays.binarySearch(numbers, from, to, number) >= 0;
  }

  /** The highest number; 0 if there is none. */
  long highest() {
    return from == to ? 0 : numbers[to - 1];
  }
}
