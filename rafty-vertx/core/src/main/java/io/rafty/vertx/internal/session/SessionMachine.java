package io.rafty.vertx.internal.session;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.rafty.vertx.internal.storage.entries.LogEntryEncoder;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.spi.EntryType;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Passes each command of a session or key to the application's state machine only once, and repeats the answer when the
 * command comes again (dissertation, section 6.3). Commands arrive in envelopes. Each snapshot contains the sessions,
 * followed by the state of the application.
 */
public final class SessionMachine implements StateMachine {

  /** Says where a batch must end. */
  public interface Boundary {
    boolean isBefore(EncodedEntryRange run, long index);
  }

  private static final int MAX_BATCH_BYTES = 4 << 20;

  private final Machines machines;
  private final CommandVersionCheck commandCheck;
  private final OutcomeChecksumRecorder outcomes = new OutcomeChecksumRecorder();
  /** The application; empty for a witness. */
  private final Optional<String> application;
  private final EnvelopeHead head = new EnvelopeHead();
  private SessionTable table = new SessionTable(SessionTable.Limits.STANDARD);
  private Optional<Runnable> unsettled = Optional.empty();
  private Optional<Runnable> unrecorded = Optional.empty();
  /** The batch that takes the commands at the moment, instead of the state machine. */
  private Optional<StateMachineApplyBatch> collecting = Optional.empty();
  private AdaptiveBatchSize batchSize = new AdaptiveBatchSize(HeapShare.RESULTS.bytes());
  private boolean running;
  private long restoredBytes;
  private boolean restoredWhole = true;
  private List<Long> skipped = List.of();
  private LongConsumer passedOver = index -> { };
  private SnapshotAttributes restoredNotes = new SnapshotAttributes(0);
  private long commands;
  /** The time of a restored snapshot, which a leader may need before the next command puts its sessions in force. */
  private volatile long restoredTime;

  private SessionMachine(Machines machines, Optional<String> application) {
    this.machines = machines;
    this.commandCheck = new CommandVersionCheck(machines, this::sessions);
    this.application = application;
  }

  /** Creates the machine in front of state machines that answer on the caller's thread. */
  public static SessionMachine of(StateMachines machines) {
    return of(machines, Runnable::run);
  }

  /** The same for those of a node. {@code onContext} runs a task on its thread. */
  public static SessionMachine of(StateMachines machines, Consumer<Runnable> onContext) {
    return new SessionMachine(new Machines(machines, onContext), Optional.of(Optional.ofNullable(
      machines.byName().get(StateMachines.UNNAMED)).map(StateMachine::application).orElse("")));
  }

  /** Creates the machine of a witness, which has no state and receives the commands for all {@code machines}. */
  public static SessionMachine ofWitness(StateMachines machines, StateMachine witness) {
    return new SessionMachine(new Machines(machines, witness), Optional.empty());
  }

  @Override
  public String application() {
    return kinds().introduction(application.orElse(""));
  }

  /** Whether a new server runs the same application. Witnesses run none. */
  public boolean accepts(JoinRequest request) {
    return request.witness() || application.isEmpty() || kinds().accepts(application.get(), request.application());
  }

  /** The kinds of the services. */
  public KindMismatchDetector kinds() {
    return new KindMismatchDetector(machines);
  }

  /** The current table. A restore replaces it. */
  public SessionTable sessions() {
    return table;
  }

  /** Lets tests reach the limits of the table with few commands. Called before the first command. */
  SessionMachine limitedTo(SessionTable.Limits limits) {
    table = new SessionTable(limits);
    return this;
  }

  /** The cluster's time, as of the last entry applied here. */
  public long time() {
    return Math.max(table.time(), restoredTime);
  }

  /** True if an entry with that time would remove stored results, or digests of keys. */
  public boolean hasExpiredSessionsAt(long clusterMillis) {
    return table.hasExpiredAt(clusterMillis);
  }

  /** True if results are still stored that were last used before that time. */
  public boolean hasSessionsUnusedSince(long clusterMillis) {
    return table.hasUnusedSince(clusterMillis);
  }

  /**
   * Sets which entries operators have decided to skip. They never reach the state machine. Each is answered as if the
   * state machine had rejected it, so a caller that repeats the command gets the same answer.
   */
  public void passOver(List<Long> decided) {
    skipped = decided;
  }

  /** Sets who learns of each entry that was passed over. */
  public void onPassedOver(LongConsumer listener) {
    passedOver = listener;
  }

