package io.rafty.vertx.internal.storage.entries;

import io.vertx.core.buffer.Buffer;

/**
 * The data of a new entry. It writes itself directly into an {@link EncodedEntryRange}, so it needs no buffer of its
 * own.
 */
public interface EntryPayload {

  /** The number of bytes. */
  int length();

  /** Writes all bytes to the array, from that position on. */
  void copyTo(byte[] array, int at);

  /** Returns a payload for data that is already in a buffer. */
  static EntryPayload of(Buffer data) {
    return new EntryPayload() {
      @Override
      public int length() {
        return data.length();
      }

      @Override
      public void copyTo(byte[] array, int at) {
        data.getBytes(0, data.length(), array, at);
      }
    };
  }
}
