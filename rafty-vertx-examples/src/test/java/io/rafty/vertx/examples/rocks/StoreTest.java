package io.rafty.vertx.examples.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.examples.rocks.Command.Add;
import io.rafty.vertx.examples.rocks.Command.Delete;
import io.rafty.vertx.examples.rocks.Command.Put;
import io.rafty.vertx.examples.rocks.Command.Sweep;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state machine of the example on RocksDB, without a node. */
class StoreTest {

  private final Vertx vertx = Vertx.vertx();
  private final List<Store> opened = new ArrayList<>();
  private long index;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    opened.forEach(store -> store.close().await());
    vertx.close().await();
  }

  @Test
  void commandsOfABatchSeeEachOtherAndARefusalChangesNothing() {
    Store store = open("a");
    assertEquals(List.of("0", "7", "0", "refused", "1", "0", "refused"), apply(store, 0, new Put("n", "5", 0),
      new Add("n", 2), new Put("t", "text", 0), new Add("t", 1), new Delete("t"), new Delete("t"),
      new Add("n", Long.MAX_VALUE)));
    assertEquals(Optional.of("7"), get(store, "n"));
    assertEquals(Optional.empty(), get(store, "t"));
  }

  @Test
  void aSweepDeletesWhatHasExpiredByTheLatestPut() {
    Store store = open("a");
    apply(store, 1000, new Put("short", "1", 10), new Put("renewed", "x", 10), new Put("kept", "x", 10));
    apply(store, 1005, new Add("short", 1), new Put("renewed", "y", 10), new Put("kept", "y", 0));
    assertEquals(List.of("0"), apply(store, 1009, new Sweep()));
    assertEquals(List.of("1"), apply(store, 1010, new Sweep()));
    assertEquals(Optional.empty(), get(store, "short"));
    assertEquals(List.of("1", "0"), apply(store, 9999, new Sweep(), new Sweep()));
    assertEquals(Optional.of("y"), get(store, "kept"));
  }

  @Test
  void theAlarmNamesTheEarliestDeadlineAlsoAfterARestore() {
    Store store = open("a");
    apply(store, 1000, new Put("late", "x", 500), new Put("soon", "x", 10), new Put("kept", "x", 0));
    assertEquals(1010, store.nextAlarm().orElseThrow().clusterMillis());
    apply(store, 1010, new Sweep());
    Store other = open("other");
    other.restore(index, store.snapshot().await().orElseThrow()).await();
    assertEquals(1500, other.nextAlarm().orElseThrow().clusterMillis());
    assertEquals(other.nextAlarm(), store.nextAlarm());
    apply(store, 1500, new Sweep());
    assertEquals(Optional.empty(), store.nextAlarm());
  }

  @Test
  void aSweepIsBounded() {
    Store store = open("a");
    apply(store, 0, IntStream.range(0, 1001).mapToObj(key -> new Put("k" + key, "", 1)).toArray(Command[]::new));
    assertEquals(List.of("1000", "1"), apply(store, 1, new Sweep(), new Sweep()));
  }

  @Test
  void nothingDependsOnWhereABatchEnds() {
    Random random = new Random(1);
    List<String> together = new ArrayList<>();
    List<String> alone = new ArrayList<>();
    List<CommandBatch.Command> batch = new ArrayList<>();
    Store single = open("single");
    for (int time = 0; time < 500; time++) {
      String key = "k" + random.nextInt(10);
      Command command = List.of(new Put(key, random.nextBoolean() ? "1" : "x", random.nextInt(20)), new Add(key, 3),
        new Delete(key), new Sweep()).get(random.nextInt(4));
      alone.addAll(apply(single, time, command));
      batch.add(new Logged(index, time, Command.CODEC.encode(command), together));
    }
    Store batched = open("batched");
    for (int from = 0; from < batch.size(); from += 50) {
      batched.apply(CommandBatch.of(batch.subList(from, from + 50))).await();
    }
    assertEquals(alone, together);
    assertEquals(digest(single), digest(batched));
  }

  @Test
  void theDigestDependsOnTheStateAndNotOnItsHistory() {
    Store one = open("one");
    Store other = open("other");
    apply(one, 0, new Put("a", "1", 0), new Put("b", "x", 5), new Add("a", 1), new Delete("b"));
    apply(other, 0, new Put("a", "2", 0));
    assertEquals(digest(one), digest(other));
    apply(other, 0, new Put("a", "2", 5));
    assertNotEquals(digest(one), digest(other));
  }

  @Test
  void aSnapshotReplacesTheStateAndLacksLaterCommands() {
    Store other = open("other");
    apply(other, 0, new Put("stale", "x", 0));
    Store store = open("a");
    apply(store, 0, new Add("n", 1));
    long digest = digest(store);
    ChunkSource chunks = store.snapshot().await().orElseThrow();
    apply(store, 0, new Add("n", 1));

    other.restore(2, chunks).await();
    assertEquals(Optional.of("1"), get(other, "n"));
    assertEquals(Optional.empty(), get(other, "stale"));
    assertEquals(digest, digest(other));
    assertEquals(2, other.sync().await());
  }

  @Test
  void aCommandThatIsIncompleteOrUnknownCannotBeDecoded() {
    Stream.of("{}", "{\"kind\":\"rename\"}", "{\"kind\":\"add\",\"key\":\"a\"}", "{\"kind\":\"delete\"}",
      "{\"kind\":\"put\",\"key\":\"a\",\"value\":\"b\",\"ttl\":-1}")
      .forEach(json -> assertThrows(CommandFailedException.class, () -> Command.CODEC.command(Buffer.buffer(json))));
  }

  private Store open(String name) {
    Store store = new Store(vertx, folder.resolve(name));
    store.open().await();
    opened.add(store);
    return store;
  }

  private List<String> apply(Store store, long time, Command... commands) {
    List<String> outcomes = new ArrayList<>();
    store.apply(CommandBatch.of(Stream.of(commands)
      .map(command -> new Logged(++index, time, Command.CODEC.encode(command), outcomes)).toList())).await();
    return outcomes;
  }

  private static Optional<String> get(Store store, String key) {
    return Store.ANSWER.decode(store.query(Buffer.buffer(key)).await());
  }

  private static long digest(Store store) {
    return store.stateDigest().await().orElseThrow();
  }

  private record Logged(long index, long clusterMillis, Buffer bytes, List<String> outcomes)
    implements CommandBatch.Command {

    @Override
    public void succeed(Buffer result) {
      outcomes.add(result.toString());
    }

    @Override
    public void refuse(CommandFailedException why) {
      outcomes.add("refused");
    }
  }
}
