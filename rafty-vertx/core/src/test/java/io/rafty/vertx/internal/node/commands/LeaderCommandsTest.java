package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.PendingReplies;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.Ledger;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader runs the handlers of commands, and the test decides when their entries are applied. */
class LeaderCommandsTest {

  private final PassingTime time = new PassingTime();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final Ledger ledger = new Ledger();
  private final SessionMachine machine = SessionMachine.of(StateMachines.of(ledger).with("replaying", new Replaying()));
  private final NodeContext context = new NodeContext(time, options, InMemoryLog.create(), SnapshotStore.none(),
    machine, new LogLines(time, "a", "", false), cause -> {
      throw new AssertionError(cause);
    });
  private final CoreBench bench = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected().followedBy("b", "c");
  private final RaftCore core = bench.core();
  private final RequestLimits limits = new RequestLimits(context, SharedHeapBudgets.Parts.ALONE, () -> "a", () -> 0);
  private final Peers peers =
    new Peers(context, core, new PeerCache(context, null, null), null, null, Optional.empty(), () -> { });
  private final CommandRouter router = new CommandRouter(context, core, limits,
    new ApplyStopwatch(time, options, false, warning -> { }), new PendingReplies(context, core), peers,
    new AtomicInteger(),
    new StateQuota(context, core, null, null, null, new HeapUsage(1 << 30, HeapMeter.NONE)));

  /** Sets up the leader. Its loop runs a turn only when the router asks for a turn. */
  @BeforeEach
  void start() {
    time.pass(bench.now());
    context.onWake(() -> {
      context.awake();
      router.beforeTurn();
      bench.followedBy("b", "c");
      router.turn(null);
    });
  }

  private static Envelope keyed(String key, String command) {
    return new Envelope.Writer().keyed(SessionId.ofKey(key), 0, 600_000, Buffer.buffer(command));
  }

  private Future<Answer> send(String command) {
    return send(new Envelope.Writer().plain(Buffer.buffer(command)), options.getRequestTimeout());
  }

  private Future<Answer> send(Envelope command, long millis) {
    Future<Answer> outcome = Future.future(caller -> router.perform(time.now(), time.now() + millis, command, caller));
    time.pass(5);
    return outcome;
  }

  private List<Future<Answer>> burst(int size) {
    List<Future<Answer>> outcomes = IntStream.range(0, size).mapToObj(each ->
      Future.<Answer>future(caller -> router.perform(time.now(), keyed("key-" + each, "y"), caller))).toList();
    time.pass(5);
    return outcomes;
  }

  private Future<Answer> forward(String key, String command) {
    Future<Buffer> outcome = router.forwarded(
      new CommandRequest(CoreBench.CLUSTER, CommandRequest.Kind.COMMAND, keyed(key, command).toBuffer(), 1));
    time.pass(5);
    return outcome.map(Answer::read);
  }

  private void applyNext() {
    long index = core.lastApplied() + 1;
    LogEntry entry = core.appliedState().inMemory(index).map(entries -> entries.get(0))
      .orElseGet(() -> new LogEntry(index, 1, EntryType.NO_OP, Buffer.buffer()));
    Answer answer = Answer.EMPTY;
    if (entry.type() == EntryType.COMMAND) {
      answer = machine.apply(CoreBench.run(entry), index).result();
    } else if (entry.type() == EntryType.NO_OP) {
      machine.commandCheck().onEntryWithoutCommand(entry);
    }
    core.appliedState().appliedTo(index);
    router.proposals().applied(index, entry.term(), answer);
    router.transactions().applied();
    router.wakeIfQueueIsDue();
    time.pass(5);
  }

  private void applyAll() {
    for (int entries = 0; core.lastApplied() < core.lastIndex(); entries++) {
      assertTrue(entries < 100, "commands are evaluated again and again");
      applyNext();
    }
  }

  private void passToDeadline() {
    time.pass(Math.max(0, Math.min(options.getRequestTimeout(), router.deadline() - time.now())));
    router.tick(time.now());
    context.wake();
    time.pass(0);
  }

