package io.rafty.vertx.internal.session;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The state machines of a node. Each gets the commands for its name, and its part of each snapshot. */
public final class Machines {

  private final SortedMap<String, ManagedStateMachine> byName = new TreeMap<>();
  private final SortedMap<String, LeaderExecutedStateMachine> transactional = new TreeMap<>();
  /**
   * The floors of all restores and recoveries, by entry. A state machine that is added later needs them too, whether
   * its server replays those entries or restores a snapshot.
   */
  private final SortedMap<Long, NumberFloor> floors = new TreeMap<>();
  /** Kept apart, because most commands are for this one. */
  private final ManagedStateMachine unnamed;
  private final boolean stateless;
  private final boolean batches;
  private final boolean syncs;
  /** The last entry that any had applied before the node started. Most commands come after it. */
  private long furthest;
  private long restoredAt;
  private Optional<Future<Long>> opened = Optional.empty();
  private Optional<IllegalStateException> outdated = Optional.empty();

  /** Creates the state machines of a node. {@code onContext} runs a task on its thread. */
  Machines(StateMachines machines, Consumer<Runnable> onContext) {
    this(machines, Function.identity(), onContext, false);
  }

  /** Those of a witness: it knows all names, to forward commands, and applies all to one machine without a state. */
  Machines(StateMachines machines, StateMachine witness) {
    this(machines, any -> witness, Runnable::run, true);
  }

  private Machines(StateMachines machines, Function<StateMachine, StateMachine> used, Consumer<Runnable> onContext,
                   boolean stateless) {
    machines.byName()
      .forEach((name, machine) -> byName.put(name, new ManagedStateMachine(name, used.apply(machine), onContext)));
    this.unnamed = byName.get(StateMachines.UNNAMED);
    this.stateless = stateless;
    byName.forEach((name, slot) -> {
      if (slot.isTransactional()) {
        transactional.put(name, slot.transactions());
      }
    });
    this.batches = byName.values().stream().anyMatch(slot -> slot.machine() instanceof BatchStateMachine);
    this.syncs = byName.values().stream().anyMatch(slot -> slot.machine() instanceof DiskStateMachine);
  }

  ManagedStateMachine get(String name) {
    ManagedStateMachine found = stateless || name.isEmpty() ? unnamed : byName.get(name);
    if (found == null) {
      throw new IllegalStateException("this server has no state machine '" + name + "', but other servers have used it:"
        + " start this server with a version that has it");
    }
    return found;
  }

  /** The state machine of that name. Its state must not be used: a database may be closed. */
  public StateMachine named(String name) {
    return get(name).machine();
  }

  /** The state machine of that name, if it is built in. May be called from any thread. */
  public Optional<BuiltInStateMachine> builtIn(String name) {
    return get(name).builtIn();
  }

  public List<BuiltInStateMachine> builtIn() {
    return byName.values().stream().flatMap(slot -> slot.builtIn().stream()).toList();
  }

  /** Calls a method that reads the state of that name. */
  public <T> Future<T> read(String name, String method, Function<StateMachine, Future<T>> call) {
    ManagedStateMachine slot = get(name);
    return slot.call(method, () -> call.apply(slot.machine()));
  }

  /** Closes each database when its open calls have ended. */
  public List<Future<Void>> close() {
    return byName.values().stream().map(ManagedStateMachine::close).toList();
  }

  public List<String> names() {
    return List.copyOf(byName.keySet());
  }

  /** The name is empty for the state machine without a name. */
  public boolean has(String name) {
    return name.isEmpty() || byName.containsKey(name);
  }

  /** Whether a command for the state machine of that name can be applied here, or this server would stop at it. */
  public boolean canApply(String name) {
    return stateless || has(name);
  }

  /** The version of the code of the state machine with that name. */
  public int version(String name) {
    return get(name).version();
  }

  /** The version of it that all members have reached. */
  public int reached(String name) {
    return get(name).reached();
  }

  /** One number for the versions of all state machines; 0 if none has one. */
  long versions() {
    String all = byName.entrySet().stream().filter(each -> each.getValue().version() != 0)
      .map(each -> each.getKey() + "=" + each.getValue().version()).collect(Collectors.joining(" "));
    return all.isEmpty() ? 0 : SessionId.digest(all.getBytes(StandardCharsets.UTF_8)).getLong(0) | 1;
  }

  /** An entry of the log says that all members have these versions, by name. */
  void reach(JsonObject versions) {
    byName.forEach((name, slot) -> {
      if (versions.getValue(name) instanceof Integer version && version > slot.reached()) {
        slot.reach(version);
      }
    });
    findOutdated();
  }

  /** An entry of the log has these records of an upgrade, by name. */
  void applyUpgradeRecords(JsonObject records) {
    transactional.keySet().stream().filter(name -> records.getValue(name) instanceof JsonObject)
      .forEach(name -> get(name).applyUpgradeRecord(records.getJsonObject(name)));
    findOutdated();
  }

  /** Applies the entry of a restore or a recovery. */
  void raiseNumbers(long index, NumberFloor floor) {
    floors.put(index, floor);
    byName.values().forEach(slot -> slot.raiseNumbers(index, floor));
  }

  /** Asks the state machines again whether their code fits the stored data. */
  public void checkCompatibility() {
    byName.values().forEach(ManagedStateMachine::checkCompatibility);
    findOutdated();
  }

  private void findOutdated() {
    outdated = byName.values().stream().flatMap(slot -> slot.outdated().stream()).findFirst();
  }

  /** Why the next command cannot be applied, if this server's code lacks the reached version or the stored types. */
  public Optional<IllegalStateException> outdated() {
    return outdated;
  }

