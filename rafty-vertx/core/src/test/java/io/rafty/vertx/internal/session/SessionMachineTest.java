package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SessionMachineTest {

  private static final long TIMEOUT = 1_000;

  /** Answers with the number of commands it has applied. */
  private static final class Counting implements StateMachine {

    private final List<String> commands = new ArrayList<>();
    private Optional<Promise<Buffer>> slow = Optional.empty();
    private long durableIndex;

    @Override
    public Future<Long> lastApplied() {
      return Future.succeededFuture(durableIndex);
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (command.toString().equals("too much")) {
        throw new CommandFailedException("there is not so much");
      }
      commands.add(command.toString());
      return slow.map(Promise::future).orElseGet(() -> Future.succeededFuture(Buffer.buffer("" + commands.size())));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(new Pieces(Buffer.buffer(String.join(",", commands)), 3)));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Pieces.all(chunks);
      commands.clear();
      commands.addAll(List.of(all.toString().split(",")));
      return Future.succeededFuture();
    }
  }

  private final Counting counting = new Counting();
  private final SessionMachine machine = SessionMachine.of(StateMachines.of(counting));
  private long index;
  private long time;

  private Buffer apply(SessionMachine to, Buffer envelope) {
    Envelopes.stamp(envelope, time);
    return to.apply(++index, envelope).result();
  }

  private String answer(Buffer envelope) {
    Buffer answer = apply(machine, envelope);
    Answer.Kind kind = Answer.read(answer).kind();
    return kind == Answer.Kind.RESULT ? Answer.read(answer).result().toString() : kind.name();
  }

  private static final SessionId SESSION = new SessionId(1, 1);
  private static final SessionId OTHER = new SessionId(1, 2);

  /** A command that is sent now, for the first time. */
  private Buffer numbered(SessionId session, long number, long lowest) {
    return numbered(session, number, lowest, index);
  }

  private static Buffer numbered(SessionId session, long number, long lowest, long since) {
    return new Envelope.Writer().numbered(session, number, lowest, since, TIMEOUT, Buffer.buffer("c" + number))
      .toBuffer();
  }

  private static Buffer keyed(String key, long since, String command) {
    return new Envelope.Writer().keyed(SessionId.ofKey(key), since, TIMEOUT, Buffer.buffer(command)).toBuffer();
  }

  @Test
  void aRepeatedCommandGetsItsFirstAnswer() {
    assertEquals("1", answer(numbered(SESSION, 1, 1)));
    assertEquals("2", answer(numbered(SESSION, 2, 1)));
    assertEquals("1", answer(numbered(SESSION, 1, 1)));
    assertEquals(List.of("c1", "c2"), counting.commands);
  }

  /** The caller repeats it until it gets an answer, so it may be in the log many times. */
  @Test
  void aSkippedCommandIsRejectedEachTimeItIsRepeated() {
    long skipped = index + 1;
    machine.passOver(List.of(skipped));
    Buffer refusal = apply(machine, numbered(SESSION, 1, 1));
    assertEquals("the state machine has failed at this command, entry 1, and an operator has skipped it",
      Answer.read(refusal).failure().getMessage());
    assertEquals(refusal, apply(machine, numbered(SESSION, 1, 1)));
    assertEquals("1", answer(numbered(SESSION, 2, 1)));
    assertEquals(List.of("c2"), counting.commands);
  }

  @Test
  void aCallerMayModifyItsAnswer() {
    Answer.read(apply(machine, numbered(SESSION, 1, 1))).result().setString(0, "9");
    assertEquals("1", answer(numbered(SESSION, 1, 1)), "the stored answer is unchanged");
  }

  @Test
  void commandsMayArriveInAnyOrder() {
    for (long sequence = 100; sequence > 0; sequence--) {
      assertEquals("" + (101 - sequence), answer(numbered(SESSION, sequence, 1)));
    }
    assertEquals("1", answer(numbered(SESSION, 100, 1)));
    assertEquals("100", answer(numbered(SESSION, 1, 1)));
  }

  @Test
  void commandsBelowTheLowestOpenNumberAreNotApplied() {
    answer(numbered(SESSION, 2, 2));
    assertEquals("FORGOTTEN", answer(numbered(SESSION, 1, 1)));
    assertEquals(List.of("c2"), counting.commands);
  }

  @Test
  void aCommandWithoutASessionIsAppliedEachTime() {
    assertEquals("1", answer(new Envelope.Writer().plain(Buffer.buffer("x")).toBuffer()));
    assertEquals("2", answer(new Envelope.Writer().plain(Buffer.buffer("x")).toBuffer()));
  }

  @Test
  void aCommandOfAnExpiredSessionIsNotAppliedAgain() {
    long before = index;
    assertEquals("1", answer(numbered(SESSION, 1, 1, before)));
    assertEquals("2", answer(numbered(OTHER, 1, 1)));
    time = TIMEOUT;
    answer(numbered(OTHER, 2, 1));
    time = TIMEOUT + 1;
    assertEquals("EXPIRED", answer(numbered(SESSION, 1, 1, before)));
    assertEquals("3", answer(numbered(OTHER, 2, 1)), "the session was used meanwhile");
    assertEquals("4", answer(numbered(SESSION, 2, 1)), "a new command starts the session again");
    assertEquals("EXPIRED", answer(numbered(SESSION, 1, 1, before)), "a delayed copy");
    assertEquals("4", answer(numbered(SESSION, 2, 1)));
    assertEquals(List.of("c1", "c1", "c2", "c2"), counting.commands);
  }

  @Test
  void timeNeverGoesBack() {
    time = 500;
    answer(numbered(SESSION, 1, 1));
    time = 100;
    answer(new Envelope.Writer().plain(Buffer.buffer("of a leader that knows less")).toBuffer());
    assertEquals(500, machine.time());
  }

  @Test
  void aKeyIdentifiesOneCommand() {
    assertEquals("1", answer(keyed("k", 0, "x")));
    assertEquals("1", answer(keyed("k", 0, "x")));
    assertEquals("REUSED", answer(keyed("k", 0, "y")));
    assertEquals("2", answer(keyed("other", 0, "x")));
    time = 2 * TIMEOUT;
    assertEquals("3", answer(keyed("k", index, "y")), "the key has expired");
  }

  /** Otherwise a delayed copy would be applied again. */
  @Test
  void anExpiredKeyIsNotTakenForANewOne() {
    long before = index;
    assertEquals("1", answer(keyed("k", before, "x")));
    time = TIMEOUT + 1;
    Buffer expired = apply(machine, keyed("k", before, "x"));
    assertEquals(Answer.Kind.EXPIRED, Answer.read(expired).kind());
    assertEquals(index, Answer.read(expired).index());
    assertEquals("2", answer(keyed("k", Answer.read(expired).index(), "x")));
    assertEquals(List.of("x", "x"), counting.commands);
  }

  /** Otherwise its caller would believe that it was not applied. */
  @Test
  void aDelayedCopyIsNotRejectedAsAReusedKey() {
    long before = index;
    assertEquals("1", answer(keyed("k", before, "x")));
    time = TIMEOUT + 1;
    assertEquals("2", answer(keyed("k", index, "y")));
    assertEquals("EXPIRED", answer(keyed("k", before, "x")));
    assertEquals("REUSED", answer(keyed("k", index, "z")));
  }

  /** Keys can have different timeouts: the oldest may be the last to expire. */
  @Test
  void aKeyThatExpiresLaterDoesNotReviveTheOthers() {
    answer(keyed("long", 0, "x"));
    long before = index;
    Buffer shortLived = new Envelope.Writer().keyed(SessionId.ofKey("short"), before, 1, Buffer.buffer("y")).toBuffer();
    answer(shortLived.copy());
    time = 2;
    assertEquals("EXPIRED", answer(shortLived.copy()));
    time = TIMEOUT + 1;
    assertEquals("EXPIRED", answer(shortLived.copy()));
    assertEquals(List.of("x", "y"), counting.commands);
  }

  @Test
  void aDelayedAnswerIsRememberedToo() {
    Promise<Buffer> slow = Promise.promise();
    counting.slow = Optional.of(slow);
    Buffer envelope = numbered(SESSION, 1, 1);
    Future<Buffer> first = machine.apply(++index, envelope);
    assertFalse(first.isComplete());
    slow.complete(Buffer.buffer("late"));
    assertEquals("late", Answer.read(first.result()).result().toString());
    assertEquals("late", answer(numbered(SESSION, 1, 1)));
    assertEquals(1, counting.commands.size());
  }

  @Test
  void aRejectionIsRememberedLikeAResult() {
    for (int time = 0; time < 2; time++) {
      Buffer refused = apply(machine,
        new Envelope.Writer().numbered(SESSION, 1, 1, 0, TIMEOUT, Buffer.buffer("too much")).toBuffer());
      assertEquals(Answer.Kind.FAILED, Answer.read(refused).kind());
      assertEquals("there is not so much", Answer.read(refused).failure().getMessage());
    }
    Promise<Buffer> slow = Promise.promise();
    counting.slow = Optional.of(slow);
    Future<Buffer> late = machine.apply(++index, numbered(SESSION, 2, 1));
    slow.fail(new CommandFailedException("late"));
    assertEquals("late", Answer.read(late.result()).failure().getMessage());
    assertEquals("FAILED", answer(numbered(SESSION, 2, 1)));
  }

  /** Other servers may succeed: if this one continued, its state would differ. */
  @Test
  void anyOtherFailureIsNotAResult() {
    Promise<Buffer> slow = Promise.promise();
    counting.slow = Optional.of(slow);
    Future<Buffer> failed = machine.apply(++index, new Envelope.Writer().plain(Buffer.buffer("x")).toBuffer());
    slow.fail(new IllegalStateException("no memory"));
    assertInstanceOf(IllegalStateException.class, failed.cause());
  }

  @Test
  void aSnapshotContainsTheSessionsHoweverItIsDivided() {
    answer(numbered(SESSION, 1, 1));
    answer(numbered(SESSION, 3, 1));
    answer(keyed("k", 0, "x"));
    Buffer snapshot = Pieces.all(machine.snapshot().result().orElseThrow());
    for (int size : new int[] {1, 2, 7, 64, 1 << 20}) {
      Counting other = new Counting();
      SessionMachine restored = SessionMachine.of(StateMachines.of(other));
      assertTrue(restored.restore(index, new Pieces(snapshot, size)).succeeded());
      Buffer again = apply(restored, numbered(SESSION, 3, 1));
      assertEquals("2", Answer.read(again).result().toString());
      apply(restored, numbered(SESSION, 2, 1));
      apply(restored, keyed("k", 0, "x"));
      assertEquals(List.of("c1", "c3", "x", "c2"), other.commands);
    }
  }

  @Test
  @Tag("full")
  void aTableInAHundredThousandPiecesIsRead() {
    Buffer large = Buffer.buffer(new byte[200_000]);
    answer(new Envelope.Writer().keyed(SessionId.ofKey("k"), 0, TIMEOUT, large).toBuffer());
    for (int number = 1; number < 1_000; number++) {
      answer(keyed("k" + number, 0, "x"));
    }
    Buffer snapshot = Pieces.all(machine.snapshot().result().orElseThrow());
    assertTrue(SessionMachine.of(StateMachines.of(new Counting())).restore(index, new Pieces(snapshot, 1)).succeeded());
  }

  @Test
  void aSnapshotThatEndsWithinTheSessionsIsRejected() {
    answer(numbered(SESSION, 1, 1));
    Buffer snapshot = Pieces.all(machine.snapshot().result().orElseThrow());
    assertTrue(machine.restore(index, new Pieces(snapshot.getBuffer(0, 20), 7)).failed());
  }

  /** A state machine that stores its own state does not get old commands again; the sessions do. */
  @Test
  void commandsAppliedBeforeTheRestartOnlyUpdateTheSessions() {
    counting.durableIndex = 2;
    assertEquals(2, machine.lastApplied().result());
    assertTrue(machine.machines().isAheadOf(1));
    assertFalse(machine.machines().isAheadOf(2));
    assertEquals("FORGOTTEN", answer(numbered(SESSION, 1, 1)));
    assertEquals("FORGOTTEN", answer(numbered(SESSION, 2, 1)));
    assertEquals("1", answer(numbered(SESSION, 3, 1)));
    assertEquals("FORGOTTEN", answer(numbered(SESSION, 1, 1)));
    assertEquals(List.of("c3"), counting.commands);
  }

  /** Commands continue while it is written: it must contain none of them. */
  @Test
  void aSnapshotContainsTheSessionsAsTheyWere() {
    answer(numbered(SESSION, 1, 1));
    answer(numbered(SESSION, 2, 1));
    Buffer atOnce = Pieces.all(TableSnapshot.of(machine.sessions(), new SnapshotAttributes(0), true));
    ChunkSource later = TableSnapshot.of(machine.sessions(), new SnapshotAttributes(0), true);
    answer(numbered(SESSION, 3, 2));
    answer(numbered(OTHER, 1, 1));
    answer(keyed("k", index, "x".repeat(20)));
    assertEquals(atOnce, Pieces.all(later));
  }

  @Test
  @Tag("full")
  void onlyAnswersThatAClientMayRequestAgainAreRemembered() {
    for (long number = 1; number <= 100_000; number++) {
      apply(machine, numbered(SESSION, number, Math.max(1, number - 20)));
    }
    int bytes = Pieces.all(TableSnapshot.of(machine.sessions(), new SnapshotAttributes(0), true)).length();
    assertTrue(bytes < 1_000, () -> bytes + " bytes after 100,000 commands");
  }

  /** Between two pieces the event loop does other work. */
  @Test
  @Tag("full")
  void aHundredThousandKeysAreWrittenInSmallPieces() {
    for (int key = 0; key < 100_000; key++) {
      apply(machine, keyed("k" + key, 0, "x"));
    }
    ChunkSource pieces = TableSnapshot.of(machine.sessions(), new SnapshotAttributes(0), true);
    int count = 0;
    for (Optional<Buffer> next = pieces.next().result(); next.isPresent(); next = pieces.next().result()) {
      assertTrue(next.get().length() <= 70_000, "a piece of " + next.get().length());
      count++;
    }
    assertTrue(count > 100, "all in " + count + " pieces");
  }

  @Test
  void anInvalidEnvelopeIsNotApplied() {
    Buffer good = numbered(SESSION, 1, 1, 0);
    for (int length = 0; length < Envelope.COMMAND; length++) {
      assertEquals("MALFORMED", Answer.read(machine.apply(++index, good.getBuffer(0, length)).result()).kind().name());
    }
    assertTrue(Envelope.read(good).isPresent());
    assertFalse(Envelope.read(Buffer.buffer(new byte[] {9, 0, 0, 0, 0, 0, 0, 0, 0})).isPresent());
    assertFalse(Envelope.read(numbered(SESSION, 1, 0, 0)).isPresent(), "there is no number 0");
    assertFalse(Envelope.read(numbered(SESSION, 0, 0, 0)).isPresent());
    assertFalse(Envelope.read(numbered(SESSION, (1L << 48) - 1, (1L << 48) - 1, 0)).isPresent(),
      "there would be no next number");
    assertEquals(List.of(), counting.commands);
  }

  @Test
  void theStateMachineGetsTheTimeOfTheLogWhichNeverGoesBack() {
    List<Long> times = new ArrayList<>();
    SessionMachine timed = SessionMachine.of(StateMachines.of(new StateMachine() {
      @Override
      public Future<Buffer> apply(long at, Buffer command) {
        throw new AssertionError("applied without its time");
      }

      @Override
      public Future<Buffer> apply(long at, long clusterMillis, Buffer command) {
        times.add(clusterMillis);
        return Future.succeededFuture(Buffer.buffer());
      }
    }));
    for (long stamp : List.of(5L, 900L, 7L, 901L)) {
      time = stamp;
      apply(timed, new Envelope.Writer().plain(Buffer.buffer("c")).toBuffer());
    }
    assertEquals(List.of(5L, 900L, 900L, 901L), times);
  }

  @Test
  void theTimeOfASnapshotIsKnownBeforeTheNextCommand() {
    time = 86_400_000;
    apply(machine, new Envelope.Writer().plain(Buffer.buffer("c")).toBuffer());
    SessionMachine restarted = SessionMachine.of(StateMachines.of(new Counting()));
    assertTrue(restarted.restore(index, machine.snapshot().result().orElseThrow()).succeeded());
    assertEquals(86_400_000, restarted.time(), "otherwise the cluster's time would stand still for a day");
  }

  /** The time in milliseconds no longer fits into 32 bits after 50 days. */
  @Test
  void theTimeOfAClusterMayBeCenturies() {
    time = Duration.ofDays(100 * 365).toMillis();
    answer(new Envelope.Writer().plain(Buffer.buffer("c")).toBuffer());
    assertEquals(time, machine.time());
    time *= 3;
    answer(numbered(SESSION, 1, 1));
    assertEquals(time, machine.time());
  }

  @Test
  void aStoredRefusalKeepsItsStatusItsCodeAndItsMessage() {
    for (CommandFailedException given : List.of(new CommandFailedException(409, "TAKEN", "seat 404"),
      new CommandFailedException(404, "", "gone"), new CommandFailedException("EMPTY", ""),
      new CommandFailedException(CommandFailedException.HANDLER_FAILED, "a bug"))) {
      CommandFailedException stored = Answer.read(Answer.failed(given).toBuffer()).failure();
      assertEquals(List.of(given.status(), given.code(), given.getMessage()),
        List.of(stored.status(), stored.code(), stored.getMessage()));
    }
  }

  @Test
  void anAnswerOfAnUnknownKindIsNotTakenForAResult() {
    assertEquals(Answer.Kind.MALFORMED, Answer.read(Buffer.buffer()).kind());
    assertEquals(Answer.Kind.MALFORMED, Answer.read(Buffer.buffer(new byte[] {(byte) Answer.Kind.values().length}))
      .kind());
  }

  @Test
  void theAnswersThatAClientHasReceivedAreForgotten() {
    answer(numbered(SESSION, 1, 1));
    answer(numbered(SESSION, 2, 2));
    assertEquals("FORGOTTEN", answer(numbered(SESSION, 1, 1)));
  }

  @Test
  void aSnapshotContainsADelayedAnswerAndTheDecisionsToSkip() {
    Promise<Buffer> slow = Promise.promise();
    counting.slow = Optional.of(slow);
    machine.apply(++index, numbered(SESSION, 1, 1));
    slow.complete(Buffer.buffer("late"));
    SessionMachine restored = SessionMachine.of(StateMachines.of(new Counting()));
    restored.restore(1, machine.snapshot(1, true, List.of(4L), 9).result().orElseThrow());
    assertEquals("late", Answer.read(apply(restored, numbered(SESSION, 1, 1))).result().toString());
    assertEquals(OptionalLong.of(9), restored.notedSkip(4));
  }

  @Test
  void aStateMachineThatModifiesItsCommandDoesNotModifyTheLog() {
    Buffer envelope = keyed("k", 0, "x");
    EncodedEntryRange run = CoreBench.run(new LogEntry(1, 1, EntryType.COMMAND, envelope.copy()));
    SessionMachine.of(StateMachines.of((at, command) -> Future.succeededFuture(command.setString(0, "y"))))
      .apply(run, 1);
    assertEquals(envelope, run.entry(1).data());
  }
}