  private static List<String> results(List<Future<Answer>> outcomes) {
    return outcomes.stream().map(outcome -> outcome.succeeded() ? outcome.result().result().toString() : "none")
      .toList();
  }

  private static void assertRejected(Reason reason, Future<Answer> outcome) {
    assertEquals(reason, assertInstanceOf(RejectedException.class, outcome.cause()).reason());
  }

  /** Makes the next command wait, by leaving an entry in the log whose writes the next handler could not see. */
  private Future<Answer> blockHandlers() {
    applyAll();
    Future<Answer> blocking = send("a");
    ledger.undoWrites();
    return blocking;
  }

  @Test
  void aHandlerSeesUncommittedWritesInsteadOfWaitingForThem() {
    applyAll();
    Future<Answer> first = send("a");
    Future<Answer> second = send("b");
    assertEquals(List.of("a", "b"), ledger.handled());
    assertFalse(ledger.isInBatch());
    applyNext();
    Future<Answer> third = send("c");
    assertEquals(List.of("a", "b", "c"), ledger.handled());
    applyAll();
    assertEquals(List.of("a", "ab", "abc"), results(List.of(first, second, third)));
    assertEquals(List.of("a", "b", "c"), ledger.handled());
  }

  @Test
  void aHandlerThatCouldNotSeeTheUncommittedWritesWaitsUntilTheyAreApplied() {
    blockHandlers();
    Future<Answer> second = send("b");
    assertEquals(List.of("a"), ledger.handled());
    applyAll();
    assertEquals(List.of("ab"), results(List.of(second)));
  }

  @Test
  void aNewLeaderRunsNoHandlerBeforeItHasAppliedItsLog() {
    Future<Answer> early = send("a");
    assertEquals(List.of(), ledger.handled());
    passToDeadline();
    assertRejected(Reason.NO_LEADER, early);
    Future<Answer> next = send("b");
    applyAll();
    assertEquals(List.of("b"), results(List.of(next)));
  }

  @Test
  void aTimerThatIsDueRunsBeforeTheNextCommand() {
    applyAll();
    ledger.addDueTimer();
    Future<Answer> command = send("a");
    applyAll();
    assertEquals(List.of("Ta"), results(List.of(command)));
  }

  @Test
  void theHandlerOfARepeatedCommandRunsOnce() {
    applyAll();
    Future<Answer> first = forward("key", "a");
    Future<Answer> whileUncommitted = send(keyed("key", "a"), options.getRequestTimeout());
    applyAll();
    Future<Answer> afterwards = forward("key", "a");
    Future<Answer> reused = forward("key", "b");
    applyAll();
    assertEquals(List.of("a", "a", "a"), results(List.of(first, whileUncommitted, afterwards)));
    assertEquals(Answer.Kind.REUSED, reused.result().kind());
    assertEquals(List.of("a"), ledger.handled());
    assertEquals(0, limits.bytes());
  }

  /** Under constant load, a leader always has uncommitted transactions. It must still forget the committed keys. */
  @Test
  void aBusyLeaderRunsTheHandlerForAKeyThatHasExpired() {
    applyAll();
    SessionId key = SessionId.ofKey("key");
    send(new Envelope.Writer().keyed(key, 0, 100, Buffer.buffer("a")), options.getRequestTimeout());
    time.pass(200);
    send("b");
    send("c");
    applyNext();
    applyNext();
    Future<Answer> again = send(new Envelope.Writer().keyed(key, core.lastApplied(), 100, Buffer.buffer("a")),
      options.getRequestTimeout());
    assertEquals(List.of("a", "b", "c", "a"), ledger.handled());
    applyAll();
    assertEquals(List.of("abca"), results(List.of(again)));
  }

  @Test
  void aRejectionLeavesNoEntryAndNoTraceOfItsKey() {
    applyAll();
    assertRejected(Reason.OVERLOADED, forward("key", "later"));
    assertEquals(Answer.Kind.FAILED, forward("key", "garbage").result().kind());
    assertEquals(core.lastApplied(), core.lastIndex());
    Future<Answer> next = forward("key", "a");
    applyAll();
    assertEquals(List.of("a"), results(List.of(next)));
  }

