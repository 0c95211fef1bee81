package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A server applies the entries of a leader that runs the handlers and checks the commands. */
class TransactionEntriesTest {

  private static final long TIMEOUT = 1_000;
  private static final SessionId CLIENT = SessionId.ofClient("client");

  private final Envelope.Writer writer = new Envelope.Writer();
  private Ledger ledger = new Ledger();
  private SessionMachine machine = SessionMachine.of(StateMachines.of(ledger));
  private long index;
  private long time;

  private TransactionEntries entries() {
    return new TransactionEntries(machine, "");
  }

  private Envelope keyed(String key, long since, String command) {
    return writer.keyed(SessionId.ofKey(key), since, TIMEOUT, Buffer.buffer(command));
  }

  private Envelope numbered(long number, long lowest, String command) {
    return writer.numbered(CLIENT, number, lowest, 0, TIMEOUT, Buffer.buffer(command));
  }

  private Envelope outcomeOf(Envelope command, long predecessor, String writes) {
    return entries().withOutcome(command, predecessor,
      CommandHandlerOutcome.succeeded(Buffer.buffer("wrote " + writes), Buffer.buffer(writes).getBytes(), List.of()));
  }

  private Answer apply(Envelope entry) {
    Answer answer = Answer.read(machine.apply(++index, entry.stamp(time).toBuffer()).result());
    return answer.length() == 0 ? Answer.VOID : answer;
  }

  private void commit(Envelope command, String writes) {
    assertEquals("wrote " + writes, apply(outcomeOf(command, entries().lastCommitted(), writes)).result().toString());
  }

  private void beginTerm(Buffer data) {
    machine.commandCheck().onEntryWithoutCommand(new LogEntry(++index, 2, EntryType.NO_OP, data));
  }

  private void reachVersion(int version) {
    beginTerm(machine.commandCheck().upgradeData(new JsonObject().put("", version), new JsonObject()));
  }

  private ChunkSource snapshot() {
    return ChunkSource.of(Pieces.all(machine.snapshot(index, true).result().orElseThrow()));
  }

  private void restartFromSnapshot() {
    ChunkSource snapshot = snapshot();
    ledger = new Ledger();
    machine = SessionMachine.of(StateMachines.of(ledger));
    assertTrue(machine.restore(index, snapshot).succeeded());
    machine.restored(0);
  }

  @Test
  void anEntryThatHasSeenOtherWritesThanThoseAppliedLeavesNoTrace() {
    commit(keyed("first", 0, "a"), "a");
    assertSame(Answer.VOID, apply(outcomeOf(keyed("second", 0, "b"), 0, "stale")));
    assertSame(Answer.VOID, apply(outcomeOf(writer.plain(Buffer.buffer("b")), 0, "stale")));
    assertFalse(entries().isDuplicate(keyed("second", 0, "b")));
    commit(keyed("second", 0, "b"), "b");
    assertEquals("ab", ledger.committed());
  }

  @Test
  void aCommandThatTheLeaderWronglyTookForADuplicateIsEvaluatedAgain() {
    assertSame(Answer.VOID, apply(entries().withoutOutcome(keyed("key", 0, "a"))));
    assertSame(Answer.VOID, apply(entries().withoutOutcome(writer.plain(Buffer.buffer("a")))));
    commit(keyed("key", 0, "a"), "a");
  }

  @Test
  void aLaterCommandOfASessionDoesNotDisplaceAnEarlierCommandThatIsStillOpen() {
    commit(numbered(3, 2, "b"), "b");
    assertTrue(entries().isDuplicate(numbered(1, 1, "abandoned")));
    assertFalse(entries().isDuplicate(numbered(2, 2, "a")));
    commit(numbered(2, 2, "a"), "a");
    assertEquals("wrote b", apply(entries().withoutOutcome(numbered(3, 2, "b"))).result().toString());
  }

  @Test
  void noHandlerNeedsToRunForACommandWhoseKeyMayBeForgotten() {
    commit(keyed("old", 0, "a"), "a");
    time += 2 * TIMEOUT;
    commit(keyed("new", index, "b"), "b");
    assertTrue(entries().isDuplicate(keyed("old", 0, "a")));
    assertEquals(Answer.Kind.EXPIRED, apply(entries().withoutOutcome(keyed("old", 0, "a"))).kind());
    assertFalse(entries().isDuplicate(keyed("old", 1, "a")));
  }

