package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The formats of sessions: in the log, in answers, and at the head of snapshots. */
class SessionFormatTest {

  private static final StateMachine ECHO = (index, command) -> Future.succeededFuture(command.copy());

  private static Buffer stamped(Buffer envelope, long time) {
    Envelopes.stamp(envelope, time);
    return envelope;
  }

  @Test
  void envelopesAnswersAndTablesKeepTheirFormat() throws IOException {
    Buffer command = Buffer.buffer("command");
    SessionId id = new SessionId(0x1122334455667788L, 0x99AABBCCDDEEFF00L);
    SessionMachine machine = SessionMachine.of(StateMachines.of(ECHO));
    Envelope.Writer writer = new Envelope.Writer();
    try (Golden golden = Golden.open("sessions-1.txt")) {
      Buffer plain = golden.check("plain", stamped(writer.plain(command).toBuffer(), 1000));
      Buffer numbered = golden.check("numbered", stamped(writer.numbered(id, 5, 3, 1, 600_000, command).toBuffer(),
        1002));
      Buffer keyed = golden.check("keyed", stamped(writer.keyed(SessionId.ofKey("order-17"), 2, 600_000, command)
        .toBuffer(), 1003));
      golden.check("result", machine.apply(1, plain).result());
      golden.check("result of a session", machine.apply(2, numbered).result());
      golden.check("result of a key", machine.apply(3, keyed).result());
      assertEquals(command, Answer.read(machine.apply(4, keyed).result()).result());
      for (Answer.Kind kind : Answer.Kind.values()) {
        assertEquals(kind, Answer.read(golden.check("answer " + kind, Answer.of(kind).toBuffer())).kind());
      }
      assertEquals(9, Answer.read(golden.check("expired", Answer.expired(9).toBuffer())).index());
      Buffer table = golden.check("table", written(machine.sessions()));
      assertTrue(SessionMachine.canRestore(table, true));
      assertFalse(SessionMachine.canRestore(table.getBuffer(0, table.length() - 1), true), "its end is missing");
      int firstAnswer = 89;
      assertFalse(SessionMachine.canRestore(table.copy().setInt(firstAnswer, Integer.MAX_VALUE), true), "cut off");
      assertFalse(SessionMachine.canRestore(Buffer.buffer("anything else"), false));
      assertTrue(SessionMachine.canRestore(Buffer.buffer(), false), "the rest may follow");
      assertFalse(SessionMachine.canRestore(Buffer.buffer(), true));
      SessionTable.Limits limits = SessionTable.Limits.STANDARD;
      assertEquals(table, written(TableSnapshot.read(1, ChunkSource.of(table), limits).result().sessions()));
      Future<TableSnapshot.Parts> newer = TableSnapshot.read(1, ChunkSource.of(table.copy().setByte(0, (byte) 5)),
        limits);
      assertTrue(newer.cause().getMessage().contains("format 5, but this version knows only 1 to 4"),
        () -> newer.cause().getMessage());
    }
  }

  @Test
  void theFormatSwitchAndItsSnapshotsKeepTheirFormat() throws IOException {
    SessionMachine machine = SessionMachine.of(StateMachines.of(ECHO));
    try (Golden golden = Golden.open("sessions-4.txt")) {
      machine.apply(7, golden.check("switch", FormatSwitch.command(Buffer.buffer("{\"checked\":[]}"))));
      machine.apply(8, new Envelope.Writer().keyed(SessionId.ofKey("order"), 1, 600_000, Buffer.buffer("command"))
        .stamp(1000).toBuffer());
      golden.check("table without states on disk", written(machine.sessions(), false));
      golden.check("table", written(machine.sessions()));
      machine.apply(9, KeyDigests.turnOn().stamp(1001).toBuffer());
      Buffer table = golden.check("table with digests", written(machine.sessions()));

      SessionTable read = TableSnapshot.read(9, new Pieces(table, 1), SessionTable.Limits.STANDARD).result().sessions();
      assertEquals(7, read.switchedAt());
      assertEquals(table, written(read));
      Buffer withState = table.copy().appendInt(0).appendString("state");
      assertEquals("state", new String(new SnapshotStateFinder(new ByteArrayInputStream(withState.getBytes()))
        .find(StateMachines.UNNAMED).orElseThrow().readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void digestsOfKeysKeepTheirFormat() throws IOException {
    SessionTable.Limits oneSession = new SessionTable.Limits(1, 10, 100);
    SessionMachine machine = SessionMachine.of(StateMachines.of(ECHO)).limitedTo(oneSession);
    try (Golden golden = Golden.open("sessions-3.txt")) {
      machine.apply(1, golden.check("turn on", KeyDigests.turnOn().stamp(1000).toBuffer()));
      golden.check("empty table", written(machine.sessions()));
      for (int i = 0; i < 4; i++) {
        machine.apply(2 + i, new Envelope.Writer().keyed(SessionId.ofKey("order-" + i), 1, i == 1 ? 5_000 : 600_000,
          Buffer.buffer("command")).stamp(1001 + i).toBuffer());
      }
      golden.check("table without states on disk", written(machine.sessions(), false));
      Buffer table = golden.check("table", written(machine.sessions()));

      SessionTable read = TableSnapshot.read(5, new Pieces(table, 1), oneSession).result().sessions();
      assertEquals(table, written(read));
      assertTrue(read.digests().find(SessionId.ofKey("order-1")).isPresent());
      assertTrue(SessionMachine.canRestore(table, true));
      for (int length = 0; length < table.length(); length++) {
        assertFalse(SessionMachine.canRestore(table.getBuffer(0, length), true), "cut off at " + length);
      }
      int sizeOfLastChunk = table.length() - Long.BYTES - Integer.BYTES;
      assertFalse(SessionMachine.canRestore(table.copy().setInt(sizeOfLastChunk, Integer.MAX_VALUE), false));
      Buffer withState = table.copy().appendInt(0).appendString("state");
      assertEquals("state", new String(new SnapshotStateFinder(new ByteArrayInputStream(withState.getBytes()))
        .find(StateMachines.UNNAMED).orElseThrow().readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void aTableThatNeedsFormat3KeepsItAcrossSnapshots() {
    SessionTable table = new SessionTable(SessionTable.Limits.STANDARD);
    table.requireFormat3();
    for (boolean whole : new boolean[] {true, false}) {
      Buffer bytes = written(table, whole);
      TableSnapshot.Parts read = TableSnapshot.read(1, ChunkSource.of(bytes), table.limits()).result();
      assertEquals(3, bytes.getByte(0));
      assertEquals(whole, read.whole());
      assertEquals(whole, SessionMachine.canRestore(bytes, true));
      assertEquals(bytes, written(read.sessions(), whole));
    }
    assertFalse(SessionMachine.canRestore(written(table).setByte(1, (byte) 64), true), "an unknown flag");
  }

  private static Buffer written(SessionTable table) {
    return written(table, true);
  }

  private static Buffer written(SessionTable table, boolean whole) {
    Buffer all = Buffer.buffer();
    TableSnapshot.of(table, new SnapshotAttributes(0), whole).forEach(all::appendBuffer);
    return all;
  }
}
