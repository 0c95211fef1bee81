package io.rafty.vertx.shared.format;

/** An element of the state that counts against its limits. Items are immutable, so snapshots share them. */
public interface QuotaCountedItem {

  /** The {@link #size()} of an item with this name and value: 64 bytes, and two for each character of the name. */
  static long sizeOf(String name, int valueBytes) {
    return 64 + 2L * name.length() + valueBytes;
  }

  /** The bytes that count against a {@link Capacity}. Log replay relies on these numbers: never change them. */
  long size();

  /** The heap usage on a heap below 32 GiB, including index entries. It never affects the result of a command. */
  long heapBytes();
}
