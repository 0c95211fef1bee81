package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A state machine with a database, whose state outlives restarts and repairs. */
class StoredStateTest {

  private static final String NAME = "db";
  private static final Codec<String> CODEC =
    Codec.of(Buffer::buffer, bytes -> bytes.toString().equals("garbage") ? null : bytes.toString());

  private static final class Database implements DiskStateMachine {

    private final List<String> applied = new ArrayList<>();
    private Future<Void> restoreResult = Future.succeededFuture();
    private boolean snapshotFails;
    private long stored;
    private int restores;
    private int closes;
    private int closedSnapshots;

    @Override
    public Future<Void> apply(CommandBatch batch) {
      for (CommandBatch.Command command : batch) {
        try {
          applied.add(CODEC.command(Buffer.buffer(command.bytes().toString().replace("nested-", ""))));
          command.succeed(command.bytes());
        } catch (CommandFailedException e) {
          command.refuse(e);
        }
      }
      stored = batch.lastIndex();
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> open() {
      return Future.succeededFuture(stored);
    }

    @Override
    public Future<Long> sync() {
      return open();
    }

    @Override
    public Future<Void> close() {
      closes++;
      return Future.succeededFuture();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return snapshotFails ? Future.failedFuture("the disk is full")
        : Future.succeededFuture(Optional.of(new ChunkSource() {
          @Override
          public Future<Optional<Buffer>> next() {
            return Future.succeededFuture(Optional.empty());
          }

          @Override
          public void close() {
            closedSnapshots++;
          }
        }));
    }

    @Override
    public void versionReached(int version) {
      throw new IllegalStateException("this code is too old");
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      restores++;
      return restoreResult;
    }

    @Override
    public Optional<Codec<?>> commandCodec() {
      return Optional.of(CODEC);
    }
  }

  private final Database database = new Database();
  private SessionMachine machine = started(database);
  private long index;

  private static SessionMachine started(Database database) {
    SessionMachine started = SessionMachine.of(StateMachines.of(new Ledger()).with(NAME, database)).compared(true);
    started.lastApplied();
    return started;
  }

  private static Envelope keyed(String command) {
    return new Envelope.Writer(NAME).keyed(SessionId.ofKey(command), 0, 600_000, Buffer.buffer(command));
  }

  private LogEntry entry(Envelope command) {
    return new LogEntry(++index, 1, EntryType.COMMAND, command.toBuffer());
  }

  private Future<Answer> apply(String command) {
    return machine.apply(CoreBench.run(entry(keyed(command))), index);
  }

  private StateMachineApplyBatch collect(LogEntry... entries) {
    return machine.collect(EncodedEntryList.of(List.of(entries)), 0, (run, at) -> false).orElseThrow();
  }

  private static Buffer snapshot(SessionMachine of, long index, boolean whole) {
    ChunkSource chunks = of.snapshot(index, whole).result().orElseThrow();
    Buffer all = Pieces.all(chunks);
    chunks.close();
    return all;
  }

  private Future<Void> restore(long at, Buffer snapshot) {
    Future<Void> done = machine.restore(at, ChunkSource.of(snapshot));
    machine.restored(snapshot.length());
    return done;
  }

  /** Returns a snapshot that was taken before the state machine with the database was added. */
  private static Buffer snapshotWithoutTheDatabase(long index) {
    return snapshot(SessionMachine.of(StateMachines.of(new Ledger())), index, true);
  }

  private Future<Void> close() {
    return Future.all(machine.machines().close()).mapEmpty();
  }

  @Test
  void aCommandThatIsRepeatedAfterItsBatchGetsItsResult() {
    snapshot(machine, index, true);
    StateMachineApplyBatch batch = collect(entry(keyed("a")), entry(keyed("b")), entry(keyed("a")));
    assertTrue(batch.apply().succeeded());
    assertEquals(List.of("a", "b", "a"), batch.finish().stream().map(each -> each.result().toString()).toList());
    assertEquals("a", apply("a").result().result().toString());
    assertEquals("b", apply("b").result().result().toString());
    assertTrue(collect(entry(keyed("b"))).apply().succeeded());
    assertEquals(List.of("a", "b"), database.applied);
  }

  @Test
  void aBatchEndsBeforeAnEntryForAnotherStateMachine() {
    assertEquals(1, collect(entry(keyed("a")), entry(new Envelope.Writer().plain(Buffer.buffer("b")))).size());
  }