  /** Otherwise this server would decide differently from the servers that have applied the whole log. */
  @Test
  void aSnapshotKeepsWhatDecidesAboutTheNextEntry() {
    reachVersion(1);
    commit(keyed("first", 0, "a"), "a");
    Envelope next = outcomeOf(keyed("second", 0, "b"), index, "b");
    restartFromSnapshot();
    apply(next);
    assertEquals("ab", ledger.committed());
    assertTrue(ledger.hadDistinctKeys());
    assertEquals(1, machine.machines().reached(""));
  }

  @Test
  void aServerThatIsTooOldAppliesNothingEvenAfterARestart() {
    Envelope entry = outcomeOf(keyed("key", 0, "a"), 0, "a");
    reachVersion(2);
    assertTrue(machine.machines().outdated().isPresent());
    assertThrows(OutdatedServerException.class, () -> apply(entry));
    restartFromSnapshot();
    assertTrue(machine.machines().outdated().isPresent());
    assertThrows(OutdatedServerException.class, () -> apply(entry));
    assertEquals("", ledger.committed());
  }

  @Test
  void theReachedVersionFallsOnlyWithASnapshotFromBeforeIt() {
    ChunkSource before = snapshot();
    reachVersion(1);
    reachVersion(0);
    assertEquals(1, machine.machines().reached(""));
    machine.restore(0, before);
    machine.restored(0);
    assertEquals(0, machine.machines().reached(""));
  }

  @Test
  void aServerThatCannotApplyWritesStopsAtThemButAWitnessDoesNot() {
    Envelope entry = outcomeOf(keyed("key", 0, "a"), 0, "a");
    machine = SessionMachine.of(StateMachines.of((at, command) -> Future.succeededFuture(command)));
    assertThrows(WrongStateMachineKindException.class, () -> apply(entry));
    machine = SessionMachine.ofWitness(StateMachines.of(ledger), (at, command) -> Future.succeededFuture());
    assertEquals(Answer.Kind.RESULT, apply(entry).kind());
  }

  /** A leader with a newer version has applied commands that this server cannot decode. */
  @Test
  void anUndecodableCommandIsRefusedOnlyIfItWasCertainlyNeverApplied() {
    commit(keyed("forgotten", 0, "garbage"), "a");
    time += 2 * TIMEOUT;
    commit(keyed("key", 1, "garbage"), "b");
    Envelope numbered = writer.numbered(CLIENT, 1, 1, index, TIMEOUT, Buffer.buffer("garbage"));
    commit(numbered, "c");
    beginTerm(machine.commandCheck().firstEntryData());

    assertEquals("wrote b", refusal(keyed("key", 1, "garbage")).result().toString());
    assertEquals("wrote b", refusal(keyed("key", index, "garbage")).result().toString(), "repeated by a new call");
    assertEquals("wrote c", refusal(numbered).result().toString());
    assertEquals(Answer.Kind.FORGOTTEN, refusal(keyed("forgotten", 0, "garbage")).kind());
    assertEquals(Answer.Kind.FAILED, refusal(keyed("unused", 1, "garbage")).kind());
    assertEquals(Answer.Kind.FAILED, refusal(writer.plain(Buffer.buffer("garbage"))).kind());
    commit(keyed("other", index, "readable"), "d");
    assertEquals(Answer.Kind.FAILED, refusal(keyed("other", index, "garbage")).kind());
    assertEquals(Optional.empty(), machine.commandCheck().refusal(keyed("unused", index, "readable")));
  }

  private Answer refusal(Envelope command) {
    return machine.commandCheck().refusal(command).orElseThrow();
  }

  @Test
  void theHandlerOfAnEvictedKeyDoesNotRunOrTakeEffectAgain() {
    machine.limitedTo(new SessionTable.Limits(1, 10, 100));
    apply(KeyDigests.turnOn());
    commit(keyed("first", index, "pay"), "a");
    commit(keyed("second", index, "pay"), "b");
    Envelope retry = keyed("first", index, "pay");
    long lastCommitted = entries().lastCommitted();

    assertTrue(entries().isDuplicate(retry));
    assertEquals(Answer.Kind.FORGOTTEN, apply(entries().withoutOutcome(retry)).kind());
    assertEquals(Answer.Kind.FORGOTTEN, apply(outcomeOf(retry, lastCommitted, "c")).kind());
    assertEquals(lastCommitted, entries().lastCommitted());
  }
}