  /** An operator skips the first entry, whose writes the later handlers have seen. */
  @Test
  void commandsThatHaveSeenWritesWithoutEffectAreEvaluatedAgainInTheirOrder() {
    applyAll();
    machine.passOver(List.of(core.lastIndex() + 1));
    Future<Answer> skipped = send("a");
    Future<Answer> second = forward("key", "b");
    applyNext();
    Future<Answer> third = send("c");
    applyAll();
    assertEquals(Answer.Kind.FAILED, skipped.result().kind());
    assertEquals(List.of("b", "bc"), results(List.of(second, third)));
    assertEquals(List.of("a", "b", "b", "c"), ledger.handled());
  }

  @Test
  void aFormerLeaderDiscardsItsUncommittedWritesAndPromisesNothing() {
    applyAll();
    Future<Answer> logged = send("a");
    bench.append(core.term() + 1, "b", 1, 1, 1);
    router.turn(null);
    assertEquals(0, ledger.uncommittedTransactions());
    assertFalse(logged.isComplete());
    passToDeadline();
    assertInstanceOf(UnknownOutcomeException.class, logged.cause());
  }

  @Test
  void aLeaderThatIsTooOldForTheReachedVersionRunsNoHandler() {
    applyAll();
    machine.commandCheck().onEntryWithoutCommand(new LogEntry(core.lastIndex(), core.term(), EntryType.NO_OP,
      machine.commandCheck().upgradeData(new JsonObject().put("", 2), new JsonObject())));
    send("a");
    assertEquals(List.of(), ledger.handled());
  }

  @Test
  void aCommandThatHasWaitedTooLongIsRejectedBeforeItsDeadlineAndNeverApplied() {
    blockHandlers();
    long deadline = time.now() + options.getRequestTimeout() / 2;
    Future<Answer> late = send(keyed("late", "b"), deadline - time.now());
    Future<Answer> inTime = send("c");
    passToDeadline();
    assertTrue(time.now() < deadline);
    assertRejected(Reason.OVERLOADED, late);
    applyAll();
    assertEquals(List.of("ac"), results(List.of(inTime)));
  }

  @Test
  void aLateCommandDoesNotTimeOutUnnoticedBehindACommandWithMoreTime() {
    blockHandlers();
    send("b");
    assertRejected(Reason.OVERLOADED, send(keyed("late", "c"), 1));
    applyAll();
    assertEquals("ab", ledger.committed());
  }

  /** If the resent copy had its own place in the queue, it could be applied after the original was rejected. */
  @Test
  void aResentCommandSharesTheRejectionOfItsWaitingOriginal() {
    blockHandlers();
    Future<Answer> original = forward("key", "b");
    time.pass(options.getRequestTimeout() / 2);
    Future<Answer> other = forward("key", "c");
    Future<Answer> copy = forward("key", "b");
    passToDeadline();
    assertRejected(Reason.OVERLOADED, original);
    assertRejected(Reason.OVERLOADED, copy);
    Future<Answer> afterTheRejection = forward("key", "b");
    applyAll();
    assertEquals(List.of("ac"), results(List.of(other)), "another command with that key has its own outcome");
    assertEquals(Answer.Kind.REUSED, afterTheRejection.result().kind());
  }

  @Test
  void aStopRejectsTheCommandsThatAreNotInTheLog() {
    Future<Answer> logged = blockHandlers();
    Future<Answer> queued = send("b");
    Future<Answer> batched = Future.future(caller -> router.perform(time.now(), keyed("key", "c"), caller));
    assertEquals(3, router.open());
    router.abandon("the server stops");
    assertInstanceOf(UnknownOutcomeException.class, logged.cause());
    assertRejected(Reason.STOPPED, queued);
    assertRejected(Reason.STOPPED, batched);
    assertEquals(0, router.open());
  }

