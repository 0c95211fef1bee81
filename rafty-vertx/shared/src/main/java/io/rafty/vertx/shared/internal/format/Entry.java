package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An entry of a map. A put may overwrite it, unless a snapshot or a listing shares it. */
public final class Entry implements QuotaCountedItem {

  /** This object, the heads of two arrays, a node of the tree, and its references in a cache and in a snapshot. */
  private static final int OVERHEAD = 148;
  private static final int IN_AN_INDEX = 40;

  private final String map;
  private final byte[] key;
  private byte[] bytes;
  private long revision;
  private long expires;
  private long lease;

  public Entry(String map, byte[] key, byte[] bytes, long revision, long expires, long lease) {
    this.map = map;
    this.key = key;
    overwrite(bytes, revision, expires, lease);
  }

  /** Replaces everything but the map and the key. */
  public void overwrite(byte[] newBytes, long newRevision, long newExpires, long newLease) {
    bytes = newBytes;
    revision = newRevision;
    expires = newExpires;
    lease = newLease;
  }

  public String map() {
    return map;
  }

  public String key() {
    return new String(key, StandardCharsets.ISO_8859_1);
  }

  /** The key, which nobody may change. A {@link String} would take 24 bytes more. */
  public byte[] keyBytes() {
    return key;
  }

  /** The value, which nobody may change. A {@link Buffer} would take 70 bytes more. */
  public byte[] bytes() {
    return bytes;
  }

  /** The revision of the change that wrote the value. */
  public long revision() {
    return revision;
  }

  /** When the entry expires, in the cluster's time; 0 for never. */
  public long expires() {
    return expires;
  }

  /** The lease whose end removes the entry; 0 for none. */
  public long lease() {
    return lease;
  }

  /** A copy of the value. */
  public Buffer value() {
    return Buffer.buffer(bytes);
  }

  /** Orders by map, then by key. */
  public int compareTo(String otherMap, byte[] otherKey) {
    return map.equals(otherMap) ? Arrays.compareUnsigned(key, otherKey) : map.compareTo(otherMap);
  }

  @Override
  public long size() {
    return QuotaCountedItem.sizeOf(key.length, bytes.length);
  }

  @Override
  public long heapBytes() {
    return OVERHEAD + key.length + bytes.length + (expires > 0 ? IN_AN_INDEX : 0) + (lease > 0 ? IN_AN_INDEX : 0);
  }

  public Buffer append(Buffer out) {
    return Bytes.text(out, map).appendInt(key.length).appendBytes(key).appendLong(revision).appendLong(expires)
      .appendLong(lease).appendInt(bytes.length).appendBytes(bytes);
  }

  public static Entry read(Bytes.In in) {
    String map = in.text();
    byte[] key = in.bytes();
    long revision = in.number();
    long expires = in.number();
    long lease = in.number();
    return new Entry(map, key, in.bytes(), revision, expires, lease);
  }
}
