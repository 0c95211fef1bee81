package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Three state machines in one log, each with a journal of its own commands. */
class MachinesTest {

  private static final class Journal implements StateMachine {

    private final List<String> commands = new ArrayList<>();
    private final int pieces;
    private boolean ignoresSnapshot;
    private long durableIndex;

    /** Its snapshots have pieces of so many bytes. */
    private Journal(int pieces) {
      this.pieces = pieces;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      commands.add(command.toString());
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(commands.toString()));
    }

    @Override
    public Future<Long> lastApplied() {
      return Future.succeededFuture(durableIndex);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(new Pieces(Buffer.buffer(String.join(",", commands)), pieces)));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      commands.clear();
      if (!ignoresSnapshot) {
        commands.addAll(List.of(Pieces.all(chunks).toString().split(",")));
      }
      return Future.succeededFuture();
    }
  }

  private final Journal own = new Journal(4);
  private final Journal store = new Journal(1000);
  private final Journal locks = new Journal(1);
  private final SessionMachine machine = SessionMachine.of(all(own, store, locks));
  private long index;

  private static StateMachines all(Journal own, Journal store, Journal locks) {
    return StateMachines.of(own).with("store", store).with("locks", locks);
  }

  private void apply(String name, String command) {
    assertTrue(machine.apply(++index, new Envelope.Writer(name).plain(Buffer.buffer(command)).toBuffer()).succeeded());
  }

  private void applyCommands() {
    apply("", "one");
    apply("store", "put");
    apply("locks", "lock");
    apply("", "two");
    apply("locks", "unlock");
  }

  @Test
  void eachMachineGetsItsOwnCommands() {
    applyCommands();
    assertEquals(List.of("one", "two"), own.commands);
    assertEquals(List.of("put"), store.commands);
    assertEquals(List.of("lock", "unlock"), locks.commands);
    assertEquals("[put]", machine.machines().named("store").query(Buffer.buffer()).result().toString());
  }

  /** However the snapshot is divided during its transfer. */
  @Test
  void eachMachineGetsItsOwnPartOfASnapshot() {
    applyCommands();
    Buffer snapshot = Pieces.all(machine.snapshot().result().orElseThrow());
    for (int cut : new int[] {1, 2, 7, 1000}) {
      Journal[] restored = {new Journal(1), new Journal(1), new Journal(1)};
      assertTrue(SessionMachine.of(all(restored[0], restored[1], restored[2]))
        .restore(index, new Pieces(snapshot, cut)).succeeded());
      assertEquals(List.of("one", "two"), restored[0].commands);
      assertEquals(List.of("put"), restored[1].commands);
      assertEquals(List.of("lock", "unlock"), restored[2].commands);
    }
  }

  @Test
  void aMachineThatIgnoresItsPartDoesNotAffectTheNext() {
    applyCommands();
    Buffer snapshot = Pieces.all(machine.snapshot().result().orElseThrow());
    Journal after = new Journal(1);
    Journal lazy = new Journal(1);
    lazy.ignoresSnapshot = true;
    assertTrue(SessionMachine.of(all(after, new Journal(1), lazy)).restore(index, new Pieces(snapshot, 3)).succeeded());
    assertEquals(List.of("one", "two"), after.commands);
  }

  private static StateMachine withSnapshot(ChunkSource state) {
    return new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(command);
      }

      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        return Future.succeededFuture(Optional.of(state));
      }
    };
  }

  /** A snapshot with thousands of them could once not be restored. */
  @Test
  void emptyPiecesOfASnapshotAreLeftOut() {
    int[] left = {50_000};
    Buffer snapshot = Pieces.all(SessionMachine.of(StateMachines.of(own).with("store", withSnapshot(() -> {
      left[0]--;
      return Future.succeededFuture(left[0] < 0 ? Optional.empty()
        : Optional.of(left[0] == 7 ? Buffer.buffer("put") : Buffer.buffer()));
    })).with("locks", locks)).snapshot().result().orElseThrow());
    Journal restored = new Journal(1);
    assertTrue(SessionMachine.of(all(new Journal(1), restored, new Journal(1)))
      .restore(1, new Pieces(snapshot, 100)).succeeded());
    assertEquals(List.of("put"), restored.commands);
  }

  @Test
  void ifOneSnapshotFailsTheOthersAreClosed() {
    boolean[] closed = new boolean[1];
    StateMachine good = withSnapshot(new ChunkSource() {
      @Override
      public Future<Optional<Buffer>> next() {
        return Future.succeededFuture(Optional.empty());
      }

      @Override
      public void close() {
        closed[0] = true;
      }
    });
    StateMachine bad = new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(command);
      }

      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        throw new IllegalStateException("no room");
      }
    };
    assertEquals("no room",
      SessionMachine.of(StateMachines.of(good).with("bad", bad)).snapshot().cause().getMessage());
    assertTrue(closed[0]);
  }

  /** It has no state machines, and need not know their names. */
  @Test
  void aWitnessAcceptsTheCommandsOfAllMachines() {
    applyCommands();
    SessionMachine witness = SessionMachine.ofWitness(StateMachines.of(own), new Journal(1));
    assertTrue(witness.apply(1, new Envelope.Writer("store").plain(Buffer.buffer("put")).toBuffer()).succeeded());
    assertTrue(witness.restore(index, machine.snapshot().result().orElseThrow()).succeeded());
    assertFalse(witness.machines().has("store"), "it was created without that name");
  }

  /** One machine has its state in a database, the others in memory. */
  @Test
  void aMachineThatStoresItsStateDoesNotGetOldCommandsAgain() {
    store.durableIndex = 2;
    assertEquals(2, machine.lastApplied().result());
    assertTrue(machine.machines().isAheadOf(1));
    applyCommands();
    assertEquals(List.of(), store.commands);
    assertEquals(List.of("one", "two"), own.commands);
  }

  /** Otherwise servers of different versions would have different states. */
  @Test
  void aServerThatLacksAStateMachineFailsAtItsFirstCommand() {
    SessionMachine older = SessionMachine.of(StateMachines.of(own));
    Buffer command = new Envelope.Writer("store").plain(Buffer.buffer("put")).toBuffer();
    assertFalse(older.machines().has("store"));
    String why = assertThrows(IllegalStateException.class, () -> older.apply(1, command)).getMessage();
    assertTrue(why.contains("'store'"), why);
    applyCommands();
    ChunkSource snapshot = machine.snapshot().result().orElseThrow();
    assertTrue(older.restore(index, snapshot).cause().getMessage().contains("with a version that has it"));
  }

  /** A key identifies one command of one state machine. */
  @Test
  void aKeyCannotBeReusedForAnotherStateMachine() {
    SessionId key = SessionId.ofKey("order-17");
    for (String name : List.of("store", "locks")) {
      Buffer command = new Envelope.Writer(name).keyed(key, 0, 1000, Buffer.buffer("x")).toBuffer();
      Buffer answer = machine.apply(++index, command).result();
      assertEquals(name.equals("store") ? Answer.Kind.RESULT : Answer.Kind.REUSED, Answer.read(answer).kind());
    }
    Buffer alike = new Envelope.Writer().keyed(key, 0, 1000, Buffer.buffer("\u0005storex")).toBuffer();
    assertEquals(Answer.Kind.REUSED, Answer.read(machine.apply(++index, alike).result()).kind());
  }

  @Test
  void anEnvelopeWithATruncatedNameIsInvalid() {
    Buffer whole = new Envelope.Writer("store").plain(Buffer.buffer()).toBuffer();
    assertTrue(Envelope.read(whole).isPresent());
    for (int length = 0; length < whole.length(); length++) {
      assertFalse(Envelope.read(whole.getBuffer(0, length)).isPresent(), "of " + length + " bytes");
    }
  }

  @Test
  void aToolFindsEachStateInASnapshotWithoutTheStateMachines() throws IOException {
    applyCommands();
    machine.apply(++index, new Envelope.Writer("locks").numbered(new SessionId(1, 1), 2, 1, 0, 1000,
      Buffer.buffer("lock")).toBuffer());
    byte[] snapshot = Pieces.all(machine.snapshot(index, true).result().orElseThrow()).getBytes();
    assertEquals(Optional.of("one,two"), find(snapshot, ""));
    assertEquals(Optional.of("put"), find(snapshot, "store"));
    assertEquals(Optional.of("lock,unlock,lock"), find(snapshot, "locks"));
    assertEquals(Optional.empty(), find(snapshot, "missing"));
    snapshot[0] = 9;
    assertThrows(StreamCorruptedException.class, () -> find(snapshot, ""));
  }

  private static Optional<String> find(byte[] snapshot, String name) throws IOException {
    Optional<InputStream> state = new SnapshotStateFinder(new ByteArrayInputStream(snapshot)).find(name);
    return state.isEmpty() ? Optional.empty() : Optional.of(Buffer.buffer(state.get().readAllBytes()).toString());
  }
}
