package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.Depth;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The check reports no bug in correct state machines, although it really injects faults. For a longer run, use
 * {@code -Drafty.test.seeds=1000}.
 */
class CorrectMachinesTest {

  private static StateMachineCheck check(Function<TestServer, StateMachine> factory) {
    return StateMachineCheck.create(factory).commands(Codec.text(), Tally::anyCommand)
      .queries(Codec.text(), Tally::anyKey).options(fromFirstSeed()).seeds(Depth.of(1, 2));
  }

  private static TestOptions fromFirstSeed() {
    TestOptions options = new TestOptions();
    return options.setSeed(options.getSeed() + Depth.firstSeed());
  }

  private static KvCommand anyKvCommand(RandomGenerator random) {
    String key = "key" + random.nextInt(30);
    long version = random.nextInt(4) == 0 ? KvCommand.ABSENT : KvCommand.ANY;
    return switch (random.nextInt(4)) {
      case 0 -> KvCommand.get(key);
      case 1 -> KvCommand.delete(key, KvCommand.ANY);
      default -> KvCommand.put(key, Buffer.buffer("x".repeat(random.nextInt(100))), version);
    };
  }

  @Test
  @Tag("full")
  void theKeyValueStore() {
    StateMachineCheck.create(server -> KeyValueStateMachine.create())
      .commands(KvCommand.CODEC, CorrectMachinesTest::anyKvCommand)
      .queries(KvCommand.CODEC, random -> KvCommand.get("key" + random.nextInt(30)))
      .options(fromFirstSeed()).seeds(Depth.of(3, 10)).run();
  }

  @Test
  @Tag("full")
  void aStateMachineWithItsStateInAFolderAndItsWorkOnWorkersPasses() {
    check(FileTally::new).seeds(1).run();
  }

  @Test
  void aDatabaseWithBatchesAndADigestWhoseSnapshotsAreNeverEqual() {
    check(DiskTally::new).run();
  }

  @Test
  @Tag("full")
  void aStateMachineWithoutSnapshotsPasses() {
    check(server -> {
      Tally tally = new Tally();
      return TypedStateMachine.create(Codec.text(), Codec.text(),
        command -> Long.toString(tally.add(Buffer.buffer(command))), key -> String.valueOf(tally.counts.get(key)));
    }).run();
  }

  @Test
  @Tag("full")
  void aStateMachineThatStoresTheClusterTimePasses() {
    check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        long count = add(command);
        counts.put("changed at", clusterMillis);
        return answer(count + " at " + clusterMillis);
      }
    }).run();
  }

  @Test
  void snapshotsMayDifferInTheirBytesIfTheyAreNotCompared() {
    StateMachineCheck check = check(server -> new Tally() {
      @Override
      JsonObject save() {
        return new JsonObject().put("taken by", server.id()).put("counts", super.save());
      }

      @Override
      void load(JsonObject saved) {
        super.load(saved.getJsonObject("counts"));
      }
    });
    String advice = assertThrows(StateMachineError.class, check::run).getMessage();
    assertTrue(advice.contains("setCompareSnapshots(false)"), advice);

    check.options(new TestOptions().setCompareSnapshots(false)).run();
  }

  @Test
  @Tag("full")
  void severalStateMachinesInOneNodePass() {
    StateMachineCheck.createWithMachines(server -> StateMachines.of(new Tally())
        .with("files", new DiskTally(server)).with("kv", KeyValueStateMachine.create()))
      .commands(Codec.text(), Tally::anyCommand)
      .commands("files", Codec.text(), Tally::anyCommand)
      .commands("kv", KvCommand.CODEC, CorrectMachinesTest::anyKvCommand)
      .options(fromFirstSeed()).seeds(Depth.of(1, 2)).run();
  }

  @Test
  @Tag("full")
  void clustersOfOtherSizes() {
    for (int servers : List.of(1, 2, 4, 5, 7)) {
      check(server -> new Tally()).options(fromFirstSeed().setServers(servers)).seeds(1).run();
    }
  }

  /** With this seed, two of five servers lose their votes, and two of the other three are chosen to crash. */
  @Test
  void theFaultsLeaveAQuorumOfTheVoters() {
    check(server -> new Tally()).options(new TestOptions().setServers(5)).run(82_760_914);
  }

  @Test
  @Tag("full")
  void aSeedGivesTheSameRunOnWhateverThreadsTheWorkIsDone() {
    ExecutorService executor = Executors.newFixedThreadPool(2);
    try {
      assertEquals(calls(Runnable::run), calls(executor));
    } finally {
      executor.shutdown();
    }
  }

  private static List<String> calls(Executor executor) {
    List<String> calls = new ArrayList<>();
    check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        calls.add(server.id() + " " + index + " " + clusterMillis + " " + command);
        Promise<Buffer> result = Promise.promise();
        executor.execute(() -> Future.succeededFuture().compose(now -> apply(index, command)).onComplete(result));
        return result.future();
      }
    }).run(3);
    assertTrue(calls.size() > 500, () -> "only " + calls.size() + " calls");
    return calls;
  }

  @Test
  @Tag("full")
  void serversOfTheClusterRestoreSnapshotsBothAtAStartAndOverAnOldState() {
    Set<String> seen = new TreeSet<>();

    check(server -> new Tally() {
      @Override
      public Future<Void> restore(long index, ChunkSource chunks) {
        if (server.id().startsWith("s")) {
          seen.add(counts.isEmpty() ? "new" : "old");
        }
        return super.restore(index, chunks);
      }
    }).options(new TestOptions()).seeds(2).run();

    assertEquals(Set.of("new", "old"), seen);
  }
}
