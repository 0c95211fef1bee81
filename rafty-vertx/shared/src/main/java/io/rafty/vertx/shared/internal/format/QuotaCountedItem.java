package io.rafty.vertx.shared.internal.format;

/** An element of the state that counts against its limits. Snapshots share items, which then never change. */
public interface QuotaCountedItem {

  /** The {@link #size()} of an item: 64 bytes, plus two bytes for each character of its name, plus its value. */
  static long sizeOf(String name, int valueBytes) {
    return sizeOf(name.length(), valueBytes);
  }

  /** The same, for a name of this length. */
  static long sizeOf(int nameLength, int valueBytes) {
    return 64 + 2L * nameLength + valueBytes;
  }

  /** The bytes that count against a {@link Capacity}. Log replay relies on these numbers: never change them. */
  long size();

  /** The heap usage on a heap below 32 GiB, including index entries. It never affects the result of a command. */
  long heapBytes();
}