  /** Otherwise servers would raise an alarm because their batches have ended at different entries. */
  @Test
  void theChecksumIsTheSameWithAndWithoutBatches() {
    List.of("a", "garbage", "b").forEach(this::apply);
    machine.settle();
    Object singly = machine.checksum().orElseThrow().save();
    machine = started(new Database());
    index = 0;
    StateMachineApplyBatch batch = collect(entry(keyed("a")), entry(keyed("garbage")), entry(keyed("b")));
    batch.apply();
    batch.finish();
    assertEquals(singly, machine.checksum().orElseThrow().save());
  }

  /** If this server rejected the command, it would differ from the servers that can read the command. */
  @Test
  void aServerStopsAtACommandThatItCannotReadAlthoughTheLeaderCould() {
    machine.commandCheck()
      .onEntryWithoutCommand(new LogEntry(++index, 1, EntryType.NO_OP, machine.commandCheck().firstEntryData()));
    Buffer snapshot = snapshot(machine, index, true);
    assertInstanceOf(OutdatedServerException.class, collect(entry(keyed("garbage"))).apply().cause());
    machine = started(new Database());
    restore(1, snapshot);
    assertEquals(Answer.Kind.FAILED, apply("nested-garbage").result().kind(), "no server can read this part");
    assertInstanceOf(OutdatedServerException.class, apply("garbage").cause());
  }

  @Test
  void theStoredIndexCoversCommandsBeforeAndAfterARestart() {
    assertFalse(SessionMachine.of(StateMachines.of(new Ledger())).outlivesRestarts());
    assertTrue(machine.outlivesRestarts());
    assertEquals(0, machine.stored().result());
    apply("a");
    assertEquals(1, machine.stored().result());
    machine = started(database);
    assertEquals(1, machine.stored().result());
    apply("b");
    assertEquals(2, machine.stored().result());
  }

  /** A repair copies the database before it replaces the state. */
  @Test
  void aDatabaseCanBeCopiedAfterItHasFailedAtACommandOrABatch() {
    List<Supplier<Future<?>>> calls = List.of(() -> apply("garbage"), () -> collect(entry(keyed("garbage"))).apply());
    for (Supplier<Future<?>> call : calls) {
      machine = started(new Database());
      machine.machines().get(NAME).checked(true);
      apply("a");
      assertTrue(call.get().failed());
      assertEquals(index - 1, machine.stored().result());
      assertTrue(SessionMachine.canRestore(snapshot(machine, index - 1, true), true));
    }
  }

  @Test
  void aHalfRestoredDatabaseHasNoIndex() {
    apply("a");
    database.restoreResult = Future.failedFuture("the disk is full");
    assertTrue(restore(5, snapshot(machine, 5, true)).failed());
    assertInstanceOf(IllegalStateException.class, machine.stored().cause());
  }

  @Test
  void aDatabaseSaysWhetherItEndsWithinTheEntriesThatHaveFailed() {
    database.stored = 5;
    Machines machines = machine.machines();
    assertTrue(machines.hasStored(5, 5).result());
    assertFalse(machines.hasStored(6, 9).result());
    assertFalse(machines.hasStored(1, 4).result());
  }

  /** Otherwise a database with fewer commands could later pass for up to date, and not be restored. */
  @Test
  void aSnapshotAfterARestartKnowsTheCommandsThatTheDatabaseHadAlready() {
    database.stored = 2;
    machine = started(database);
    apply("a");
    apply("b");
    Buffer snapshot = snapshot(machine, index, true);
    database.stored = 1;
    machine = started(database);
    restore(index, snapshot);
    assertEquals(1, database.restores);
  }

  @Test
  void aSnapshotOfTheLeaderReplacesEvenADatabaseThatHasItsCommands() {
    apply("a");
    Buffer snapshot = snapshot(machine, 5, true);
    machine = started(database);
    machine.started();
    restore(5, snapshot);
    assertEquals(1, database.restores);
  }

  @Test
  void aSnapshotWithoutTheStateNeedsTheDatabaseOnWhichItRelies() {
    apply("a");
    Buffer snapshot = snapshot(machine, index, false);
    machine = started(database);
    assertTrue(restore(index, snapshot).succeeded());
    assertFalse(machine.restoredWhole());
    machine = started(new Database());
    assertInstanceOf(DatabaseLostEntriesException.class, restore(index, snapshot).cause());
  }

