package io.rafty.vertx.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The formats of the key-value machine's commands, results and snapshots. */
class KvFormatTest {

  private static final String KEY = "k\u00e9y";

  private static Buffer whole(ChunkSource chunks) {
    Buffer all = Buffer.buffer();
    Optional<Buffer> next = chunks.next().result();
    while (next.isPresent()) {
      all.appendBuffer(next.get());
      next = chunks.next().result();
    }
    return all;
  }

  private static ChunkSource singleChunk(Buffer bytes) {
    Iterator<Buffer> left = List.of(bytes).iterator();
    return () -> Future.succeededFuture(left.hasNext() ? Optional.of(left.next()) : Optional.empty());
  }

  @Test
  void commandsResultsAndSnapshotsKeepTheirFormat() throws IOException {
    Map<String, KvCommand> commands = new LinkedHashMap<>();
    commands.put("get", KvCommand.get(KEY));
    commands.put("put", KvCommand.put(KEY, Buffer.buffer("value"), KvCommand.ANY));
    commands.put("put, if absent", KvCommand.put(KEY, Buffer.buffer("value"), KvCommand.ABSENT));
    commands.put("delete, if of a version", KvCommand.delete(KEY, 12));
    try (Golden golden = Golden.open("kv-1.txt")) {
      commands.forEach((name, command) -> assertEquals(command,
        KvCommand.CODEC.decode(golden.check(name, KvCommand.CODEC.encode(command)))));
      for (KvResult.Status status : KvResult.Status.values()) {
        KvResult result = new KvResult(status, 12, Buffer.buffer("value"));
        assertEquals(result, KvResult.CODEC.decode(golden.check("result " + status, KvResult.CODEC.encode(result))));
      }
      KeyValueStateMachine machine = KeyValueStateMachine.create();
      machine.apply(3, KvCommand.CODEC.encode(commands.get("put")));
      machine.apply(5, KvCommand.CODEC.encode(KvCommand.put("other", Buffer.buffer("x"), KvCommand.ANY)));
      Buffer snapshot = golden.check("snapshot", whole(machine.snapshot().result().orElseThrow()));
      KeyValueStateMachine restored = KeyValueStateMachine.create();
      assertTrue(restored.restore(5, singleChunk(snapshot)).succeeded());
      assertEquals(2, restored.size());
      assertEquals(new KvResult(KvResult.Status.OK, 3, Buffer.buffer("value")),
        KvResult.CODEC.decode(restored.query(KvCommand.CODEC.encode(commands.get("get"))).result()));
      Buffer newer = snapshot.copy().setByte(0, (byte) 3);
      String why = KeyValueStateMachine.create().restore(5, singleChunk(newer)).cause().getMessage();
      assertTrue(why.contains("format is 3 and should be 1 or 2: start the server with"), why);
    }
  }

  @Test
  void aSnapshotAfterARestoreKeepsItsFormat() throws IOException {
    KeyValueStateMachine machine = KeyValueStateMachine.create();
    Buffer put = KvCommand.CODEC.encode(KvCommand.put(KEY, Buffer.buffer("value"), KvCommand.ANY));
    machine.apply(3, put);
    machine.raiseNumbers(4, 1_800_000_000_000_000L, 0);
    try (Golden golden = Golden.open("kv-2.txt")) {
      Buffer snapshot = golden.check("snapshot", whole(machine.snapshot().result().orElseThrow()));
      Iterator<Buffer> bytes = IntStream.range(0, snapshot.length()).mapToObj(at -> snapshot.getBuffer(at, at + 1))
        .iterator();
      KeyValueStateMachine restored = KeyValueStateMachine.create();
      assertTrue(restored.restore(4, () -> Future.succeededFuture(bytes.hasNext() ? Optional.of(bytes.next())
        : Optional.empty())).succeeded());
      assertEquals(3, version(restored.query(KvCommand.CODEC.encode(KvCommand.get(KEY)))));
      assertEquals(1_800_000_000_000_001L, version(restored.apply(5, put)));
    }
  }

  @Test
  void aFloorBelowTheVersionsIsAddedToThem() {
    KeyValueStateMachine machine = KeyValueStateMachine.create();
    machine.raiseNumbers(4, 9_000, 0);
    machine.raiseNumbers(10, 2_000, 0);
    assertEquals(11_007, version(machine.apply(11,
      KvCommand.CODEC.encode(KvCommand.put(KEY, Buffer.buffer("value"), KvCommand.ANY)))));
  }

  private static long version(Future<Buffer> result) {
    return KvResult.CODEC.decode(result.result()).version();
  }
}
