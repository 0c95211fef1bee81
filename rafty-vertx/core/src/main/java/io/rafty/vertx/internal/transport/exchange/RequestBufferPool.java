package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A small per-thread pool of buffers for outgoing requests. A socket usually accepts a write at once, so the buffer is
 * free again for the next follower, and still in the CPU cache.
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

  /** An empty buffer with at least this capacity. */
  static Buffer take(int room) {
    RequestBufferPool spares = OF_THREAD.get();
    Spare last = spares.free.pollLast();
    spares.bytes -= last == null ? 0 : last.capacity;
    return last == null || last.capacity < room ? Buffer.buffer(room) : last.buffer;
  }

  /** Returns a buffer that is no longer in use to the pool, unless the pool is full. */
  static void giveBack(Buffer buffer) {
    RequestBufferPool spares = OF_THREAD.get();
    int capacity = ArrayBackedBuffer.clear(buffer);
    if (buffer.length() == 0 && spares.free.size() < MAX_BUFFERS && capacity <= MAX_POOLED_BYTES - spares.bytes) {
      spares.free.add(new Spare(buffer, capacity));
      spares.bytes += capacity;
    }
  }
}
