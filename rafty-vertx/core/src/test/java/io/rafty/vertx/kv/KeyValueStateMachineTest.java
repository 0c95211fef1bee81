package io.rafty.vertx.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.kv.KvResult.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyValueStateMachineTest {

  private final KeyValueStateMachine machine = KeyValueStateMachine.create();
  private long index = 10;

  private KvResult apply(KvCommand command) {
    return apply(KvCommand.CODEC.encode(command));
  }

  private KvResult apply(Buffer command) {
    return KvResult.CODEC.decode(machine.apply(++index, command).result());
  }

  private static Buffer text(String text) {
    return Buffer.buffer(text);
  }

  @Test
  void aKeyIsCreatedReadReplacedAndRemoved() {
    assertEquals(new KvResult(Status.CREATED, 11, text("")), apply(KvCommand.put("k", text("a"), KvCommand.ANY)));
    assertEquals(new KvResult(Status.OK, 11, text("a")), apply(KvCommand.get("k")));
    assertEquals(new KvResult(Status.OK, 13, text("")), apply(KvCommand.put("k", text("b"), KvCommand.ANY)));
    assertEquals(new KvResult(Status.OK, 13, text("b")), apply(KvCommand.get("k")));
    assertEquals(Status.OK, apply(KvCommand.delete("k", KvCommand.ANY)).status());
    assertEquals(Status.NOT_FOUND, apply(KvCommand.get("k")).status());
    assertEquals(Status.NOT_FOUND, apply(KvCommand.delete("k", KvCommand.ANY)).status());
    assertEquals(0, machine.size());
  }

  @Test
  void aQueryOnlyReads() {
    apply(KvCommand.put("k", text("a"), KvCommand.ANY));
    assertEquals(new KvResult(Status.OK, 11, text("a")), query(KvCommand.CODEC.encode(KvCommand.get("k"))));
    assertEquals(Status.NOT_FOUND, query(KvCommand.CODEC.encode(KvCommand.get("other"))).status());
    assertEquals(Status.BAD_COMMAND, query(text("nonsense")).status());
    assertEquals(Status.BAD_COMMAND, query(KvCommand.CODEC.encode(KvCommand.delete("k", KvCommand.ANY))).status());
    assertEquals(1, machine.size());
  }

  private KvResult query(Buffer query) {
    return KvResult.CODEC.decode(machine.query(query).result());
  }

  @Test
  void aWriteWithTheWrongVersionChangesNothing() {
    long version = apply(KvCommand.put("k", text("a"), KvCommand.ABSENT)).version();
    assertEquals(new KvResult(Status.CONDITION_FAILED, version, text("")),
      apply(KvCommand.put("k", text("b"), KvCommand.ABSENT)));
    assertEquals(Status.CONDITION_FAILED, apply(KvCommand.put("k", text("b"), version + 1)).status());
    assertEquals(Status.CONDITION_FAILED, apply(KvCommand.delete("k", version + 1)).status());
    assertEquals(text("a"), apply(KvCommand.get("k")).value());
    assertEquals(Status.OK, apply(KvCommand.put("k", text("b"), version)).status());
    assertEquals(text("b"), apply(KvCommand.get("k")).value());
  }

  @Test
  void anInvalidCommandIsRejectedAndChangesNothing() {
    apply(KvCommand.put("k", text("a"), KvCommand.ANY));
    Buffer whole = KvCommand.CODEC.encode(KvCommand.put("key", text(""), 7));
    for (int length = 0; length < whole.length(); length++) {
      assertEquals(Status.BAD_COMMAND, apply(whole.slice(0, length)).status(), "cut to " + length + " bytes");
    }
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] noise = new byte[random.nextInt(40)];
      random.nextBytes(noise);
      apply(Buffer.buffer(noise));
    }
    assertEquals(text("a"), apply(KvCommand.get("k")).value());
  }

  @Test
  @Tag("full")
  void aSnapshotContainsNoLaterChanges() {
    SplittableRandom random = new SplittableRandom(7);
    change(10_000, random);
    for (int round = 0; round < 5; round++) {
      List<KvResult> now = all(machine);
      int size = machine.size();
      ChunkSource chunks = machine.snapshot().result().orElseThrow();
      List<Buffer> pieces = new ArrayList<>();
      for (Optional<Buffer> next = chunks.next().result(); next.isPresent(); next = chunks.next().result()) {
        pieces.add(next.get());
        change(1_000, random);
      }
      chunks.close();
      assertNotEquals(now, all(machine), "changes made during the snapshot are kept");
      KeyValueStateMachine restored = KeyValueStateMachine.create();
      assertTrue(restored.restore(index, divided(pieces, random)).succeeded());
      assertEquals(now, all(restored));
      assertEquals(size, restored.size());
    }
  }

  /** Sets and removes random ones of 3,000 keys. */
  private void change(int times, SplittableRandom random) {
    for (int i = 0; i < times; i++) {
      String key = "key" + random.nextInt(3_000);
      apply(random.nextInt(4) == 0 ? KvCommand.delete(key, KvCommand.ANY)
        : KvCommand.put(key, Buffer.buffer(new byte[random.nextInt(300)]), KvCommand.ANY));
    }
  }

  private static List<KvResult> all(KeyValueStateMachine machine) {
    return IntStream.range(0, 3_000).mapToObj(key -> KvCommand.CODEC.encode(KvCommand.get("key" + key)))
      .map(query -> KvResult.CODEC.decode(machine.query(query).result())).toList();
  }

  /** Otherwise heartbeats would have to wait. The memory that is allocated shows how much is done. */
  @Test
  void aSnapshotEndsAtOnceHoweverManyKeysWereSetMeanwhile() {
    ChunkSource chunks = machine.snapshot().result().orElseThrow();
    for (int key = 0; key < 20_000; key++) {
      apply(KvCommand.put("key" + key, text("later"), KvCommand.ANY));
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    chunks.close();
    machine.snapshot();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 100_000, () -> allocated + " bytes");
  }

  @Test
  void aSnapshotOfTheWrongLengthIsNotRestored() {
    apply(KvCommand.put("a", text("1"), KvCommand.ANY));
    Buffer whole = machine.snapshot().result().orElseThrow().next().result().orElseThrow();
    for (int length = 0; length < whole.length(); length++) {
      KeyValueStateMachine other = KeyValueStateMachine.create();
      Buffer begin = whole.getBuffer(0, length);
      Future<Void> restored = other.restore(1, divided(List.of(begin), new SplittableRandom(1)));
      assertTrue(restored.failed(), "the first " + length + " bytes of " + whole.length());
      assertEquals(0, other.size());
    }
    Buffer longer = whole.copy().appendByte((byte) 0);
    ChunkSource chunks = divided(List.of(longer), new SplittableRandom(1));
    assertTrue(KeyValueStateMachine.create().restore(1, chunks).failed());
  }

  /** The same bytes, divided differently. */
  private static ChunkSource divided(List<Buffer> pieces, SplittableRandom random) {
    Buffer all = Buffer.buffer();
    pieces.forEach(all::appendBuffer);
    int[] at = {0};
    return () -> {
      int from = at[0];
      at[0] = Math.min(all.length(), from + 1 + random.nextInt(50_000));
      return Future.succeededFuture(from == all.length() ? Optional.empty() : Optional.of(all.getBuffer(from, at[0])));
    };
  }
}
