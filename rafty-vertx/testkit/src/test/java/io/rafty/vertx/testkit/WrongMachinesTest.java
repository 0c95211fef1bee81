package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With its default options, the check finds each mistake and names its cause. */
class WrongMachinesTest {

  private static StateMachineCheck check(Function<TestServer, StateMachine> factory) {
    return StateMachineCheck.create(factory).commands(Codec.text(), Tally::anyCommand);
  }

  private static StateMachineError finds(StateMachineCheck check, String... words) {
    StateMachineError error = assertThrows(StateMachineError.class, check::run);
    for (String each : words) {
      assertTrue(error.getMessage().contains(each), () -> "'" + each + "' is not in:\n" + error.getMessage());
    }
    assertTrue(error.getMessage().endsWith("-Drafty.test.seed=" + error.seed()), error::getMessage);
    return error;
  }

  @Test
  @Tag("full")
  void aClockThatOnlyTheStateShows() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        long count = add(command);
        counts.put("changed at", System.currentTimeMillis());
        return answer(count);
      }
    }), "Cause: the state machine is not deterministic", "changed at", "use the clusterMillis of apply");
  }

  @Test
  void aRandomNumberIsFound() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return answer(add(command) + ", receipt " + UUID.randomUUID());
      }
    }), "Replicas differ in the result of entry ", ", receipt ", "Cause: the state machine is not deterministic");
  }

  @Test
  void theOrderOfAHashSetOfObjectsWithoutAHashCode() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        add(command);
        Set<StringBuilder> keys = new HashSet<>();
        counts.keySet().forEach(key -> keys.add(new StringBuilder(key)));
        return answer(keys);
      }
    }), "Cause: the state machine is not deterministic", "the order of a HashSet");
  }

  /** Gives the next job to any of the waiting workers, and has a snapshot that contains them all. */
  private static final class Dispatcher extends Tally {

    private final Set<String> waiting = new HashSet<>();

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (!command.toString().equals("job")) {
        return answer(waiting.add(command.toString()));
      }
      String chosen = waiting.stream().findFirst().orElse("nobody");
      waiting.remove(chosen);
      return answer(chosen);
    }

    @Override
    JsonObject save() {
      return new JsonObject().put("waiting", JsonArray.of(new TreeSet<>(waiting).toArray()));
    }

    @Override
    void load(JsonObject saved) {
      waiting.clear();
      saved.getJsonArray("waiting").forEach(worker -> waiting.add(worker.toString()));
    }
  }

  @Test
  @Tag("full")
  void theOrderOfAHashSetOfStringsWhichDiffersOnlyAfterARestore() {
    finds(StateMachineCheck.create(server -> new Dispatcher())
        .commands(Codec.text(), random -> random.nextBoolean() ? "job" : "worker" + random.nextInt(50)),
      "the command job", "Cause: snapshot and restore lose a part of the state", "the order of a HashSet");
  }

  private static final class Numbering extends Tally {

    private long receipts;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return answer(add(command) + ", receipt " + ++receipts);
    }
  }

  @Test
  void aSnapshotThatMissesAField() {
    finds(check(server -> new Numbering()), "had restored the snapshot at entry ",
      "Cause: snapshot and restore lose a part of the state", "a field that snapshot() does not write");
  }

  @Test
  @Tag("full")
  void aSnapshotThatSeesLaterCommands() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        boolean[] read = {false};
        return Future.succeededFuture(Optional.of(() -> {
          Optional<Buffer> chunk = read[0] ? Optional.empty() : Optional.of(save().toBuffer());
          read[0] = true;
          return Future.succeededFuture(chunk);
        }));
      }
    }), "Cause: the snapshot contains commands that were applied after it began", "Copy the state in snapshot()");
  }

  @Test
  void aRestoreThatKeepsOldKeys() {
    finds(check(server -> new Tally() {
      @Override
      void load(JsonObject saved) {
        saved.fieldNames().forEach(key -> counts.put(key, saved.getLong(key)));
      }
    }), "Cause: restore keeps a part of the old state");
  }

  @Test
  void aRestoreThatExpectsTheChunksOfItsSnapshot() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Void> restore(long index, ChunkSource chunks) {
        return chunks.forEach(chunk -> load(new JsonObject(chunk)));
      }
    }), "restore() has failed", "need not be the chunks that snapshot() gave");
  }

  @Test
  void aSnapshotWithoutEnd() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        Buffer saved = save().toBuffer();
        return Future.succeededFuture(Optional.of(() -> Future.succeededFuture(Optional.of(saved))));
      }
    }), "has given the same chunk 1000 times");
  }

  @Test
  @Tag("full")
  void aStoredIndexThatLagsBehindTheStoredState() {
    finds(check(server -> new FileTally(server) {
      @Override
      void store(long index) throws IOException {
        super.store(index - 1);
      }
    }), "Cause: after a crash, the state in the folder does not match its stored index");
  }

  @Test
  @Tag("full")
  void anIndexThatIsWrittenInASecondTransaction() {
    finds(check(server -> new DiskTally(server) {
      @Override
      void write(CommandBatch batch) throws Exception {
        super.write(batch);
        flush();
      }

      @Override
      public Future<Void> apply(CommandBatch batch) {
        return super.apply(batch).compose(written -> sync()).mapEmpty();
      }
    }), "Cause: after a crash, the state in the folder does not match its stored index", "in the middle of the batch");
  }

  @Test
  @Tag("full")
  void aMistakeThatShowsOnlyAfterAWeek() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
        return clusterMillis < Duration.ofDays(7).toMillis() ? apply(index, command)
          : Future.succeededFuture(Buffer.buffer(UUID.randomUUID().toString()));
      }
    }), "Cause: the state machine is not deterministic");
  }

  @Test
  void aSyncThatLeavesItsWorkToClose() {
    finds(check(server -> new DiskTally(server) {
      @Override
      void flush() {
      }
    }), "after a crash, but sync() had returned ");
  }

  @Test
  void aBatchThatDoesNotSeeItsOwnWrites() {
    finds(check(server -> new DiskTally(server) {
      @Override
      void write(CommandBatch batch) throws Exception {
        String before = tally.counts.toString();
        batch.applyEach(command -> Buffer.buffer(tally.add(command.bytes()) + " after " + before));
      }
    }), "Cause: the outcome depends on where a batch ends");
  }

  @Test
  void aBatchWithoutOutcomes() {
    finds(check(server -> new DiskTally(server) {
      @Override
      void write(CommandBatch batch) {
      }
    }), "has completed without an outcome for it");
  }

  @Test
  void aStateThatOnlyTheDigestShows() {
    finds(check(server -> new DiskTally(server) {
      @Override
      void write(CommandBatch batch) throws Exception {
        super.write(batch);
        tally.counts.put("token", UUID.randomUUID().getLeastSignificantBits());
      }
    }), "differ in stateDigest()", "Cause: the state machine is not deterministic");
  }

  @Test
  @Tag("full")
  void aStateThatOnlyAQueryShows() {
    finds(check(server -> new Tally() {
      private String last = "";

      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        last = command.toString();
        return super.apply(index, command);
      }

      @Override
      public Future<Buffer> query(Buffer query) {
        return answer(last);
      }
    }).queries(Codec.text(), random -> "last"), "the result of the query last", "lose a part of the state");
  }

  @Test
  void anExceptionComesWithItsCommandAndItsStackTrace() {
    StateMachineError error = finds(check(server -> new Tally()).commands(Codec.text(), random -> "a many"),
      "the command a many, has failed: java.lang.NumberFormatException", "throw a CommandFailedException");

    assertInstanceOf(NumberFormatException.class, error.getCause());
  }

  @Test
  void aFutureThatNeverCompletes() {
    finds(check(server -> new Tally() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Promise.<Buffer>promise().future();
      }
    }).options(new TestOptions().setCallTimeout(200)), "has not completed after 200 ms");
  }

  @Test
  void oneInstanceForAllServers() {
    Tally shared = new Tally();

    finds(check(server -> shared), "an instance for s2 that was used before");
  }

  @Test
  void commandsThatAreAllRefused() {
    finds(StateMachineCheck.create(server -> new Tally()).commands(random -> Buffer.buffer("a -1")),
      "No command was accepted", "there is no a");
  }

  @Test
  void theWrongOneOfSeveralIsNamed() {
    finds(StateMachineCheck.createWithMachines(server -> StateMachines.of(new Tally()).with("orders", new Numbering()))
      .commands(Codec.text(), Tally::anyCommand).commands("orders", Codec.text(), Tally::anyCommand),
      "'orders'", "lose a part of the state");
  }

  @Test
  void theSeedOfAFailureGivesTheSameFailureAgain() {
    StateMachineCheck check = check(server -> new Numbering()).options(new TestOptions().setSeed(77));
    StateMachineError first = finds(check, "Seed 77.");

    StateMachineError again = assertThrows(StateMachineError.class, () -> check.run(first.seed()));

    assertEquals(first.getMessage(), again.getMessage());
  }
}