  /** A commit index that includes the decision to skip an entry, if the restored snapshot has noted that decision. */
  public OptionalLong notedSkip(long index) {
    return restoredNotes.get(SnapshotAttributes.SKIPS + index);
  }

  /** Changes whenever commands are applied, or the state is replaced. */
  public long commands() {
    return commands;
  }

  /** The application's state machines. */
  public Machines machines() {
    return machines;
  }

  /** Sets whether a checksum of all outcomes is computed. Called before the node starts. */
  public SessionMachine compared(boolean on) {
    outcomes.compare(on, machines.versions());
    return this;
  }

  /** Sets the size of the heap, of which the results of a batch get their share. Called before the node starts. */
  public SessionMachine inHeap(long heap) {
    batchSize = new AdaptiveBatchSize(HeapShare.RESULTS.of(heap));
    return this;
  }

  /** The checksum of all outcomes; empty if none is computed. */
  public Optional<CommandOutcomeChecksum> checksum() {
    return outcomes.checksum();
  }

  /** The node has started: any further snapshot to restore is a leader's. */
  public void started() {
    running = true;
  }

  /** The check of commands before the log. */
  public CommandVersionCheck commandCheck() {
    return commandCheck;
  }

  /** The cluster's time in the envelope of an entry. */
  public long timeOf(EncodedEntryRange run, long index) {
    return head.of(run, index).valid() ? head.time() : 0;
  }

  /**
   * Begins a batch with the entries from a position on, if the first is for a state machine that takes batches.
   *
   * @param ends true for an entry before which the batch must end
   */
  public Optional<StateMachineApplyBatch> collect(EncodedEntryList entries, int from, Boundary ends) {
    Optional<String> name = machineOf(entries.runAt(from), entries.firstIndex() + from);
    Optional<ManagedStateMachine> slot = name.filter(machines::has).map(machines::get);
    if (slot.isEmpty() || !(slot.get().machine() instanceof BatchStateMachine machine)) {
      return Optional.empty();
    }
    StateMachineApplyBatch batch = new StateMachineApplyBatch(slot.get(), machine, outcomes, batchSize);
    collecting = Optional.of(batch);
    long bytes = 0;
    for (int position = from; position < entries.size(); position++) {
      EncodedEntryRange run = entries.runAt(position);
      long index = entries.firstIndex() + position;
      if (batch.size() > 0 && (batch.size() == batchSize.commands() || bytes > MAX_BATCH_BYTES
        || ends.isBefore(run, index) || !machineOf(run, index).equals(name))) {
        break;
      }
      bytes += run.length(index);
      batch.entry(apply(run, index).result());
    }
    collecting = Optional.empty();
    return Optional.of(batch);
  }

  private Optional<String> machineOf(EncodedEntryRange run, long index) {
    return run.type() == EntryType.COMMAND && head.of(run, index).valid()
      ? Optional.of(head.machine(run.memory().buffer())) : Optional.empty();
  }

  @Override
  public Future<Buffer> apply(long index, Buffer data) {
    return apply(LogEntryEncoder.commands(index, 1, List.of(EntryPayload.of(data))).run(0), index)
      .map(Answer::toBuffer);
  }

  /** Applies the command of an entry. */
  public Future<Answer> apply(EncodedEntryRange run, long index) {
    settle();
    Buffer data = run.memory().buffer();
    boolean isValid = head.of(run, index).valid();
    if (!skipped.isEmpty() && skipped.contains(index)) {
      passedOver.accept(index);
    } else if (isValid && head.kind() == Envelope.PLAIN && head.machine(data).equals(FormatSwitch.MACHINE)) {
      table.switchFormats(index);
      commandCheck.onEntryWithoutCommand(run.entry(index));
      return Future.succeededFuture(Answer.EMPTY);
    }
    commands++;
    if (!isValid) {
      return Future.succeededFuture(Answer.of(Answer.Kind.MALFORMED));
    }
    if (head.kind() == Envelope.PLAIN && head.machine(data).equals(MigratedCommand.MACHINE)) {
      return MigratedCommand.decode(head.command(data)).map(migrated -> asDecided(index, migrated))
        .orElseGet(() -> Future.succeededFuture(Answer.of(Answer.Kind.MALFORMED)));
    }
    if (head.kind() == Envelope.PLAIN && head.machine(data).equals(NumberFloor.MACHINE) && !skipped.contains(index)) {
      machines.raiseNumbers(index, NumberFloor.decode(head.command(data)));
      table.requireFormat3();
      return Future.succeededFuture(Answer.EMPTY);
    }
    table.advance(head.time());
    if (head.kind() == Envelope.PLAIN && head.machine(data).equals(KeyDigests.MACHINE) && !skipped.contains(index)) {
      // a witness decides nothing by keys, and its heap may be too small for their digests
      if (!machines.isStateless()) {
        table.keepDigests();
      }
      return Future.succeededFuture(Answer.EMPTY);
    }
    if (head.isTransaction(data)) {
      return transaction(index, run.memory());
    }
    return head.kind() == Envelope.PLAIN ? through(index, run.memory()) : once(index, run.memory(), Optional.empty());
  }

