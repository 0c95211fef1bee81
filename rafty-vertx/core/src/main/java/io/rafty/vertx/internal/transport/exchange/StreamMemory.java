package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.internal.memory.HeapShare;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory limit of all event streams of the process. It counts each message once, and each piece that a connection
 * has not accepted yet. Above the limit, it evicts the readers whose pieces have waited longest. May be called from any
 * thread.
 *
 * <p>Unlike other responses, a stream is never rejected for lack of memory, because stalled readers would then lock out
 * those that keep up.
 */
final class StreamMemory {

  static final StreamMemory SHARED = new StreamMemory(HeapShare.EVENT_STREAMS.bytes());

  static final int MIN_PIECE_BYTES = 1 << 10;
  /** The maximum size of one write, which is the size of a TLS record. */
  static final int MAX_PIECE_BYTES = 16 << 10;
  /**
   * The size of a piece is the free memory divided by this value, so that many readers can wait for their network at
   * once.
   */
  private static final int PIECES = 1024;
  /** The heap that a message takes in addition to its bytes, including its entry in {@link RecentEvents}. */
  private static final int MESSAGE_OVERHEAD_BYTES = 160;

  private record Write(Reader reader, int bytes) {
  }

  private final long limit;
  private final AtomicLong held = new AtomicLong();
  /** The last pieces of evicted readers. Vert.x closes an HTTP/1 connection only after it has written everything. */
  private final AtomicLong lingering = new AtomicLong();
  private final AtomicLong tickets = new AtomicLong();
  /** The unfinished writes, oldest first. Whoever removes one releases its bytes. */
  private final ConcurrentNavigableMap<Long, Write> writes = new ConcurrentSkipListMap<>();

  StreamMemory(long limit) {
    this.limit = limit;
  }

  long limit() {
    return limit;
  }

  long held() {
    return held.get();
  }

  /** The size of the next piece to write. */
  int pieceBytes() {
    long free = limit - held.get() - lingering.get();
    return (int) Math.max(MIN_PIECE_BYTES, Math.min(MAX_PIECE_BYTES, free / PIECES));
  }

  /**
   * The bytes that a message counts against the limit. A message counts as at most a quarter of the limit, because the
   * readers of one huge message would otherwise evict each other.
   */
  long weight(SharedMessage message) {
    return Math.min(limit / 4, (long) message.length() + MESSAGE_OVERHEAD_BYTES);
  }

  void hold(SharedMessage message) {
    if (message.hold()) {
      add(weight(message));
    }
  }

  void release(SharedMessage message) {
    if (message.release()) {
      held.addAndGet(-weight(message));
    }
  }

  private void add(long bytes) {
    held.addAndGet(bytes);
    while (held.get() > limit) {
      Map.Entry<Long, Write> slowest = writes.pollFirstEntry();
      if (slowest == null) {
        return;
      }
      abandon(slowest.getValue());
      slowest.getValue().reader.releaseMessages();
      slowest.getValue().reader.evicted.run();
    }
  }

  private void abandon(Write write) {
    held.addAndGet(-write.bytes);
    lingering.addAndGet(write.bytes);
  }

  /** Registers a reader. {@code evicted} is called on any thread, after the reader's memory has been released. */
  Reader open(Runnable evicted) {
    return new Reader(evicted);
  }

  /**
   * The unsent messages of one stream, and its one unfinished write. A reader is evicted only during a write, so its
   * stream may use the messages at any other time.
   */
  final class Reader {

    private final Runnable evicted;
    private final Queue<SharedMessage> messages = new ConcurrentLinkedQueue<>();
    private long ticket;

    private Reader(Runnable evicted) {
      this.evicted = evicted;
    }

    void add(SharedMessage message) {
      hold(message);
      messages.add(message);
    }

    int size() {
      return messages.size();
    }

    @Nullable SharedMessage first() {
      return messages.peek();
    }

    /** Returns false if there is no message. */
    boolean removeFirst() {
      SharedMessage first = messages.poll();
      if (first != null) {
        release(first);
      }
      return first != null;
    }

    void beginWrite(int bytes) {
      // count the bytes before registering the write, so that this write cannot evict its own reader
      StreamMemory.this.add(bytes);
      ticket = tickets.incrementAndGet();
      writes.put(ticket, new Write(this, bytes));
    }

    /** Returns false if the reader was evicted or closed during the write. */
    boolean endWrite(int bytes) {
      boolean current = writes.remove(ticket) != null;
      (current ? held : lingering).addAndGet(-bytes);
      return current;
    }

    /** Releases everything. An unfinished write must still be ended. */
    void close() {
      Write write = writes.remove(ticket);
      if (write != null) {
        abandon(write);
      }
      releaseMessages();
    }

    private void releaseMessages() {
      boolean more = true;
      while (more) {
        more = removeFirst();
      }
    }
  }
}
