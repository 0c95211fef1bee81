package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.internal.storage.SnapshotLogCheck;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One of a node's state machines, and its progress through the log. */
final class ManagedStateMachine {

  private final String name;
  private final StateMachine machine;
  private final Optional<BuiltInStateMachine> builtIn;
  private final Optional<LeaderExecutedStateMachine> transactions;
  private final Optional<Codec<?>> codec;
  private final Consumer<Buffer> decode;
  private final boolean borrows;
  private final int version;
  private final Envelope.Writer entryWriter;
  /** Empty unless the state machine has a database. */
  private final Optional<PendingDatabaseCalls> database;
  /** The last entry that the state machine had applied before the node started; 0 unless it stores its own state. */
  private long startedWith;
  /** The index of the last command that may have changed the state. */
  private long lastChange;
  /** The index of the last command for which the state machine has returned a result since the node started. */
  private long lastResult;
  /** The index of the last transaction entry whose writes the state machine has applied. */
  private long lastTransaction;
  /** Whether the leader of the current entries decoded each command before logging it. */
  private boolean checked;
  /** Whether the leader of the current entries guarantees that no inserted key compares as equal to an existing key. */
  private boolean distinctKeys;
  /** The index of the last restored snapshot that contained a state for this state machine; 0 if there was none. */
  private long restoredAt;
  /** The state contains each {@link NumberFloor} up to this entry. A repair does not reset it, as the state stays. */
  private long raisedUpTo;
  /** True if the state dates from before a repair, so that no command must be applied to it. */
  private boolean stale;
  /** True from the beginning of a restore until it succeeds. */
  private boolean restoreIncomplete;
  /** The version that all members have reached. */
  private int reached;
  /**
   * Why the state machine cannot work with the reached version or the recorded schema. If present, no more commands
   * must be applied.
   */
  private Optional<IllegalStateException> objection = Optional.empty();

  ManagedStateMachine(String name, StateMachine machine, Consumer<Runnable> onContext) {
    this.name = name;
    this.machine = machine;
    this.entryWriter = new Envelope.Writer(TransactionEntry.PREFIX + name);
    this.builtIn = machine instanceof BuiltInStateMachine own ? Optional.of(own) : Optional.empty();
    this.transactions = machine instanceof LeaderExecutedStateMachine own ? Optional.of(own) : Optional.empty();
    transactions.ifPresent(LeaderExecutedStateMachine::attach);
    this.codec = Objects.requireNonNull(machine.commandCodec(), "commandCodec() has returned null");
    this.decode = codec.isPresent() ? codec.get()::command : unchecked -> { };
    this.borrows = machine.borrowsCommands();
    this.version = ExceptionSafeCalls.value(machine::machineVersion, 0);
    this.database = machine instanceof DiskStateMachine disk ? Optional.of(new PendingDatabaseCalls(disk, onContext))
      : Optional.empty();
  }

  /** The state machine. Methods that use its state must be called through {@link #call}. */
  StateMachine machine() {
    return machine;
  }

  /** Calls a method of the state machine that uses its state. An exception is returned as a failed Future. */
  <T> Future<T> call(String method, Supplier<Future<T>> call) {
    return database.isPresent() ? database.get().call(method, call) : ExceptionSafeCalls.call(method, call);
  }

