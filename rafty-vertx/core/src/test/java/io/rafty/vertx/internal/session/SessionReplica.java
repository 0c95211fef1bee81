package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * Drives the {@link SessionMachine} of one server as a node does: with batches, snapshots, restarts, failures and
 * repairs. Each answer and each state is compared with an {@link ExpectedLog}.
 */
final class SessionReplica {

  /** Results up to this size are never withheld. */
  private static final int SMALL_RESULT_BYTES = 1024;

  /**
   * A snapshot, which is complete once its source is closed.
   *
   * @param unknown the commands whose results may be missing in it
   * @param origin  the entry after which its checksum begins
   */
  private record Snapshot(int index, boolean isWhole, ChunkSource source, Buffer bytes, BitSet unknown, int version,
                          int origin) {
  }

  private final ExpectedLog log;
  private final SplittableRandom random;
  private final StatePairs<SessionStates.Step> pairs;
  private final List<Snapshot> wholeSnapshots;
  private final Map<String, HashMachine.Storage> storages = new TreeMap<>();
  private final Map<String, HashMachine> machines = new TreeMap<>();
  private final Map<String, Long> startedWith = new TreeMap<>();
  private final Deque<Runnable> completions = new ArrayDeque<>();
  private SessionMachine machine;
  private Optional<Snapshot> stored = Optional.empty();
  private Optional<Snapshot> open = Optional.empty();
  /** The commands whose results this server has never had. */
  private BitSet unknown = new BitSet();
  private int version;
  private int origin;
  private long resultRoom;
  private int applied;
  /** The last entry that the session table has seen. During a batch, it is greater than {@link #applied}. */
  private int collected;

  private SessionReplica(ExpectedLog log, SplittableRandom random, StatePairs<SessionStates.Step> pairs,
                         List<Snapshot> wholeSnapshots) {
    this.log = log;
    this.random = random;
    this.pairs = pairs;
    this.wholeSnapshots = wholeSnapshots;
    log.kinds.keySet().forEach(name -> storages.put(name, new HashMachine.Storage()));
  }

  /** Lets three servers apply a random log. Each may get the snapshots of the servers before it. */
  static void runCluster(long seed, StatePairs<SessionStates.Step> pairs) {
    SplittableRandom random = new SplittableRandom(seed);
    ExpectedLog log = RandomSessionLog.draw(random, 500);
    List<Snapshot> wholeSnapshots = new ArrayList<>();
    for (int server = 0; server < 3; server++) {
      SessionReplica replica = new SessionReplica(log, random, pairs, wholeSnapshots);
      try {
        replica.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ", server " + server + ", after entry " + replica.applied + ", with "
          + log.kinds + " and " + log.limits + ": " + e, e);
      }
    }
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private void run() {
    int stepsPerEvent = oneIn(2) ? 6 : 25;
    start(false);
    // the limit ensures progress, although a restart may go back to the first entry
    for (int events = 0; applied < log.lastIndex(); ) {
      if (events < 40 && oneIn(stepsPerEvent)) {
        events++;
        event();
      } else {
        applyNext();
      }
      checkState();
    }
    finishSnapshot();
  }

  private void event() {
    switch (random.nextInt(10)) {
      case 0, 1 -> restart();
      case 2, 3 -> install();
      case 4 -> machines.values().forEach(each -> each.failsNext = oneIn(2));
      default -> beginSnapshot();
    }
  }

  private void restart() {
    checkThatCheckedGarbageStopsTheServer();
    start(oneIn(6));
  }