  /** True once a command has been applied to any state machine. */
  public boolean haveChanged() {
    return byName.values().stream().anyMatch(ManagedStateMachine::hasChanged);
  }

  boolean isStateless() {
    return stateless;
  }

  /** Whether the state machine of that name is that of {@code Service.create}. */
  public boolean isTransactional(String name) {
    return transactional.containsKey(name);
  }

  /** Those state machines, by name. */
  public SortedMap<String, LeaderExecutedStateMachine> transactional() {
    return transactional;
  }

  /** Whether any state machine takes batches. */
  public boolean batches() {
    return batches;
  }

  /** Whether any state machine can make its state durable itself, so that a snapshot need not contain it. */
  public boolean syncs() {
    return syncs;
  }

  /** The last entry that any state machine had applied before the node started. */
  public long furthest() {
    return furthest;
  }

  /** The last entry in the state of any state machine that stores its state itself. */
  Future<Long> lastApplied() {
    if (opened.isEmpty()) {
      opened = Optional.of(open());
    }
    return opened.get().map(once -> furthest);
  }

  /** The same after commands were applied or a snapshot was restored, as far as that is known. */
  long stored() {
    return byName.values().stream().mapToLong(ManagedStateMachine::stored).max().orElseThrow();
  }

  void forget() {
    byName.values().forEach(ManagedStateMachine::forget);
    floors.clear();
    furthest = 0;
    restoredAt = 0;
    outdated = Optional.empty();
  }

  /** True if that snapshot was restored, and lacks a state machine that was added since and has got commands. */
  public boolean haveOutgrown(long snapshot) {
    return snapshot == restoredAt && snapshot > 0 && !stateless
      && byName.values().stream().anyMatch(slot -> slot.hasOutgrown(snapshot));
  }

  /** Makes all databases durable. */
  Future<Void> sync() {
    return Future.all(byName.values().stream().map(slot -> slot.machine() instanceof DiskStateMachine disk
      ? slot.sync(disk) : Future.succeededFuture(0L)).toList()).mapEmpty();
  }

  private Future<Long> open() {
    Map<String, Future<Long>> all = new HashMap<>();
    byName.forEach((name, slot) -> all.put(name, slot.open()));
    return Future.all(List.copyOf(all.values())).map(done -> {
      all.forEach((name, index) -> byName.get(name).startedWith(index.result()));
      furthest = byName.values().stream().mapToLong(ManagedStateMachine::startedWith).max().orElseThrow();
      return furthest;
    });
  }

  /** Whether a database ends with one of these entries. One that cannot tell is taken not to. */
  public Future<Boolean> hasStored(long first, long last) {
    List<Future<Boolean>> answers = byName.values().stream().map(slot -> slot.machine() instanceof DiskStateMachine disk
      ? slot.call("sync()", disk::sync).map(stored -> stored >= first && stored <= last).otherwise(false)
      : Future.succeededFuture(false)).toList();
    return Future.all(answers).map(all -> answers.stream().anyMatch(Future::result));
  }

  /** True while a state machine contains more than was applied from the log: a snapshot would then contain it twice. */
  public boolean isAheadOf(long index) {
    return furthest > index;
  }

  void note(SnapshotAttributes notes) {
    byName.values().forEach(slot -> slot.note(notes));
    notes.putFloors(floors);
  }

  void restored(SnapshotAttributes notes) {
    byName.values().forEach(slot -> slot.restored(notes));
    floors.clear();
    notes.floors().forEach(this::raiseNumbers);
    restoredAt = notes.index();
    findOutdated();
  }

  /**
   * Snapshots of all state machines at this moment; empty if one of them does not support snapshots.
   *
   * @param whole false to let each state on disk become durable where it is; {@code notes} then gets its index
   */
  Future<Optional<ChunkSource>> snapshot(boolean whole, SnapshotAttributes notes) {
    SortedMap<String, Future<Optional<ChunkSource>>> begun = new TreeMap<>();
    Map<String, Future<Long>> synced = new TreeMap<>();
    byName.forEach((name, slot) -> {
      if (!whole && slot.machine() instanceof DiskStateMachine disk) {
        synced.put(name, slot.sync(disk));
        begun.put(name, synced.get(name).map(Optional.of(ChunkSource.of(Buffer.buffer()))));
      } else {
        begun.put(name, slot.snapshot());
      }
    });
    return Future.join(List.copyOf(begun.values())).transform(end -> {
      SortedMap<String, ChunkSource> taken = new TreeMap<>();
      begun.forEach((name, state) -> Optional.ofNullable(state.result()).flatMap(Function.identity())
        .ifPresent(chunks -> taken.put(name, chunks)));
      if (taken.size() < begun.size()) {
        JoinedChunks.closeAll(taken.values().iterator());
        return end.succeeded() ? Future.succeededFuture(Optional.empty()) : Future.failedFuture(end.cause());
      }
      synced.forEach((name, index) -> notes.put(SnapshotAttributes.SYNCED + name, index.result()));
      ChunkSource last = taken.remove(StateMachines.UNNAMED);
      return Future.succeededFuture(Optional.of(StateSnapshot.of(taken, last)));
    });
  }

  /** Restores all states; {@code atStart} is false for a leader's snapshot that arrives while the node runs. */
  Future<Void> restore(SnapshotAttributes notes, ChunkSource chunks, boolean atStart) {
    if (stateless) {
      return unnamed.machine().restore(notes.index(), chunks);
    }
    return StateSnapshot.read(chunks, StateMachines.UNNAMED,
      (name, state) -> get(name).restore(notes, state, atStart)).map(done -> {
        byName.values().forEach(ManagedStateMachine::requireReplaced);
        return null;
      });
  }
}