  /** A void entry must leave no trace in the sessions, because its command is evaluated again. */
  private Future<Answer> transaction(long index, ArrayBackedBuffer run) {
    if (machines.isStateless()) {
      return Future.succeededFuture(Answer.EMPTY);
    }
    if (skipped.contains(index)) {
      return through(index, run);
    }
    ManagedStateMachine slot = transactionSlot(run);
    if (!slot.isTransactional()) {
      throw slot.wrongKind();
    }
    slot.requireVersion();
    TransactionEntry entry = TransactionEntry.read(run, head.commandStart(), head.end(),
      head.kind() == Envelope.KEYED);
    if (entry.answer().isPresent() && entry.predecessor() != slot.lastTransaction()) {
      return Future.succeededFuture(Answer.VOID);
    }
    if (head.kind() != Envelope.PLAIN) {
      return once(index, run, Optional.of(entry));
    }
    return entry.answer().isPresent() ? commit(index, run, entry) : Future.succeededFuture(Answer.VOID);
  }

  private ManagedStateMachine transactionSlot(ArrayBackedBuffer run) {
    return machines.get(head.transactionalMachine(run.buffer()));
  }

  private Future<Answer> commit(long index, ArrayBackedBuffer run, TransactionEntry entry) {
    ManagedStateMachine slot = transactionSlot(run);
    Answer answer = entry.answer().orElseThrow();
    slot.applyWrites(index, table.time(), entry.writes());
    outcomes.record(slot, index, answer, false);
    return Future.succeededFuture(answer);
  }

  /** Does with a migrated command what the release that accepted it has done. */
  private Future<Answer> asDecided(long index, MigratedCommand migrated) {
    table.advanceFully(head.time());
    migrated.key().ifPresent(key -> table.forget(key.id()));
    if (migrated.command().isEmpty()) {
      return Future.succeededFuture(Answer.FORGOTTEN);
    }
    Buffer command = migrated.command().get();
    Future<Answer> answer = through(index, StateMachines.UNNAMED, ArrayBackedBuffer.of(command), 0, command.length());
    return migrated.key().map(key -> table.begin(key, SessionId.digest(command.getBytes()).getLong(0)))
      .map(session -> remember(session, 1, index, answer)).orElse(answer);
  }

  /**
   * Applies a command unless its session has an answer for its number already, or the command is older than what the
   * session may have forgotten.
   */
  private Future<Answer> once(long index, ArrayBackedBuffer run, Optional<TransactionEntry> transaction) {
    long number = head.number();
    long digest = transaction.isPresent() ? transaction.get().digest()
      : head.kind() == Envelope.KEYED ? head.digest(run.buffer()) : 0;
    Optional<Session> known = table.use(head.sessionHigh(), head.sessionLow());
    if (known.isPresent()) {
      table.forgetBelow(known.get(), head.lowest());
      Optional<Answer> before = known.get().answer(number);
      if (before.isPresent()) {
        return Future.succeededFuture(known.get().digest() == digest ? before.get() : reused(known.get(), index));
      }
    } else if (head.kind() == Envelope.KEYED && table.digests().renew(head.session(), table.time())) {
      return Future.succeededFuture(Answer.FORGOTTEN);
    }
    if (head.since() < floorOf(known)) {
      return Future.succeededFuture(Answer.expired(index));
    }
    if (transaction.isPresent() && transaction.get().answer().isEmpty()) {
      return Future.succeededFuture(Answer.VOID);
    }
    Session session = known.isPresent() ? known.get()
      : table.begin(head.session(), head.timeout(), digest, head.lowest());
    return remember(session, number, index,
      transaction.isPresent() ? commit(index, run, transaction.get()) : through(index, run));
  }