  /** Each command is one byte, but its result contains the whole state. */
  @Test
  void uncommittedTransactionsDoNotGrowWithoutBound() {
    applyAll();
    send("x".repeat(300 << 10));
    List<Future<Answer>> burst = burst(10);
    int uncommitted = ledger.uncommittedTransactions();
    assertTrue(uncommitted < burst.size(), () -> uncommitted + " transactions");
    applyNext();
    assertTrue(ledger.handled().size() > uncommitted, "an applied transaction makes room");
    applyAll();
    assertTrue(burst.stream().allMatch(Future::succeeded));
  }

  @Test
  void theLargestOutcomeFitsIntoAnEntry() {
    applyAll();
    send("largest");
    Buffer entry = core.appliedState().inMemory(core.lastIndex()).orElseThrow().get(0).data();
    int bytes = Envelope.read(entry).orElseThrow().command().length();
    assertTrue(bytes <= options.getMaxCommandBytes(), () -> bytes + " bytes");
  }

  @Test
  void aStopRejectsACommandWhoseEntryWasVoid() {
    applyAll();
    machine.passOver(List.of(core.lastIndex() + 1));
    send("a");
    Future<Answer> voided = send("b");
    send("c");
    applyNext();
    applyNext();
    router.abandon("the server stops");
    assertRejected(Reason.STOPPED, voided);
    assertEquals(0, router.open());
  }

  @Test
  void aFormerLeaderThatCannotForwardItsWaitingCommandsRejectsThemAll() {
    options.setMaxHops(0).setMaxPendingRequests(1);
    blockHandlers();
    List<Future<Answer>> waiting = burst(ForwardingWindow.capacity(options) + 1);
    bench.append(core.term() + 1, "b", 1, 1, 1);
    router.beforeTurn();
    waiting.forEach(each -> assertInstanceOf(RejectedException.class, each.cause()));
  }

  /** The log may contain the same command, accepted by a leader whose newer version could read it. */
  @Test
  void aNewLeaderRefusesAnUnreadableCommandOnlyOnceItHasAppliedItsLog() {
    assertRejected(Reason.NO_LEADER, sendToReplaying("garbage"));
    Future<Answer> readable = sendToReplaying("a");
    applyAll();
    assertEquals(List.of("a"), results(List.of(readable)));
    assertEquals(Answer.Kind.FAILED, sendToReplaying("garbage").result().kind());
  }

  private Future<Answer> sendToReplaying(String command) {
    return send(new Envelope.Writer("replaying").plain(Buffer.buffer(command)), options.getRequestTimeout());
  }

  private static Envelope numbered(String machine, long number, String command) {
    return new Envelope.Writer(machine).numbered(new SessionId(1, 2), number, 1, 0, 600_000, Buffer.buffer(command));
  }

  private Future<Answer> sendOrdered(String machine, long number, String command) {
    return send(numbered(machine, number, command).ordered(number - 1, false), options.getRequestTimeout());
  }

  private Future<Answer> sendOrdered(long number, String command) {
    return sendOrdered("", number, command);
  }

  private static void assertOvertaken(Future<Answer> outcome) {
    assertEquals(OverloadCause.OVERTAKEN, assertInstanceOf(RejectedException.class, outcome.cause()).overloadCause());
  }

  @Test
  void anEarlyCommandWaitsForItsPredecessorAndDelaysNoOtherSender() {
    applyAll();
    Future<Answer> second = sendOrdered(2, "b");
    send("x");
    sendOrdered(1, "a");
    applyAll();
    assertEquals(List.of("xab"), results(List.of(second)));
  }

  @Test
  void anEarlyCommandIsRejectedAfterAnElectionTimeoutAndCanBeSentAgain() {
    applyAll();
    Future<Answer> early = sendOrdered(2, "b");
    assertTrue(router.deadline() <= time.now() + options.getMaxElectionTimeout());
    passToDeadline();
    assertRejected(Reason.NO_LEADER, early);
    assertEquals(0, router.open());
    List<Future<Answer>> again = List.of(sendOrdered(1, "a"), sendOrdered(2, "b"));
    applyAll();
    assertEquals(List.of("a", "ab"), results(again));
  }

