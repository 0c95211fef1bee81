package io.rafty.vertx.internal.transport.exchange;

import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The events of one feed that were encoded last, by number. All feeds of the process share a part of the {@link
 * StreamMemory} for them, from which the oldest are dropped. May be called from any thread.
 */
public final class RecentEvents {

  private record Entry(RecentEvents feed, long number) {
  }

  /**
   * The memory for the recent events of all feeds. It has room for a page of events that includes a message of the
   * maximum {@link StreamMemory#weight}.
   */
  private static final long MAX_BYTES = StreamMemory.SHARED.limit() * 3 / 8;
  private static final Queue<Entry> OLDEST_FIRST = new ConcurrentLinkedQueue<>();
  private static final AtomicLong BYTES = new AtomicLong();

  private final Map<Long, SharedMessage> events = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public Optional<SharedMessage> get(long number) {
    return Optional.ofNullable(events.get(number));
  }

  /** Keeps an event, unless it is there already. */
  public void put(long number, SharedMessage event) {
    StreamMemory memory = StreamMemory.SHARED;
    // drop old events before adding the new event, or readers would be evicted for memory that is about to be freed
    for (long bytes = BYTES.addAndGet(memory.weight(event)); bytes > MAX_BYTES; bytes = BYTES.get()) {
      Entry oldest = OLDEST_FIRST.poll();
      if (oldest == null) {
        break;
      }
      oldest.feed.remove(oldest.number);
    }
    memory.hold(event);
    if (events.putIfAbsent(number, event) != null) {
      release(event);
      return;
    }
    OLDEST_FIRST.add(new Entry(this, number));
    if (closed) {
      close();
    }
  }

  private void remove(long number) {
    Optional.ofNullable(events.remove(number)).ifPresent(RecentEvents::release);
  }

  private static void release(SharedMessage event) {
    BYTES.addAndGet(-StreamMemory.SHARED.weight(event));
    StreamMemory.SHARED.release(event);
  }

  /** Drops all events, including any that are added later. */
  public void close() {
    closed = true;
    if (!events.isEmpty()) {
      OLDEST_FIRST.removeIf(entry -> entry.feed.equals(this));
      events.keySet().forEach(this::remove);
    }
  }
}
