package io.rafty.vertx.http;

import io.rafty.vertx.entries.Bytes;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * One buffer for large messages that the connections of a thread use in turns. A socket usually takes a message at
 * once, so the buffer is free again for the next follower, and still in the processor's cache.
 */
final class SpareBuffer {

  private static final int LARGEST = 2 << 20;
  private static final ThreadLocal<SpareBuffer> OF_THREAD = ThreadLocal.withInitial(SpareBuffer::new);

  private @Nullable Buffer free;
  private int capacity;

  private SpareBuffer() {
  }

  /** An empty buffer with room for so many bytes. */
  static Buffer take(int bytes) {
    SpareBuffer spare = OF_THREAD.get();
    Buffer free = spare.free;
    if (free == null || spare.capacity < bytes) {
      return Buffer.buffer(bytes);
    }
    spare.free = null;
    return free;
  }

  /** Keeps a buffer that nobody reads any more, if it is the largest. */
  static void giveBack(Buffer buffer) {
    SpareBuffer spare = OF_THREAD.get();
    int capacity = Bytes.clear(buffer);
    if (capacity <= LARGEST && (spare.free == null || capacity > spare.capacity)) {
      spare.free = buffer;
      spare.capacity = capacity;
    }
  }
}
