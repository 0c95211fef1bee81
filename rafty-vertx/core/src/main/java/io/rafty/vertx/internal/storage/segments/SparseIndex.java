package io.rafty.vertx.internal.storage.segments;

import java.util.Arrays;

/**
 * The offsets of some entries of a segment: one of every {@link #ENTRIES}, or more if entries are large, so that
 * finding any entry reads a bounded part of the file.
 */
final class SparseIndex {

  static final int ENTRIES = 64;
  static final int BYTES = 64 << 10;

  private int[] numbers = new int[8];
  private int[] offsets = new int[8];
  private int size;

  /** Must be called for every entry, with its offset and its number in the segment, counted from 0. */
  void add(int number, int offset) {
    if (size > 0 && number - numbers[size - 1] < ENTRIES && offset - offsets[size - 1] < BYTES) {
      return;
    }
    if (size == numbers.length) {
      numbers = Arrays.copyOf(numbers, size * 2);
      offsets = Arrays.copyOf(offsets, size * 2);
    }
    numbers[size] = number;
    offsets[size] = offset;
    size++;
  }

  /** Removes all entries from that number on. */
  void cut(int number) {
    while (size > 0 && numbers[size - 1] >= number) {
      size--;
    }
  }

  /** The offset of the last indexed entry up to that number. There is always one, since the first entry is indexed. */
  int offsetBefore(int number) {
    int found = Arrays.binarySearch(numbers, 0, size, number);
    return offsets[found >= 0 ? found : -found - 2];
  }
}
