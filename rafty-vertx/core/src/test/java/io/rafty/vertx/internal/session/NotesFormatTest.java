package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the formats of the notes in a snapshot, of a snapshot that omits the states on disk, and of the first entry of
 * a term.
 */
class NotesFormatTest {

  private static final class Database implements DiskStateMachine {

    private long stored;
    private int restores;

    @Override
    public Future<Void> apply(CommandBatch batch) {
      batch.forEach(command -> command.succeed(command.bytes()));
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
      return Future.succeededFuture();
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer("state"))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      restores++;
      return Future.succeededFuture();
    }

    @Override
    public Optional<Codec<?>> commandCodec() {
      return Optional.of(Codec.text());
    }
  }

  private final Database database = new Database();
  private final SessionMachine machine = started(database);

  private static SessionMachine started(Database database) {
    SessionMachine machine = SessionMachine.of(StateMachines.of(database)).compared(true);
    machine.lastApplied();
    return machine;
  }

  private Buffer snapshotAtFive(boolean whole) {
    machine.commandCheck()
      .onEntryWithoutCommand(new LogEntry(2, 1, EntryType.NO_OP, machine.commandCheck().firstEntryData()));
    machine.apply(3, new Envelope.Writer().keyed(SessionId.ofKey("order-17"), 2, 600_000, Buffer.buffer("command"))
      .toBuffer());
    Buffer all = Buffer.buffer();
    machine.snapshot(5, whole).result().orElseThrow().forEach(all::appendBuffer);
    return all;
  }

  private static SessionMachine restored(Database database, long index, Buffer snapshot) {
    SessionMachine machine = started(database);
    assertTrue(machine.restore(index, ChunkSource.of(snapshot)).succeeded());
    machine.settle();
    return machine;
  }

  @Test
  void snapshotsAndTheFirstEntryOfATermKeepTheirFormat() throws IOException {
    try (Golden golden = Golden.open("sessions-2.txt")) {
      golden.check("first entry of a term", machine.commandCheck().firstEntryData());
      Buffer whole = golden.check("whole snapshot with notes", snapshotAtFive(true));
      Buffer synced = golden.check("snapshot without the state on disk", snapshotAtFive(false));

      CommandOutcomeChecksum.Saved sum = machine.checksum().orElseThrow().save();
      assertEquals(sum, restored(new Database(), 5, whole).checksum().orElseThrow().save());
      assertEquals(sum, restored(database, 5, synced).checksum().orElseThrow().save());
      assertTrue(SessionMachine.canRestore(whole, true));
      assertFalse(SessionMachine.canRestore(synced, true), "another server cannot use it");
    }
  }

  @Test
  void aDatabaseWithTheLastCommandIsNotRestoredThoughTheSnapshotEndsLater() {
    restored(database, 5, snapshotAtFive(true));
    assertEquals(0, database.restores);
  }

  @Test
  void notesThatAnEarlierReleaseHasCopiedIntoALaterSnapshotAreIgnored() {
    SessionMachine later = restored(database, 9, snapshotAtFive(true));
    assertEquals(9, later.checksum().orElseThrow().save().origin());
    assertEquals(1, database.restores);
  }

  @Test
  void aDatabaseThatDoesNotStoreItsIndexKeepsItsLog() {
    snapshotAtFive(true);
    database.stored = 0;
    Throwable failure = machine.snapshot(5, false).cause();
    assertTrue(failure.getMessage().contains("store CommandBatch.lastIndex()"), failure::getMessage);
  }
}
