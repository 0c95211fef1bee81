package io.rafty.vertx.http.exchange;

import io.rafty.vertx.entries.ArrayBackedBuffer;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A few buffers for outgoing requests, which the connections of a thread use in turns. A socket usually takes what is
 * written at once, so a buffer is free again for the next follower, and still in the processor's cache.
 */
final class RequestBufferPool {

  private static final int MAX_BUFFERS = 4;
  private static final int MAX_POOLED_BYTES = 2 << 20;
  private static final ThreadLocal<RequestBufferPool> OF_THREAD = ThreadLocal.withInitial(RequestBufferPool::new);

  private record Spare(Buffer buffer, int capacity) {
  }

  private final Deque<Spare> free = new ArrayDeque<>(MAX_BUFFERS);
  private int bytes;

  private RequestBufferPool() {
  }

  /** An empty buffer with room for at least so many bytes. */
  static Buffer take(int room) {
    RequestBufferPool spares = OF_THREAD.get();
    Spare last = spares.free.pollLast();
    spares.bytes -= last == null ? 0 : last.capacity;
    return last == null || last.capacity < room ? Buffer.buffer(room) : last.buffer;
  }

  /** Keeps a buffer that nobody reads any more, if there is room for it. */
  static void giveBack(Buffer buffer) {
    RequestBufferPool spares = OF_THREAD.get();
    int capacity = ArrayBackedBuffer.clear(buffer);
    if (buffer.length() == 0 && spares.free.size() < MAX_BUFFERS && capacity <= MAX_POOLED_BYTES - spares.bytes) {
      spares.free.add(new Spare(buffer, capacity));
      spares.bytes += capacity;
    }
  }
}