  /** Starts a new process. In a repair, the snapshot of another server replaces all that this server has. */
  private void start(boolean repairs) {
    open = Optional.empty();
    completions.clear();
    version = oneIn(6) ? 1 : RandomSessionLog.NEWEST_VERSION;
    log.kinds.forEach((name, kind) -> {
      if (oneIn(2)) {
        storages.get(name).loseUnsyncedStates(random);
      }
      Executor executor = oneIn(2) ? completions::add : Runnable::run;
      machines.put(name, HashMachine.create(kind, version, storages.get(name), executor));
      startedWith.put(name, machines.get(name).storage.newest().index());
    });
    StateMachines all = StateMachines.of(machines.get(""));
    for (String name : machines.keySet()) {
      all = name.isEmpty() ? all : all.with(name, machines.get(name));
    }
    long heap = oneIn(2) ? 200_000 : 1 << 30;
    resultRoom = HeapShare.RESULTS.of(heap);
    machine = SessionMachine.of(all).limitedTo(log.limits).compared(true).inHeap(heap);
    machine.passOver(log.skipped);
    await(machine.lastApplied());
    applied = 0;
    collected = 0;
    origin = 0;
    unknown = new BitSet();
    stored.ifPresent(this::restore);
    if (repairs) {
      repair();
    }
    machine.started();
  }

  private void repair() {
    if (!wholeSnapshots.isEmpty()) {
      machine.forget();
      startedWith.replaceAll((name, index) -> 0L);
      stored = Optional.of(wholeSnapshots.get(random.nextInt(wholeSnapshots.size())));
      restore(stored.get());
    }
  }

  /** Gets the snapshot of a leader. The process may end when it has stored the snapshot, but not yet restored it. */
  private void install() {
    List<Snapshot> later = wholeSnapshots.stream()
      .filter(snapshot -> snapshot.index > applied && snapshot.index < applied + 60).toList();
    if (later.isEmpty()) {
      return;
    }
    stored = Optional.of(later.get(random.nextInt(later.size())));
    if (oneIn(4)) {
      start(false);
      return;
    }
    restore(stored.get());
    // the leader's checksum vouches only for the leader's state, so even a state without later changes is replaced
    machines.forEach((name, each) -> assertEquals(Math.max(applied, startedWith.get(name)),
      each.storage.newest().index(), () -> "the index of the state of '" + name + "'"));
  }

  private void restore(Snapshot snapshot) {
    int pieceBytes = snapshot.bytes.length() < 4000 && oneIn(2) ? 1 + random.nextInt(40) : 1 + random.nextInt(70_000);
    await(machine.restore(snapshot.index, new Pieces(snapshot.bytes, pieceBytes)));
    finishSnapshot();
    machine.restored(snapshot.bytes.length());
    applied = snapshot.index;
    collected = applied;
    unknown = (BitSet) snapshot.unknown.clone();
    origin = snapshot.version == version ? snapshot.origin : applied;
    assertEquals(snapshot.isWhole, machine.restoredWhole());
    log.skipped.forEach(index -> assertEquals(index > applied, machine.notedSkip(index).isPresent()));
  }

  private void beginSnapshot() {
    finishSnapshot();
    if (applied == 0 || isOutdated() || machine.machines().isAheadOf(applied)) {
      return;
    }
    boolean isWhole = !machine.machines().syncs() || oneIn(2);
    List<Long> skips = log.skipped.stream().filter(index -> index > applied).toList();
    ChunkSource source = await(machine.snapshot(applied, isWhole, skips, applied)).orElseThrow();
    open = Optional.of(new Snapshot(applied, isWhole, source, Buffer.buffer(), (BitSet) unknown.clone(), version,
      origin));
  }

  private void finishSnapshot() {
    while (open.isPresent()) {
      readSnapshot(open.get());
    }
  }

  /** Reads one chunk. The snapshot may lack the results that the server has dropped since the snapshot began. */
  private void readSnapshot(Snapshot snapshot) {
    Optional<Buffer> chunk = snapshot.source.next().result();
    if (chunk.isPresent()) {
      snapshot.bytes.appendBuffer(chunk.get());
      return;
    }
    open = Optional.empty();
    IntStream.rangeClosed(1, snapshot.index).filter(index -> log.sessions.isDispensable(index, collected))
      .forEach(snapshot.unknown::set);
    SessionTable table = TableSnapshot.read(snapshot.index, ChunkSource.of(snapshot.bytes),
      SessionTable.Limits.STANDARD).result().sessions();
    assertEquals(log.at(snapshot.index).tableHash(), SessionModel.hash(table),
      () -> "the sessions in the snapshot of entry " + snapshot.index);
    long bytes = table.frozen().stream().mapToLong(Session::bytes).sum();
    assertTrue(bytes <= log.limits.answerBytes(), () -> "the results in a snapshot have " + bytes + " bytes");
    assertEquals(snapshot.isWhole, SessionMachine.canRestore(snapshot.bytes, true));
    if (stored.isEmpty() || stored.get().index <= snapshot.index) {
      stored = Optional.of(snapshot);
    }
    if (snapshot.isWhole) {
      wholeSnapshots.add(snapshot);
    }
    snapshot.source.close();
  }

