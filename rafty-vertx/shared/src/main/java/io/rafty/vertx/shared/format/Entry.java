package io.rafty.vertx.shared.format;

import io.vertx.core.buffer.Buffer;

/**
 * An entry of a map.
 *
 * @param bytes    the value, which nobody may change; a {@link Buffer} would take 70 bytes more
 * @param revision the revision of the change that wrote the entry
 * @param expires  when the entry expires, in the cluster's time; 0 for never
 * @param lease    the lease whose end removes the entry; 0 for none
 */
public record Entry(String map, String key, byte[] bytes, long revision, long expires, long lease)
    implements QuotaCountedItem {

  /** This record, its key, the heads of two arrays, a node of the tree, and a reference in a snapshot. */
  private static final int OVERHEAD = 148;
  private static final int IN_AN_INDEX = 40;

  /** A copy of the value. */
  public Buffer value() {
    return Buffer.buffer(bytes);
  }

  /** Orders by map, then by key. */
  public int compareTo(String otherMap, String otherKey) {
    return map.equals(otherMap) ? key.compareTo(otherKey) : map.compareTo(otherMap);
  }

  @Override
  public long size() {
    return QuotaCountedItem.sizeOf(key, bytes.length);
  }

  @Override
  public long heapBytes() {
    return OVERHEAD + key.length() + bytes.length + (expires > 0 ? IN_AN_INDEX : 0) + (lease > 0 ? IN_AN_INDEX : 0);
  }

  public Buffer append(Buffer out) {
    return Bytes.key(Bytes.text(out, map), key).appendLong(revision).appendLong(expires).appendLong(lease)
      .appendInt(bytes.length).appendBytes(bytes);
  }

  public static Entry read(Bytes.In in) {
    String map = in.text();
    String key = in.key();
    long revision = in.number();
    long expires = in.number();
    long lease = in.number();
    return new Entry(map, key, in.bytes(), revision, expires, lease);
  }
}