  /** The entries after the snapshot would be applied to the old state a second time. */
  @Test
  void aRepairFailsIfTheSnapshotDoesNotReplaceAStateThatWasInUse() {
    Buffer complete = snapshot(machine, 1, true);
    List<Consumer<Database>> uses = List.of(used -> apply("a"), used -> restore(1, complete), used -> {
      used.stored = 1;
      machine = started(used);
    });
    for (Consumer<Database> use : uses) {
      Database used = new Database();
      machine = started(used);
      use.accept(used);
      machine.forget();
      machine.forget();
      assertTrue(restore(1, snapshotWithoutTheDatabase(1)).failed());
      assertTrue(restore(1, complete).succeeded());
    }
  }

  @Test
  void aRepairFailsIfTheSnapshotDoesNotReplaceTheWritesOfTransactions() {
    machine = SessionMachine.of(StateMachines.of(new Ledger()).with("added", new Ledger()));
    Envelope transaction = new TransactionEntries(machine, "added").withOutcome(
      new Envelope.Writer("added").plain(Buffer.buffer("a")), 0,
      CommandHandlerOutcome.succeeded(Buffer.buffer(), new byte[] {'a'}, List.of()));
    restore(1, snapshotWithoutTheDatabase(1));
    machine.apply(2, transaction.toBuffer());
    assertTrue(machine.machines().haveOutgrown(1));
    machine.forget();
    assertTrue(restore(1, snapshotWithoutTheDatabase(1)).failed());
  }

  @Test
  void aRepairNeedsNoStateForAStateMachineThatWasNeverUsed() {
    machine.forget();
    assertTrue(restore(1, snapshotWithoutTheDatabase(1)).succeeded());
  }

  /** A snapshot that lacks a state machine with commands cannot repair another server. */
  @Test
  void aSnapshotIsOutgrownByTheFirstCommandOfAStateMachineThatItLacks() {
    index = 3;
    restore(3, snapshotWithoutTheDatabase(3));
    assertFalse(machine.machines().haveOutgrown(3));
    apply("a");
    assertTrue(machine.machines().haveOutgrown(3));
    Buffer complete = snapshot(machine, 4, true);
    assertFalse(machine.machines().haveOutgrown(4));
    restore(4, complete);
    apply("b");
    assertFalse(machine.machines().haveOutgrown(4));
  }

  /** Closing a native database during a call crashes the process. */
  @Test
  void theDatabaseIsClosedOnceAfterItsLastCallHoweverManyOthersHaveEnded() {
    Promise<Buffer> query = Promise.promise();
    machine.machines().read(NAME, "query()", any -> query.future());
    for (int i = 0; i < 100; i++) {
      apply("command-" + i);
    }
    Future<Void> closed = close();
    assertTrue(apply("late").failed());
    assertEquals(0, database.closes);
    query.complete();
    assertTrue(closed.succeeded() && close().succeeded());
    assertEquals(1, database.closes);
    assertFalse(database.applied.contains("late"));
  }

  @Test
  void theDatabaseIsNotRestoredWhileASnapshotReadsIt() {
    Buffer snapshot = snapshot(machine, 1, true);
    ChunkSource reading = machine.snapshot(1, true).result().orElseThrow();
    Future<Void> restored = restore(1, snapshot);
    assertEquals(0, database.restores);
    reading.close();
    assertEquals(2, database.closedSnapshots);
    assertTrue(restored.succeeded());
  }

  @Test
  void aDatabaseThatWasNeverOpenedIsNotClosed() {
    machine = SessionMachine.of(StateMachines.of(database));
    assertTrue(close().succeeded());
    assertEquals(0, database.closes);
  }

  @Test
  void aFailedSnapshotDoesNotKeepTheDatabaseOpen() {
    database.snapshotFails = true;
    assertTrue(machine.snapshot(1, true).failed());
    assertTrue(close().succeeded());
  }

  @Test
  void aStateMachineThatHasFailedAtTheReachedVersionGetsNoCommand() {
    machine.machines().reach(new JsonObject().put(NAME, 1));
    assertThrows(IllegalStateException.class, () -> apply("a"));
    assertThrows(IllegalStateException.class, collect(entry(keyed("b")))::apply);
    assertEquals(List.of(), database.applied);
  }
}
