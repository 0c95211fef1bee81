package io.rafty.vertx.shared.format;

/** Something in the state that counts against its limits. Items never change, so snapshots share them. */
public interface Item {

  /** The {@link #size()} of an item with this name and value: 64 bytes, and two for each character of the name. */
  static long sizeOf(String name, int valueBytes) {
    return 64 + 2L * name.length() + valueBytes;
  }

  /** The bytes that count against a {@link Capacity}. Logs rely on these numbers, so they must stay as they are. */
  long size();

  /** The bytes that it takes of a heap below 32 GiB, with its place in each index. They decide no result. */
  long heapBytes();
}
