package io.rafty.vertx.internal.session;

import io.vertx.core.buffer.Buffer;
import java.nio.LongBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The idempotency keys that the {@link SessionTable} has evicted before their timeout, as 64 bits each. Digests are
 * only appended to chunks, so a snapshot can share them, and a chunk expires as a whole. The chunks depend only on the
 * log, so they are the same on every server.
 *
 * <p>A new key that has the digest of another key counts as a retry, and is not applied. With six million digests, that
 * happens to one key in three trillion.
 */
public final class KeyDigests {

  /** The reserved name of a state machine in the entry that turns digests on. */
  static final String MACHINE = "digests of idempotency keys";
  static final int CHUNK_DIGESTS = 4096;

  private static final int CHUNK_BYTES = CHUNK_DIGESTS * (Long.BYTES + Integer.BYTES) + 128;
  /** Expiry times are rounded up to this fraction of the timeout, so that keys can share a chunk. */
  private static final int STEPS_PER_TIMEOUT = 16;
  private static final int FIRST_BUCKETS = 1 << 13;
  private static final int DIGESTS_PER_BUCKET = 4;
  /** A growing index is built anew up to this many chunks. With more, that would block the event loop for too long. */
  private static final int MAX_REINDEXED_CHUNKS = 300;
  /** Keeps callers from choosing keys that share a bucket. It affects only the index, and so no result. */
  private static final long SECRET_FACTOR = new SecureRandom().nextLong() | 1;

  /**
   * What is known about one key, or about all keys of a chunk.
   *
   * @param timeout     the longest timeout
   * @param expires     the last cluster time at which the keys must be known
   * @param floor       the lowest {@link Session#floor}
   * @param lastApplied the highest {@link Session#lastApplied}
   */
  record Bounds(long timeout, long expires, long floor, long lastApplied) {

    private Bounds including(Bounds key) {
      return new Bounds(Math.max(timeout, key.timeout), expires, Math.min(floor, key.floor),
        Math.max(lastApplied, key.lastApplied));
    }

    private Bounds until(long time) {
      return new Bounds(timeout, time, floor, lastApplied);
    }
  }

  /** A chunk as a snapshot sees it. */
  record Frozen(Bounds bounds, LongBuffer digests) {
  }

  /** One queue for each magnitude of timeout, so that keys with a long timeout do not hold up the others. */
  private final List<ChunkQueue> queues = new ArrayList<>();

  KeyDigests() {
  }

  /** The entry from which on evicted keys leave digests. */
  public static Envelope turnOn() {
    return new Envelope.Writer(MACHINE).plain(Buffer.buffer());
  }

  /** The bounds of the newest chunk that has the key. */
  Optional<Bounds> find(SessionId key) {
    Optional<Bounds> found = Optional.empty();
    for (int i = 0; i < queues.size() && found.isEmpty(); i++) {
      found = queues.get(i).find(key.low());
    }
    return found;
  }

  void add(Session key) {
    add(key.id(), new Bounds(key.timeout(), key.lastUsed() + key.timeout(), key.floor(), key.lastApplied()));
  }

  private void add(SessionId key, Bounds bounds) {
    ChunkQueue queue = queueFor(bounds.timeout);
    long lastExpiry = queue.chunks.isEmpty() ? -1 : queue.last().bounds.expires;
    if (lastExpiry < bounds.expires) {
      long step = Math.max(1, bounds.timeout / STEPS_PER_TIMEOUT);
      queue.begin(bounds.until(Math.floorDiv(bounds.expires + step - 1, step) * step));
    } else if (queue.last().size == CHUNK_DIGESTS) {
      queue.begin(bounds.until(lastExpiry));
    }
    queue.last().bounds = queue.last().bounds.including(bounds);
    queue.append(key.low());
  }

  /** Keeps a key for another timeout from that time on. Returns false if the key is unknown. */
  boolean renew(SessionId key, long time) {
    Optional<Bounds> known = find(key);
    if (known.isPresent() && known.get().expires < time + known.get().timeout) {
      add(key, known.get().until(time + known.get().timeout));
    }
    return known.isPresent();
  }

  private ChunkQueue queueFor(long timeout) {
    long magnitude = Long.highestOneBit(timeout);
    for (ChunkQueue queue : queues) {
      if (queue.magnitude == magnitude) {
        return queue;
      }
    }
    queues.add(new ChunkQueue(magnitude));
    return queues.get(queues.size() - 1);
  }

  /** The last cluster time at which all chunks are kept; {@link Long#MAX_VALUE} if there are none. */
  long keptUntil() {
    long time = Long.MAX_VALUE;
    for (int i = 0; i < queues.size(); i++) {
      time = Math.min(time, queues.get(i).chunks.get(0).bounds.expires);
    }
    return time;
  }

  /** Drops the expired chunks. Returns the last entry that was applied with one of their keys, or 0. */
  long expire(long time) {
    long lastApplied = 0;
    for (int i = queues.size() - 1; i >= 0; i--) {
      ChunkQueue queue = queues.get(i);
      while (!queue.chunks.isEmpty() && queue.chunks.get(0).bounds.expires < time) {
        lastApplied = Math.max(lastApplied, queue.removeFirst().bounds.lastApplied);
      }
      if (queue.chunks.isEmpty()) {
        queues.remove(i);
      }
    }
    return lastApplied;
  }