  private Future<Answer> remember(Session session, long number, long index, Future<Answer> answer) {
    if (answer.succeeded()) {
      table.keep(session, number, index, answer.result());
      if (collecting.isPresent()) {
        collecting.get().whenAnswered(answer.result(), given -> table.replace(session, number, answer.result(), given));
      }
    } else {
      unsettled = unlessFailed(answer, () -> table.keep(session, number, index, answer.result()));
    }
    return answer;
  }

  /** A command at which the state machine has failed has no answer to store, but a repair still calls settle(). */
  private static Optional<Runnable> unlessFailed(Future<Answer> answer, Runnable store) {
    return Optional.of(() -> {
      if (!answer.failed()) {
        store.run();
      }
    });
  }

  /** The answer to a command whose key belongs to another command. */
  private Answer reused(Session key, long index) {
    if (head.since() < key.floor()) {
      // the key was forgotten after this command was first sent, so it is unknown whether the command was applied
      return Answer.expired(index);
    }
    // a delayed copy of the rejected command must not count as new once the key is forgotten
    key.answeredAt(index);
    return Answer.of(Answer.Kind.REUSED);
  }

  /**
   * Whether the data can be the beginning of a snapshot or, if {@code all} is true, a complete one. Wrong data from a
   * faulty sender must not replace an intact log.
   */
  public static boolean canRestore(Buffer begun, boolean all) {
    return TableSnapshot.isPossible(begun, all);
  }

  /** True if the session table would now keep that command from the state machine. Changes nothing. */
  public boolean isDuplicate(Envelope command) {
    Optional<Session> known = table.peek(command.session());
    return (known.isPresent() ? known.get().answer(command.number()).isPresent() : table.hasDigestOf(command))
      || command.since() < floorOf(known);
  }

  /** A command that was first sent before this entry may have been applied in a session that is now forgotten. */
  private long floorOf(Optional<Session> known) {
    return known.isPresent() ? known.get().floor() : table.forgotten();
  }

  /** The highest number that was applied or given up in that session; 0 if it is unknown. Changes nothing. */
  public long highestNumber(SessionId session) {
    return table.peek(session).map(known -> known.end() - 1).orElse(0L);
  }

  /** Whether a command for the state machine {@code name} is urgent. One that cannot be read must not stop the node. */
  public boolean isUrgent(String name, Buffer command) {
    // called for most commands, so it allocates no lambda
    try {
      return machines.named(name).isUrgent(command);
    } catch (Throwable unreadable) {
      return false;
    }
  }

  /** Whether the command in an envelope is urgent. */
  public boolean isUrgent(Envelope command) {
    return isUrgent(command.machine(), command.command());
  }

  private Future<Answer> through(long index, ArrayBackedBuffer run) {
    return through(index, head.machine(run.buffer()), run, head.commandStart(), head.end());
  }

  /** Applies a command. The state machine may answer on any thread, so a late answer is stored at the next call. */
  private Future<Answer> through(long index, String name, ArrayBackedBuffer run, int from, int to) {
    if (!skipped.isEmpty() && skipped.contains(index)) {
      return Future.succeededFuture(Answer.failed(new CommandFailedException("the state machine has failed at this"
        + " command, entry " + index + ", and an operator has skipped it")));
    }
    ManagedStateMachine slot = machines.get(name);
    if (index <= slot.startedWith()) {
      outcomes.unknown(slot, index);
      return Future.succeededFuture(Answer.FORGOTTEN);
    }
    Buffer command = slot.handed(run, from, to);
    if (collecting.isPresent()) {
      return Future.succeededFuture(collecting.get().add(index, table.time(), command));
    }
    Future<Buffer> result = call(slot, index, command);
    if (result.succeeded()) {
      Future<Answer> answer = Answer.given(result.result());
      outcomes.record(slot, index, answer.result(), false);
      return answer;
    }
    Future<Answer> answer = result.transform(end -> answer(slot, command, end));
    unrecorded = unlessFailed(answer, () -> outcomes.record(slot, index, answer.result(),
      result.cause() instanceof CommandFailedException refusal && refusal.isUnreadable()));
    if (answer.succeeded()) {
      settle();
    }
    return answer;
  }

  private Future<Buffer> call(ManagedStateMachine slot, long index, Buffer command) {
    try {
      return slot.apply(index, table.time(), command);
    } catch (CommandFailedException e) {
      return Future.failedFuture(e);
    }
  }