  /**
   * Applies one command. Unlike {@link #call}, this may throw, because wrapping the call would allocate an object for
   * each command.
   */
  Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    requireVersion();
    return database.isEmpty() ? machine.apply(index, clusterMillis, command)
      : call("apply()", () -> machine.apply(index, clusterMillis, command));
  }

  Optional<BuiltInStateMachine> builtIn() {
    return builtIn;
  }

  boolean isTransactional() {
    return transactions.isPresent();
  }

  /** The state machine, which must be transactional. */
  LeaderExecutedStateMachine transactions() {
    return transactions.orElseThrow();
  }

  WrongStateMachineKindException wrongKind() {
    return new WrongStateMachineKindException(name.isEmpty() ? machine.application() : name, isTransactional());
  }

  /** The writer that creates the envelopes for this state machine's transaction entries. */
  Envelope.Writer entryWriter() {
    return entryWriter;
  }

  long lastTransaction() {
    return lastTransaction;
  }

  /**
   * Applies a transaction's writes. They have succeeded on the leader, so a failure here means that this server needs
   * another version of the code.
   */
  void applyWrites(long index, long clusterMillis, byte[] writes) {
    try {
      transactions().applyWrites(clusterMillis, writes, distinctKeys);
    } catch (IllegalArgumentException | CommandFailedException e) {
      throw new OutdatedServerException("this server needs another version: the leader has written data that "
        + describe()
        + " in version " + version + " cannot store: " + e.getMessage(), e);
    }
    lastTransaction = index;
  }

  /**
   * Applies the record of an upgrade, and checks that this code is still compatible. The state machine must be
   * transactional.
   */
  void applyUpgradeRecord(JsonObject record) {
    transactions().applyUpgradeRecord(record);
    checkCompatibility();
  }

  /** Applies the entry of a restore or a recovery, unless the state contains it. */
  void raiseNumbers(long index, NumberFloor numbers) {
    if (index > raisedUpTo && builtIn.isPresent()) {
      builtIn.get().raiseNumbers(index, numbers.floor(), numbers.idFloor());
      raisedUpTo = index;
    }
  }

  void checkCompatibility() {
    transactions.flatMap(LeaderExecutedStateMachine::incompatibility)
      .ifPresent(conflict -> objection = Optional.of(conflict));
  }

  /**
   * The reason why this server's code is outdated: the cluster has reached a version that the code lacks, or has
   * recorded types that are incompatible with it. Empty otherwise.
   */
  Optional<IllegalStateException> outdated() {
    return objection.filter(why -> why instanceof OutdatedServerException
      || why instanceof IncompatibleCodeException);
  }

  /**
   * True if the snapshot or the applied log contains a command for this state machine. The applied index of a database
   * is not used for this, because it can advance without any command.
   */
  boolean hasChanged() {
    return lastChange > 0 || lastTransaction > 0;
  }

  boolean acceptsVersion() {
    return objection.isEmpty();
  }

  int version() {
    return version;
  }

  int reached() {
    return reached;
  }

  /** Tells the state machine which version all members have reached. */
  void reach(int all) {
    reached = all;
    objection = ExceptionSafeCalls.run(() -> machine.versionReached(all)).map(thrown -> all > version
      ? new OutdatedServerException("this server needs a newer version: all members have reached version " + all
        + " of "
        + describe() + ", but this server has version " + version, thrown)
      : new IllegalStateException("versionReached(" + all + ") of " + describe() + " has failed: "
        + Failures.describe(thrown), thrown));
    checkCompatibility();
  }

  /** Called before each command, so that a version failure is reported at that command. */
  void requireVersion() {
    if (objection.isPresent()) {
      throw objection.get();
    }
  }

  Future<Long> open() {
    return database.map(PendingDatabaseCalls::open).orElseGet(() -> call("lastApplied()", machine::lastApplied));
  }

  Future<Optional<ChunkSource>> snapshot() {
    return database.map(PendingDatabaseCalls::snapshot).orElseGet(() -> call("snapshot()", machine::snapshot));
  }

  Future<Void> close() {
    return database.map(PendingDatabaseCalls::close).orElseGet(Future::succeededFuture);
  }

  /**
   * Returns the bytes of one command from the buffer of a run of entries. They are copied, so that a state machine that
   * keeps them does not retain the whole buffer. A state machine that only borrows its commands gets a slice.
   */
  Buffer handed(ArrayBackedBuffer run, int from, int to) {
    return borrows ? run.slice(run.start() + from, run.start() + to) : run.copy(run.start() + from, run.start() + to);
  }

  long startedWith() {
    return startedWith;
  }

  void startedWith(long index) {
    startedWith = index;
  }

  /** The last entry that may be included in a persistent state; 0 if there is none. */
  long stored() {
    long index = startedWith > 0 || database.isPresent() ? Math.max(startedWith, lastChange) : 0;
    if (restoreIncomplete && index > 0) {
      throw new IllegalStateException("the restore of " + describe() + " has failed: start the server again");
    }
    return index;
  }

  void forget() {
    stale |= startedWith > 0 || lastResult > 0 || restoredAt > 0 || lastTransaction > 0;
    startedWith = 0;
    lastChange = 0;
    lastResult = 0;
    restoredAt = 0;
    lastTransaction = 0;
    checked = false;
    distinctKeys = false;
  }

  /**
   * True if commands have been applied since the restore of that snapshot, which has no state for this state machine.
   */
  boolean hasOutgrown(long snapshot) {
    return restoredAt != snapshot && lastChange > snapshot;
  }

  /**
   * Called after a restore. Throws if the snapshot has not replaced a stale state, because log entries would then be
   * applied to that state a second time.
   */
  void requireReplaced() {
    if (stale) {
      throw new IllegalStateException("the leader's snapshot has no state for " + describe() + ", so its old state"
        + " cannot be replaced: run 'rafty snapshot', and start this server again. If that state is in a database,"
        + " first move the database and the data folder aside");
    }
  }

  /** Records a command that was applied before the node started. */
  void hadApplied(long index) {
    lastChange = index;
  }

  void gaveResult(long index) {
    lastChange = index;
    lastResult = index;
  }

  boolean checks() {
    return codec.isPresent();
  }

  void checked(boolean byLeader) {
    checked = byLeader;
  }

  void distinctKeys(boolean byLeader) {
    distinctKeys = byLeader;
  }

  /** Returns why the codec cannot decode a command; empty if it can, or if the state machine has no codec. */
  Optional<CommandFailedException> check(Buffer command) {
    // catch Errors too: a codec may run out of memory on a bogus length in the input, and the command would then be
    // retried on the next leader
    return ExceptionSafeCalls.pass(decode, command).map(thrown -> thrown instanceof CommandFailedException refusal
      ? refusal
      : new CommandFailedException("the command cannot be read: " + Failures.describe(thrown)));
  }

  /**
   * Throws if rejecting a command would make this server diverge: the leader decoded the command, but this server
   * cannot. If the codec decodes the command, the rejection stands, since a part may be unreadable on all servers.
   */
  void confirmRefusal(Buffer command, CommandFailedException why) {
    if (checked && why.isUnreadable() && (codec.isEmpty() || check(command).isPresent())) {
      throw new OutdatedServerException(
        "this server needs a newer version: the leader has accepted the command, but "
        + describe() + " in version " + machine.machineVersion() + " says that " + why.getMessage(), why);
    }
  }

  private String describe() {
    return name.isEmpty() ? "the state machine" : "state machine '" + name + "'";
  }

  void note(SnapshotAttributes attributes) {
    attributes.put(SnapshotAttributes.LAST_CHANGE + name, lastChange);
    if (checked) {
      attributes.put(SnapshotAttributes.CHECKED + name, 1);
    }
    if (distinctKeys) {
      attributes.put(SnapshotAttributes.DISTINCT_KEYS + name, 1);
    }
    if (reached > 0) {
      attributes.put(SnapshotAttributes.REACHED + name, reached);
    }
    if (lastTransaction > 0) {
      attributes.put(SnapshotAttributes.LAST_TRANSACTION + name, lastTransaction);
    }
  }

  /** Adopts the attributes of a restored snapshot. */
  void restored(SnapshotAttributes attributes) {
    lastChange = attributes.get(SnapshotAttributes.LAST_CHANGE + name).orElse(attributes.index());
    checked = attributes.get(SnapshotAttributes.CHECKED + name).isPresent();
    distinctKeys = attributes.get(SnapshotAttributes.DISTINCT_KEYS + name).isPresent();
    checkCompatibility();
    lastTransaction = attributes.get(SnapshotAttributes.LAST_TRANSACTION + name).orElse(0);
    int noted = (int) attributes.get(SnapshotAttributes.REACHED + name).orElse(0);
    if (noted > 0 || reached > 0) {
      reach(noted);
    }
  }

  /**
   * Makes the state durable, and returns the index that the database has stored. Fails if that index is behind the last
   * command with a result, because a restart would then apply commands twice.
   */
  Future<Long> sync(DiskStateMachine disk) {
    long needed = lastResult;
    return call("sync()", disk::sync).map(stored -> {
      if (stored < needed) {
        throw new IllegalStateException("sync() of " + describe() + " returned " + stored + ", but entry " + needed
          + " was applied: store CommandBatch.lastIndex() with each batch, and return it");
      }
      return stored;
    });
  }

  /**
   * Restores the state, unless the state machine stores its own state and already has every change in the snapshot.
   * That shortcut applies only at startup: a snapshot from the leader carries the leader's checksum, so its state must
   * be restored too.
   */
  Future<Void> restore(SnapshotAttributes attributes, ChunkSource state, boolean atStart) {
    OptionalLong synced = attributes.get(SnapshotAttributes.SYNCED + name);
    if (synced.isPresent() && startedWith < synced.getAsLong()) {
      throw new DatabaseLostEntriesException("the database of " + describe() + " ends with entry " + startedWith
        + ", but it"
        + " had stored entry " + synced.getAsLong() + ", which the newest snapshot relies on: put back the database"
        + " that belongs to this data folder. Or " + SnapshotLogCheck.REJOIN);
    }
    long needed = atStart ? attributes.get(SnapshotAttributes.LAST_CHANGE + name).orElse(attributes.index())
      : attributes.index();
    boolean current = startedWith > 0 && startedWith >= needed;
    restoredAt = attributes.index();
    raisedUpTo = attributes.index();
    if (synced.isPresent() || current) {
      return Future.succeededFuture();
    }
    restoreIncomplete = true;
    return database.map(calls -> calls.restore(attributes.index(), state))
      .orElseGet(() -> call("restore()", () -> machine.restore(attributes.index(), state))).map(done -> {
        restoreIncomplete = false;
        stale = false;
        return null;
      });
  }
}