  /** In a transport with few connections, the retry of the missing command is queued behind the later commands. */
  @Test
  void theCommandsBehindAnOverdueGapAreRejectedAtOnceUntilTheSenderBeginsAgain() {
    applyAll();
    Future<Answer> early = sendOrdered(2, "b");
    passToDeadline();
    assertRejected(Reason.NO_LEADER, early);
    assertRejected(Reason.NO_LEADER, sendOrdered(3, "c"));
    assertRejected(Reason.NO_LEADER, sendOrdered(4, "d"));
    List<Future<Answer>> again =
      List.of(sendOrdered(2, "b"), sendOrdered(1, "a"), sendOrdered(4, "d"), sendOrdered(3, "c"));
    applyAll();
    assertEquals(List.of("ab", "a", "abcd", "abc"), results(again));
  }

  @Test
  void aCommandThatItsHandlerRejectsLeavesNoGapAndItsRetryIsLate() {
    applyAll();
    assertRejected(Reason.OVERLOADED, sendOrdered(1, "later"));
    assertEquals(Answer.Kind.FAILED, sendOrdered(2, "garbage").result().kind());
    Future<Answer> third = sendOrdered(3, "c");
    assertOvertaken(sendOrdered(1, "a"));
    Future<Answer> copy = sendOrdered(3, "c");
    applyAll();
    assertOvertaken(sendOrdered(1, "a"));
    assertEquals(List.of("c", "c"), results(List.of(third, copy)));
  }

  @Test
  void aCommandWhoseEntryWasVoidKeepsItsPlace() {
    applyAll();
    machine.passOver(List.of(core.lastIndex() + 1));
    send("skipped");
    List<Future<Answer>> voided = List.of(sendOrdered(1, "a"), sendOrdered(2, "b"));
    applyNext();
    Future<Answer> third = sendOrdered(3, "c");
    applyAll();
    assertEquals(List.of("a", "ab"), results(voided));
    assertEquals(List.of("abc"), results(List.of(third)));
  }

  @Test
  void anOrderedCommandWaitsUntilTheLeaderHasAppliedItsLog() {
    long inherited = core.lastIndex();
    Future<Answer> first = sendOrdered("replaying", 1, "a");
    assertEquals(inherited, core.lastIndex());
    applyAll();
    assertEquals(List.of("a"), results(List.of(first)));
  }

  /** A client cannot tell which commands are urgent, so they have numbers like the others. */
  @Test
  void anUrgentCommandNeitherWaitsForAGapNorMakesAnEarlierCommandLate() {
    applyAll();
    Future<Answer> urgent = sendOrdered("replaying", 2, "urgent");
    applyAll();
    assertTrue(urgent.succeeded());
    Future<Answer> third = sendOrdered("replaying", 3, "c");
    applyAll();
    assertFalse(third.isComplete());
    Future<Answer> first = sendOrdered("replaying", 1, "a");
    applyAll();
    assertEquals(List.of("a", "c"), results(List.of(first, third)));
  }

  @Test
  void commandsWithoutTheMarkAreAppliedAsTheyArrive() {
    applyAll();
    List<Future<Answer>> outcomes = List.of(send(numbered("", 7, "a"), options.getRequestTimeout()),
      send(numbered("", 3, "b"), options.getRequestTimeout()));
    applyAll();
    assertEquals(List.of("a", "ab"), results(outcomes));
  }

  @Test
  void aFormerLeaderRejectsItsEarlyCommands() {
    applyAll();
    Future<Answer> early = sendOrdered(2, "b");
    bench.append(core.term() + 1, "b", 1, 1, 1);
    router.beforeTurn();
    assertRejected(Reason.NO_LEADER, early);
  }

  /** A state machine whose commands are in the log. */
  private final class Replaying implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.toString().equals("urgent");
    }

    @Override
    public Optional<Codec<?>> commandCodec() {
      return ledger.commandCodec();
    }
  }
}