  /** Answers with a result or a rejection. Any other failure may be this server's alone, and is passed on. */
  private static Future<Answer> answer(ManagedStateMachine slot, Buffer command, AsyncResult<Buffer> end) {
    if (end.succeeded()) {
      return Answer.given(end.result());
    }
    if (end.cause() instanceof CommandFailedException refusal) {
      slot.confirmRefusal(command, refusal);
      return Future.succeededFuture(Answer.failed(refusal));
    }
    return Future.failedFuture(end.cause());
  }

  /** Stores what the last command or restore has left, which may have completed on another thread. */
  public void settle() {
    if (unsettled.isPresent() || unrecorded.isPresent()) {
      unsettled.ifPresent(Runnable::run);
      unsettled = Optional.empty();
      unrecorded.ifPresent(Runnable::run);
      unrecorded = Optional.empty();
    }
  }

  /**
   * The last entry in the state of a state machine that stores its state itself. After this call, commands up to that
   * entry are only added to the sessions, which are not part of that state.
   */
  @Override
  public Future<Long> lastApplied() {
    return machines.lastApplied();
  }

  /** The last entry that a state which outlives restarts may contain; 0 if there is none. Opens it if necessary. */
  public Future<Long> stored() {
    settle();
    return lastApplied().map(opened -> machines.stored());
  }

  /** Makes all databases durable. Called between two commands. */
  public Future<Void> sync() {
    return machines.sync();
  }

  /** Forgets all that is known of the states: the next snapshot replaces them, however far they have come. */
  public void forget() {
    unsettled = Optional.empty();
    unrecorded = Optional.empty();
    table = new SessionTable(table.limits());
    restoredTime = 0;
    restoredWhole = true;
    restoredNotes = new SnapshotAttributes(0);
    outcomes.restored(restoredNotes);
    commandCheck.keyScopes().restored(restoredNotes);
    machines.forget();
  }

  /** Whether a state is known to outlive a restart without being applied again. */
  public boolean outlivesRestarts() {
    return machines.syncs() || machines.furthest() > 0;
  }

  /** A snapshot of that size has been restored. Called on the node's thread. */
  public void restored(long bytes) {
    settle();
    commands++;
    restoredBytes = bytes;
  }

  /** The size of the snapshot that was restored last. */
  public long restoredBytes() {
    return restoredBytes;
  }

  /** Whether the snapshot that was restored last has all states. */
  public boolean restoredWhole() {
    return restoredWhole;
  }

  /** A whole snapshot without notes. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    settle();
    return snapshot(new SnapshotAttributes(0), true);
  }

  /**
   * A snapshot of the state after entry {@code index}.
   *
   * @param whole false if states on disk are only made durable: such a snapshot is of no use to another server
   */
  public Future<Optional<ChunkSource>> snapshot(long index, boolean whole) {
    return snapshot(index, whole, List.of(), 0);
  }

  /** The same, with a note that the state will pass over these entries, as was decided up to {@code commitIndex}. */
  public Future<Optional<ChunkSource>> snapshot(long index, boolean whole, List<Long> skips, long commitIndex) {
    settle();
    SnapshotAttributes notes = new SnapshotAttributes(index);
    skips.forEach(skip -> notes.put(SnapshotAttributes.SKIPS + skip, commitIndex));
    machines.note(notes);
    outcomes.note(notes);
    commandCheck.keyScopes().note(notes);
    return snapshot(notes, whole);
  }

  private Future<Optional<ChunkSource>> snapshot(SnapshotAttributes notes, boolean whole) {
    ChunkSource sessions = TableSnapshot.of(table, notes, whole);
    return machines.snapshot(whole, notes)
      .map(state -> state.map(chunks -> new JoinedChunks(List.of(sessions, chunks))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    settle();
    return TableSnapshot.read(index, chunks, table.limits(), !machines.isStateless()).compose(found -> {
      SessionTable restored = found.sessions();
      return machines.restore(found.notes(), found.state(), !running).map(done -> {
        unsettled = Optional.of(() -> table = restored);
        unrecorded = Optional.of(() -> {
          machines.restored(found.notes());
          outcomes.restored(found.notes());
          commandCheck.keyScopes().restored(found.notes());
          restoredWhole = found.whole();
          restoredNotes = found.notes();
        });
        restoredTime = restored.time();
        return done;
      });
    });
  }
}
