package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Depth;
import io.rafty.vertx.Internals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.memory.HeapShare;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A key that the table evicts stays known for its timeout. */
class KeyDigestsTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_SESSION_TIMEOUT;
  private static final SessionTable.Limits TEN_SESSIONS = new SessionTable.Limits(10, 1 << 20, 1 << 20);
  private static final Buffer PAY = Buffer.buffer("pay");

  /** Counts its commands, and has no other state. */
  private final class Counter implements StateMachine {

    @Override
    public Future<Buffer> apply(long entry, Buffer command) {
      applied++;
      return Future.succeededFuture(command);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer("state"))));
    }

    @Override
    public Future<Void> restore(long entry, ChunkSource chunks) {
      return Future.succeededFuture();
    }
  }

  /** What a caller knows about its key. */
  private static final class Key {
    private final SessionId id;
    private final long timeout;
    private long since;
    private long lastUsed;

    private Key(SessionId id, long timeout) {
      this.id = id;
      this.timeout = timeout;
    }
  }

  private final Envelope.Writer writer = new Envelope.Writer();
  private SessionMachine machine = newMachine();
  private long index;
  private long time;
  private int applied;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(4, 100));
  }

  private SessionMachine newMachine() {
    return SessionMachine.of(StateMachines.of(new Counter())).limitedTo(TEN_SESSIONS);
  }

  private Answer.Kind apply(Envelope entry) {
    return Answer.read(machine.apply(++index, entry.stamp(time).toBuffer()).result()).kind();
  }

  private Answer.Kind pay(String key, long timeout) {
    return apply(writer.keyed(SessionId.ofKey(key), index, timeout, PAY));
  }

  private void evictAll() {
    IntStream.range(0, TEN_SESSIONS.sessions()).forEach(i -> pay("other-" + index, TIMEOUT));
  }

  private ChunkSource beginSnapshot() {
    return machine.snapshot(index, true).result().orElseThrow();
  }

  private static Buffer bytes(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    chunks.forEach(all::appendBuffer);
    return all;
  }

  private void restart(int pieceBytes) {
    Buffer snapshot = bytes(beginSnapshot());
    machine = newMachine();
    assertTrue(machine.restore(index, new Pieces(snapshot, pieceBytes)).succeeded());
    assertEquals(snapshot, bytes(beginSnapshot()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aKeyIsKnownForItsTimeoutAndLittleLonger(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long[] timeouts = {0, 300, 500, 4_000, 60_000};
    List<Key> keys = new ArrayList<>();
    apply(KeyDigests.turnOn());
    for (int step = 0; step < 40_000; step++) {
      // the time stands still for so long that chunks fill up
      time += step % 20_000 < 12_000 ? 0 : random.nextInt(random.nextInt(500) == 0 ? 5_000 : 3);
      if (random.nextInt(5_000) == 0) {
        restart(1 + random.nextInt(70_000));
      }
      if (keys.isEmpty() || random.nextInt(4) > 0) {
        Key key = new Key(SessionId.draw(random), timeouts[seed % 2 == 0 ? 3 : random.nextInt(timeouts.length)]);
        key.since = index;
        key.lastUsed = time;
        keys.add(key);
        assertEquals(Answer.Kind.RESULT, apply(writer.keyed(key.id, index, key.timeout, PAY)));
      } else {
        retry(keys.get(keys.size() - 1 - random.nextInt(Math.min(keys.size(), 1 << random.nextInt(16)))), random);
      }
    }
  }

  private void retry(Key key, SplittableRandom random) {
    boolean namesFirstIndex = random.nextBoolean();
    int before = applied;
    long since = namesFirstIndex ? key.since : index;
    Answer.Kind answer = apply(writer.keyed(key.id, since, key.timeout, PAY));
    boolean isKnown = applied == before && answer != Answer.Kind.EXPIRED;
    long age = time - key.lastUsed;
    assertTrue(isKnown || age > key.timeout, () -> "forgotten after " + age + " of " + key.timeout + " ms");
    assertTrue(!isKnown || age <= 4 * key.timeout, () -> "known after " + age + " of " + key.timeout + " ms");
    assertTrue(applied == before || !namesFirstIndex, "applied again, although the caller has named an index");
    key.since = applied == before ? key.since : since;
    key.lastUsed = answer == Answer.Kind.EXPIRED ? key.lastUsed : time;
  }

  @Test
  void oldEntriesStillEvictKeys() {
    pay("k", TIMEOUT);
    evictAll();

    assertEquals(Answer.Kind.RESULT, pay("k", TIMEOUT));
    assertEquals(1, bytes(beginSnapshot()).getByte(0));
  }

  @Test
  void aSkippedEntryDoesNotTurnDigestsOn() {
    machine.passOver(List.of(1L));

    assertEquals(Answer.Kind.FAILED, apply(KeyDigests.turnOn()));
    assertFalse(machine.sessions().needsFormat3());
  }

  @Test
  void aDigestIsRenewedForTheTimeoutOfItsKey() {
    apply(KeyDigests.turnOn());
    pay("k", TIMEOUT);
    evictAll();

    for (int retries = 0; retries < 3; retries++) {
      time += TIMEOUT;
      assertEquals(Answer.Kind.FORGOTTEN, pay("k", 0));
    }
    time += TIMEOUT + TIMEOUT / 16;
    assertEquals(Answer.Kind.RESULT, pay("k", 0));
  }

  @Test
  void repeatedRetriesTakeNoMoreMemory() {
    apply(KeyDigests.turnOn());
    pay("k", TIMEOUT);
    evictAll();

    for (time = 1; time <= 3 * KeyDigests.CHUNK_DIGESTS; time++) {
      pay("k", TIMEOUT);
    }

    assertEquals(2, machine.sessions().digests().frozen().stream().mapToInt(each -> each.digests().remaining()).sum());
  }

  @Test
  void anEvictedKeyDoesNotMakeOtherKeysTooOld() {
    apply(KeyDigests.turnOn());
    evictAll();
    evictAll();

    assertEquals(Answer.Kind.RESULT, apply(writer.keyed(SessionId.ofKey("k"), 0, TIMEOUT, PAY)));
  }

  @Test
  void aSnapshotDoesNotSeeLaterDigests() {
    apply(KeyDigests.turnOn());
    evictAll();
    evictAll();
    Buffer atOnce = bytes(beginSnapshot());
    ChunkSource later = beginSnapshot();

    evictAll();
    time += 2 * TIMEOUT;
    evictAll();

    assertEquals(atOnce, bytes(later));
  }

  @Test
  void aGrowingIndexKeepsAllDigests() {
    apply(KeyDigests.turnOn());
    int keys = 17 * KeyDigests.CHUNK_DIGESTS;

    IntStream.range(0, keys).forEach(key -> pay("key-" + key, TIMEOUT));
    evictAll();

    IntStream.range(0, keys).forEach(key -> assertEquals(Answer.Kind.FORGOTTEN, pay("key-" + key, TIMEOUT)));
  }

  @Test
  void positionsMayOverflow() throws ReflectiveOperationException {
    apply(KeyDigests.turnOn());
    evictAll();
    evictAll();
    Object queue = ((List<?>) Internals.get(machine, "table.digests.queues")).get(0);
    Field start = queue.getClass().getDeclaredField("start");
    start.setAccessible(true);
    int keys = 3 * KeyDigests.CHUNK_DIGESTS;

    for (int position : new int[] {Integer.MAX_VALUE - keys / 2, -keys / 2}) {
      start.setInt(queue, position);
      IntStream.range(0, keys).forEach(i -> assertEquals(Answer.Kind.RESULT, pay(position + "/" + i, TIMEOUT)));
      evictAll();
      IntStream.range(0, keys).forEach(i -> assertEquals(Answer.Kind.FORGOTTEN, pay(position + "/" + i, TIMEOUT)));
    }
  }

  /** A caller can search for keys whose digests agree in some bits. They must not form one chain in the index. */
  @Test
  void digestsWithEqualLowBitsAreSpreadOverTheIndex() {
    KeyDigests kept = new KeyDigests();
    SplittableRandom random = new SplittableRandom(1);

    for (int i = 0; i < KeyDigests.CHUNK_DIGESTS; i++) {
      kept.add(new Session(new SessionId(0, random.nextLong() << 24), TIMEOUT, 1, 0, 0));
    }

    long[] buckets = (long[]) Internals.get(((List<?>) Internals.get(kept, "queues")).get(0), "buckets");
    long used = LongStream.of(buckets).filter(bucket -> bucket != 0).count();
    assertTrue(used > KeyDigests.CHUNK_DIGESTS / 2, used + " buckets are used");
  }

  /**
   * A digest takes 12 bytes, and stays for at most 17/16 of the timeout. That makes 6.4 million digests and 77 MB, plus
   * 17 MB for the index. With {@code -Xmx1g}, the parallel collector reports the smallest heap, of 8/9 GiB.
   */
  @Test
  @Tag("full")
  void aHeapOfOneGibibyteHolds10000NewKeysPerSecond() {
    int keysPerMilli = 10;
    long share = HeapShare.KEY_DIGESTS.of((8L << 30) / 9);
    KeyDigests kept = new KeyDigests();
    SplittableRandom random = new SplittableRandom(1);
    long mostBytes = 0;
    for (time = 0; time < TIMEOUT + TIMEOUT / 4; time++) {
      kept.expire(time);
      for (int i = 0; i < keysPerMilli; i++) {
        Session key = new Session(SessionId.draw(random), TIMEOUT, 1, 0, 0);
        key.used(time);
        assertTrue(kept.find(key.id()).isEmpty());
        kept.add(key);
      }
      mostBytes = Math.max(mostBytes, kept.heapBytes());
    }

    assertTrue(mostBytes < share, mostBytes + " of " + share + " bytes");
    SplittableRandom again = new SplittableRandom(1);
    for (long key = 0; key < time * keysPerMilli; key++) {
      SessionId id = SessionId.draw(again);
      assertTrue(key % 101 != 0 || key / keysPerMilli < time - TIMEOUT || kept.find(id).isPresent());
    }
  }
}
