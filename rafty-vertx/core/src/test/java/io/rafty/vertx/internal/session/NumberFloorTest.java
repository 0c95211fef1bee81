package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how the entry of a restore or a recovery reaches the state machines of a node. */
class NumberFloorTest {

  private static final long FLOOR = 1_800_000_000_000_000L;
  private static final String ARCHIVE = "archive";

  private static SessionMachine oneStore() {
    return SessionMachine.of(StateMachines.of(KeyValueStateMachine.create()));
  }

  private static SessionMachine twoStores() {
    return SessionMachine.of(StateMachines.of(KeyValueStateMachine.create())
      .with(ARCHIVE, KeyValueStateMachine.create()));
  }

  private static Buffer entry(long floor) {
    return new NumberFloor(floor, 499).toEntry(1, 1).data();
  }

  private static Buffer put(String machine) {
    return new Envelope.Writer(machine)
      .plain(KvCommand.CODEC.encode(KvCommand.put("key", Buffer.buffer("value"), KvCommand.ANY))).toBuffer();
  }

  private static long versionOfPut(SessionMachine server, long index, String machine) {
    return KvResult.CODEC.decode(Answer.read(server.apply(index, put(machine)).result()).result()).version();
  }

  private static Buffer snapshot(SessionMachine server, long index) {
    Buffer all = Buffer.buffer();
    ChunkSource chunks = server.snapshot(index, true).result().orElseThrow();
    chunks.forEach(all::appendBuffer);
    chunks.close();
    return all;
  }

  private static SessionMachine restore(SessionMachine server, long index, Buffer snapshot) {
    assertTrue(server.restore(index, ChunkSource.of(snapshot)).succeeded());
    server.settle();
    return server;
  }

  @Test
  void theEntryAndTheSnapshotsAfterItKeepTheirFormat() throws IOException {
    SessionMachine server = oneStore();
    try (Golden golden = Golden.open("number-floor-1.txt")) {
      server.apply(1, golden.check("entry", entry(FLOOR)));
      Buffer snapshot = golden.check("snapshot", snapshot(server, 1));
      assertEquals(3, snapshot.getByte(0), "the format of the sessions");
      SessionMachine restored = restore(twoStores(), 1, snapshot);
      assertEquals(FLOOR + 1, versionOfPut(restored, 2, StateMachines.UNNAMED));
      assertEquals(FLOOR + 2, versionOfPut(restored, 3, ARCHIVE));
    }
  }

  @Test
  void aStateMachineThatIsAddedLaterHasTheSameNumbersOnAllServers() {
    IntStream.range(0, 50).forEach(this::allServersAgree);
  }

  /** The servers of the new code replay the log, or begin with any snapshot of the old code, or are repaired. */
  void allServersAgree(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    SessionMachine old = oneStore();
    List<Buffer> log = new ArrayList<>();
    List<Buffer> snapshots = new ArrayList<>();
    for (int index = 1; index <= 12; index++) {
      log.add(random.nextBoolean() ? entry(FLOOR + 1000L * random.nextInt(100)) : put(StateMachines.UNNAMED));
      old.apply(index, log.get(index - 1));
      snapshots.add(snapshot(old, index));
      old = random.nextBoolean() ? old : restore(oneStore(), index, snapshots.get(index - 1));
    }
    SessionMachine replayed = twoStores();
    IntStream.range(0, log.size()).forEach(at -> replayed.apply(at + 1, log.get(at)));
    List<Long> expected = nextVersions(replayed, log.size());

    SessionMachine server = twoStores();
    for (int round = 0; round < 3; round++) {
      int from = 1 + random.nextInt(log.size());
      server.forget();
      restore(server, from, snapshots.get(from - 1));
      IntStream.range(from, log.size()).forEach(at -> server.apply(at + 1, log.get(at)));
      SessionMachine restarted = restore(twoStores(), log.size(), snapshot(server, log.size()));
      assertEquals(expected, nextVersions(restarted, log.size()), "seed " + seed);
    }
  }

  private static List<Long> nextVersions(SessionMachine server, long lastIndex) {
    return List.of(versionOfPut(server, lastIndex + 1, StateMachines.UNNAMED),
      versionOfPut(server, lastIndex + 2, ARCHIVE));
  }

  @Test
  void anEntryThatAnOperatorHasSkippedRaisesNothing() {
    SessionMachine server = oneStore();
    server.passOver(List.of(1L));
    assertEquals(Answer.Kind.FAILED, Answer.read(server.apply(1, entry(FLOOR)).result()).kind());
    assertEquals(2, versionOfPut(server, 2, StateMachines.UNNAMED));
  }

  @Test
  void aServerStopsAtAnEntryThatItCannotRead() {
    for (String content : List.of("", "{\"floor\":7}", "{\"floor\":7,\"idFloor\":7,\"new\":1}")) {
      Buffer entry = new Envelope.Writer(NumberFloor.MACHINE).plain(Buffer.buffer(content)).toBuffer();
      assertThrows(IllegalStateException.class, () -> oneStore().apply(1, entry));
    }
  }

  @Test
  void neitherAnApplicationNorACallerCanUseTheNameOfTheEntry() {
    assertThrows(IllegalArgumentException.class, () -> StateMachines.checkName(NumberFloor.MACHINE));
    assertFalse(oneStore().machines().canApply(NumberFloor.MACHINE));
  }
}