  long heapBytes() {
    long bytes = 0;
    for (int i = 0; i < queues.size(); i++) {
      bytes += (long) queues.get(i).chunks.size() * CHUNK_BYTES + (long) queues.get(i).buckets.length * Long.BYTES;
    }
    return bytes;
  }

  /** The current chunks. They share their digests with this object, but later changes do not affect them. */
  List<Frozen> frozen() {
    return queues.stream().flatMap(queue -> queue.chunks.stream())
      .map(chunk -> new Frozen(chunk.bounds, LongBuffer.wrap(chunk.digests, 0, chunk.size))).toList();
  }

  /** Adds the next chunk of a snapshot. */
  void restore(Frozen chunk) {
    ChunkQueue queue = queueFor(chunk.bounds.timeout);
    queue.begin(chunk.bounds);
    while (chunk.digests.hasRemaining()) {
      queue.append(chunk.digests.get());
    }
  }

  private static final class Chunk {

    private final long[] digests = new long[CHUNK_DIGESTS];
    /** For each digest, the position of the previous digest in its bucket. */
    private final int[] previous = new int[CHUNK_DIGESTS];
    private Bounds bounds;
    private int size;

    private Chunk(Bounds bounds) {
      this.bounds = bounds;
    }
  }

  /**
   * Chunks in the order of their expiry, with a hash index. Each bucket is a chain of positions from its newest digest
   * to its oldest. A chain ends where the chunks have expired, so nothing is ever removed from the index.
   *
   * <p>Positions overflow, and an outdated position may then lead into another chain. That only costs time, because
   * whole digests are compared, and each step must go back.
   *
   * <p>Each step of a chain misses the CPU's caches, so a bucket also has a Bloom filter of its digests, which rules
   * out most new keys. A search that the filter has let through in vain clears the bits of expired digests.
   */
  private static final class ChunkQueue {

    private final long magnitude;
    private final List<Chunk> chunks = new ArrayList<>();
    /** For each bucket, the position of its newest digest in the upper half, and its filter in the lower half. */
    private long[] buckets = new long[FIRST_BUCKETS];
    /** The position at which the first chunk begins. The 0 of an unused bucket lies before it. */
    private int start = 1;

    private ChunkQueue(long magnitude) {
      this.magnitude = magnitude;
    }

    private Optional<Bounds> find(long digest) {
      int bucket = bucket(digest);
      if ((filterBits(digest) & ~filter(bucket)) != 0) {
        return Optional.empty();
      }
      int filter = 0;
      int end = chunks.size() * CHUNK_DIGESTS;
      int offset = newest(bucket) - start;
      while (offset >= 0 && offset < end) {
        Chunk chunk = chunks.get(offset / CHUNK_DIGESTS);
        long other = chunk.digests[offset % CHUNK_DIGESTS];
        if (other == digest) {
          return Optional.of(chunk.bounds);
        }
        filter |= bucket(other) == bucket ? filterBits(other) : 0;
        end = offset;
        offset = chunk.previous[offset % CHUNK_DIGESTS] - start;
      }
      set(bucket, newest(bucket), filter);
      return Optional.empty();
    }

    private int newest(int bucket) {
      return (int) (buckets[bucket] >>> Integer.SIZE);
    }

    private int filter(int bucket) {
      return (int) buckets[bucket];
    }

    private void set(int bucket, int newest, int filter) {
      buckets[bucket] = (long) newest << Integer.SIZE | Integer.toUnsignedLong(filter);
    }

    /** Two of the 32 bits of a filter. A shift uses only the lowest five bits of its distance. */
    private static int filterBits(long digest) {
      return 1 << (int) digest | 1 << (int) (digest >>> 5);
    }

    private int bucket(long digest) {
      return (int) ((digest * SECRET_FACTOR) >>> Integer.SIZE) & (buckets.length - 1);
    }

    private Chunk last() {
      return chunks.get(chunks.size() - 1);
    }

    private void begin(Bounds bounds) {
      chunks.add(new Chunk(bounds));
      if (chunks.size() * (CHUNK_DIGESTS / DIGESTS_PER_BUCKET) > buckets.length) {
        doubleBuckets();
      }
    }

    private void doubleBuckets() {
      int before = buckets.length;
      if (chunks.size() > MAX_REINDEXED_CHUNKS) {
        // both halves of a bucket continue its chain, until that expires
        buckets = Arrays.copyOf(buckets, 2 * before);
        System.arraycopy(buckets, 0, buckets, before, before);
        return;
      }
      buckets = new long[2 * before];
      for (int number = 0; number < chunks.size(); number++) {
        for (int place = 0; place < chunks.get(number).size; place++) {
          link(number, place);
        }
      }
    }

    private void append(long digest) {
      Chunk chunk = last();
      chunk.digests[chunk.size] = digest;
      link(chunks.size() - 1, chunk.size++);
    }

    private void link(int number, int place) {
      Chunk chunk = chunks.get(number);
      int bucket = bucket(chunk.digests[place]);
      chunk.previous[place] = newest(bucket);
      set(bucket, start + number * CHUNK_DIGESTS + place, filter(bucket) | filterBits(chunk.digests[place]));
    }

    private Chunk removeFirst() {
      start += CHUNK_DIGESTS;
      return chunks.remove(0);
    }
  }
}