  private <T> Future<T> finish(Future<T> future) {
    while (!future.isComplete()) {
      if (open.isPresent() && (completions.isEmpty() || oneIn(4))) {
        readSnapshot(open.get());
      } else {
        assertTrue(!completions.isEmpty(), "a call never completes");
        completions.remove().run();
      }
    }
    return future;
  }

  private <T> T await(Future<T> future) {
    if (finish(future).failed()) {
      throw new AssertionError("failed without a fault: " + future.cause(), future.cause());
    }
    return future.result();
  }

  private static <T> Future<T> attempt(Callable<Future<T>> call) {
    try {
      return call.call();
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  private void applyNext() {
    if (open.isPresent() && oneIn(6)) {
      readSnapshot(open.get());
    }
    ExpectedLog.Entry next = log.at(applied + 1);
    if (next.entry().type() == EntryType.NO_OP) {
      machine.commandCheck().onEntryWithoutCommand(next.entry());
      collected = ++applied;
      return;
    }
    checkRefusalBeforeTheLog(next);
    int last = Math.min(log.lastIndex(), applied + 1 + random.nextInt(oneIn(3) ? 40 : 5));
    EncodedEntryList entries = EncodedEntryList.of(IntStream.rangeClosed(applied + 1, last)
      .mapToObj(index -> log.at(index).entry()).toList());
    long boundary = applied + random.nextInt(60);
    boolean isSnapshotOpen = open.isPresent();
    Optional<StateMachineApplyBatch> batch = machine.collect(entries, 0, (run, index) -> index == boundary);
    collected = applied + batch.map(StateMachineApplyBatch::size).orElse(1);
    assertTrue(boundary <= applied + 1 || boundary > collected, "a batch has passed its boundary");
    Future<?> call = batch.isPresent() ? attempt(batch.get()::apply)
      : attempt(() -> machine.apply(entries.runAt(0), applied + 1));
    boolean isLate = !call.isComplete();
    if (finish(call).failed()) {
      recover(call.cause());
      return;
    }
    List<Answer> answers = batch.map(StateMachineApplyBatch::finish).orElseGet(() -> List.of((Answer) call.result()));
    machine.settle();
    long largeResults = 0;
    for (Answer answer : answers) {
      ExpectedLog.Entry entry = log.at(++applied);
      if (entry.original() == applied && entry.answer().length() > SMALL_RESULT_BYTES) {
        largeResults += entry.answer().length();
      }
      checkAnswer(entry, answer, largeResults > Math.max(resultRoom, entry.answer().length()));
      pairs.observe(new SessionStates.Step(machine, applied, entry.entry().data(), answer,
        entry.original() > 0 && entry.original() < applied, batch.isPresent(), isLate, isSnapshotOpen));
    }
  }

  private boolean isOutdated() {
    return log.at(applied).machines().values().stream().anyMatch(each -> each.version() > version);
  }

  private void recover(Throwable failure) {
    boolean isExpected = failure instanceof OutdatedServerException ? isOutdated()
      : "injected failure".equals(failure.getMessage());
    if (!isExpected) {
      throw new AssertionError("failed without a fault: " + failure, failure);
    }
    // the snapshot began before the failure, so the failure must leave no trace in it
    finishSnapshot();
    if (wholeSnapshots.isEmpty() || isOutdated() || oneIn(2)) {
      start(false);
    } else {
      machines.values().forEach(each -> each.failsNext = false);
      await(machine.stored());
      repair();
    }
  }

  private void checkAnswer(ExpectedLog.Entry entry, Answer answer, boolean isBatchFull) {
    int original = entry.original();
    boolean isNew = original == applied;
    if (isNew && !log.skipped.contains((long) applied)
      && applied <= startedWith.get(entry.command().orElseThrow().machine())) {
      assertEquals(Answer.FORGOTTEN.toBuffer(), answer.toBuffer(), "the answer to a command in the database");
      unknown.set(applied);
      origin = applied;
    } else if (isNew && isBatchFull && entry.answer().length() > SMALL_RESULT_BYTES
      && answer.kind() == Answer.Kind.FORGOTTEN) {
      unknown.set(applied);
    } else if (isNew || answer.kind() != Answer.Kind.FORGOTTEN
      || !(unknown.get(original) || log.sessions.isDispensable(original, collected))) {
      assertTrue(entry.answer().toBuffer().equals(answer.toBuffer()), () -> entry.command() + " has got "
        + describe(answer) + " instead of " + describe(entry.answer()) + " from entry " + original);
      assertEquals(entry.answer() == Answer.VOID, answer == Answer.VOID);
    }
  }

  private static String describe(Answer answer) {
    return answer == Answer.VOID ? "VOID" : answer.kind() + " of " + answer.length() + " bytes";
  }

  private void checkState() {
    ExpectedLog.Entry last = log.at(applied);
    assertEquals(last.time(), machine.time(), "the cluster time");
    assertEquals(isOutdated(), machine.machines().outdated().isPresent(), "the code is outdated");
    machines.forEach((name, each) -> {
      long index = Math.max(applied, startedWith.get(name));
      assertEquals(log.at(index).machines().get(name).hash(), each.hash(), () -> "the state of '" + name + "'");
      assertEquals(last.machines().get(name).version(), machine.machines().reached(name), "the reached version");
    });
    assertEquals(startedWith.values().stream().anyMatch(index -> index > applied),
      machine.machines().isAheadOf(applied), "a database is ahead");
    assertEquals(origin, machine.checksum().orElseThrow().save().origin(), "the origin of the checksum");
    assertEquals(last.outcomeSum() - log.at(origin).outcomeSum(), machine.checksum().orElseThrow().save().sum(),
      "the checksum of the outcomes");
  }

  /** A leader that cannot decode a command must not report a rejection if an earlier leader has applied it. */
  private void checkRefusalBeforeTheLog(ExpectedLog.Entry next) {
    if (next.earlierCopy() == 0 || !machine.commandCheck().hasOpened(next.entry().term())) {
      return;
    }
    ExpectedLog.Command command = next.command().orElseThrow();
    if (!command.text().equals(HashMachine.GARBAGE) && next.earlierCopy() < next.termStart()) {
      machines.get(command.machine()).decodesNothing = true;
      Answer answer = machine.commandCheck().refusal(command.envelope()).orElseThrow();
      machines.get(command.machine()).decodesNothing = false;
      assertTrue(answer.kind() == Answer.Kind.FORGOTTEN
        || answer.toBuffer().equals(log.at(next.earlierCopy()).answer().toBuffer()),
        () -> command + " was applied as entry " + next.earlierCopy() + ", but has got " + describe(answer));
    }
  }

  /** A command that the leader has decoded comes from a newer version. The process must end after this check. */
  private void checkThatCheckedGarbageStopsTheServer() {
    machines.forEach((name, each) -> {
      if (log.at(applied).machines().get(name).isChecked() && log.kinds.get(name) != HashMachine.Kind.TRANSACTIONS) {
        open = Optional.empty();
        each.failsNext = false;
        Buffer garbage = new Envelope.Writer(name).plain(Buffer.buffer(HashMachine.GARBAGE)).toBuffer();
        LogEntry entry = new LogEntry(log.lastIndex() + 1, 1, EntryType.COMMAND, garbage);
        Optional<StateMachineApplyBatch> batch = machine.collect(EncodedEntryList.of(List.of(entry)), 0,
          (run, index) -> false);
        Future<?> call = batch.isPresent() ? attempt(batch.get()::apply)
          : attempt(() -> machine.apply(entry.index(), garbage));
        assertInstanceOf(OutdatedServerException.class, finish(call).cause(), name);
      }
    });
  }
}
