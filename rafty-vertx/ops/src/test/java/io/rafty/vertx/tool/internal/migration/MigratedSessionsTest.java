package io.rafty.vertx.tool.internal.migration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.session.SessionMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/**
 * Servers that are migrated from different snapshots agree with each other, and with af37554. The resource has 2,000
 * random commands, and the snapshots that the code of af37554 took while it applied them to {@link Checksum}: they
 * include sessions and keys that are repeated, reused, late or expired, some of them hundreds at a time, and malformed
 * envelopes.
 */
class MigratedSessionsTest {

  record History(List<Buffer> commands, SortedMap<Integer, byte[]> snapshots) {
  }

  /** Its state depends on the index, time and content of each command that it was given. */
  private static final class Checksum implements StateMachine {

    private long sum;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      throw new AssertionError("called without the time");
    }

    @Override
    public Future<Buffer> apply(long index, long time, Buffer command) {
      sum = ((sum * 31 + index) * 31 + time) * 31 + Arrays.hashCode(command.getBytes());
      return Future.succeededFuture(Buffer.buffer().appendShort((short) sum));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer().appendLong(sum))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer).onSuccess(done -> sum = all.getLong(0));
    }
  }

  private final SessionMachine server = SessionMachine.of(StateMachines.of(new Checksum()));

  /** Each record is a flag for a snapshot, a length, and the bytes. */
  static History read(InputStream compressed) throws IOException {
    History history = new History(new ArrayList<>(), new TreeMap<>());
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(compressed)))) {
      for (int snapshot = in.read(); snapshot >= 0; snapshot = in.read()) {
        byte[] bytes = in.readNBytes(in.readInt());
        if (snapshot == 1) {
          history.snapshots.put(history.commands.size(), bytes);
        } else {
          history.commands.add(Buffer.buffer(bytes));
        }
      }
    }
    return history;
  }

  private static Buffer converted(byte[] snapshot, OldSessions sessions) throws IOException {
    Buffer out = Buffer.buffer();
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot));
    sessions.convertSnapshot(in, out::appendBuffer);
    return out.appendInt(0).appendBytes(in.readAllBytes());
  }

  static void compare(History history) throws IOException {
    compareFrom(0, history);
    for (int start : history.snapshots.keySet()) {
      compareFrom(start, history);
    }
  }

  private static void compareFrom(int start, History history) throws IOException {
    OldSessions sessions = new OldSessions();
    SessionMachine machine = SessionMachine.of(StateMachines.of(new Checksum()));
    if (start > 0) {
      machine.restore(start, ChunkSource.of(converted(history.snapshots.get(start), sessions))).await();
    }
    for (int index = start + 1; index <= history.commands.size(); index++) {
      machine.apply(index, sessions.convert(index, history.commands.get(index - 1))).await();
      if (history.snapshots.containsKey(index)) {
        Buffer taken = Buffer.buffer();
        machine.snapshot().await().orElseThrow().forEach(taken::appendBuffer).await();
        assertArrayEquals(converted(history.snapshots.get(index), new OldSessions()).getBytes(), taken.getBytes(),
          "the state at entry " + index + " of the server that was migrated from entry " + start);
      }
    }
  }

  @Test
  void whicheverSnapshotAServerIsMigratedFromItReachesTheSameBytes() throws IOException {
    History history = read(Files.newInputStream(Golden.path("migration/sessions-af37554.gz")));
    assertTrue(history.snapshots.size() > 20);
    compare(history);
  }

  @Test
  void nobodyElseCanSendAMigratedCommand() {
    Buffer envelope = new MigratedCommand(Optional.empty(), Optional.of(Buffer.buffer("x"))).envelope(1);
    assertFalse(server.machines().canApply(Envelope.read(envelope).orElseThrow().machine()),
      "a leader takes it from another server");
    assertThrows(IllegalArgumentException.class,
      () -> StateMachines.of(new Checksum()).with(Envelope.read(envelope).orElseThrow().machine(), new Checksum()));
  }

  @Test
  void aMigratedCommandThatIsCutShortIsMalformed() {
    String name = Envelope.read(new MigratedCommand(Optional.empty(), Optional.empty()).envelope(1)).orElseThrow()
      .machine();
    for (byte[] body : new byte[][] {{}, {3, 0, 0}, {4}}) {
      assertEquals(Answer.Kind.MALFORMED,
        Answer.read(server.apply(1, new Envelope.Writer(name).plain(Buffer.buffer(body)).toBuffer()).await()).kind());
    }
  }
}
