package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.rafty.vertx.service.internal.json.ValueHooks;
import io.rafty.vertx.service.internal.state.StorePhase.Phase;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state of one service on one server: a tree of collections, whose root is a cell with the application's record.
 *
 * <p>Only log entries change the state permanently. A handler writes to the same collections. Its writes are encoded
 * and, unless decoding would change nothing, replaced by their decoded form, so that the next handler sees exactly the
 * state that every server will have. The transaction is then uncommitted, until it is committed or undone.
 * {@link StorePhase} has the legal order of the calls.
 */
public final class StateStore {

  private static final long ROOT_ID = 1;
  private static final int MIN_SWEEP_PER_ENTRY = 1000;
  private static final int SWEEP_PER_TASK = 10_000;
  private static final ValueHooks UNCOMMITTED = new ValueHooks() {
    @Override
    public boolean rejectsChange() {
      return true;
    }
  };

  /**
   * The collection in which an error has interrupted a write. The collection itself is valid, but the transaction must
   * fail, and the running snapshot may lack the old value.
   */
  @Nullable StoredCollection interrupted;

  private final StorePhase phase = new StorePhase();
  private final CollectionsById ids = new CollectionsById();
  private final StateSize size = new StateSize(this);
  private final RemovedCollectionSweeper sweeper = new RemovedCollectionSweeper(ids, size);
  private final RemovedCollectionIds removedFields = new RemovedCollectionIds();
  private final MutableKeyCopier elementCopies = new MutableKeyCopier(this);
  private final CollectionAccessBlocker locks = new CollectionAccessBlocker(this);
  private final BackfillStatus backfills = new BackfillStatus();
  private final ElementTransfer transfer = new ElementTransfer(this);
  private final UnreadableValues unreadable = new UnreadableValues();
  private final StoredIndexes indexes = new StoredIndexes(this);
  private final SingleValueView.Type cells;
  private final StateCollectionSerializer rootSerializer;
  private final UndoLog undoLog = new UndoLog();
  private final StatementLimit statementLimit = new StatementLimit(this::mergeOverwrites);
  private final CollectionPlacer placer = new CollectionPlacer(this, ids, undoLog);
  private StoredSequence root;
  private long nextId = ROOT_ID + 1;
  private NestedCollectionWriter writer = NestedCollectionWriter.PLAIN;
  /** The thread of the running handler; null if no handler is running. */
  private @Nullable Thread handlerThread;
  /**
   * The latest mark. Only the writes after it may be merged, because a migration takes further marks while its handler
   * runs.
   */
  private int lastMark;
  private @Nullable SnapshotWriter snapshot;
  private int snapshotNumber;
  /** The first mistake of the running handler. It fails the handler only if that returns normally. */
  private @Nullable String mistake;
  /** The top-level collection that the migration of the open transaction visits; null in any other transaction. */
  private @Nullable StoredCollection migrationSource;

  /**
   * Creates a new state.
   *
   * @throws IllegalArgumentException if the type cannot be a state; the message names the field
   */
  public StateStore(Class<?> state, SingleValueView.Type cells,
                    Function<TypeSerializers.Extension, TypeSerializers> serializers) {
    this.cells = cells;
    AllowedStateTypes types = new AllowedStateTypes(this);
    this.rootSerializer = types.rootSerializer(state, serializers.apply(types));
    TypeSerializer stateSerializer = rootSerializer.element();
    this.root = rootOf(Json.decode(stateSerializer,
      AllowedStateTypes.initialJson(state.getName(), stateSerializer).toBuffer(),
      TypeSerializer.Rules.LENIENT));
    stateSerializer.forEachContainer(state(), (serializer, value) -> {
      if (((StateCollectionSerializer) serializer).stored(value) == null) {
        throw new IllegalArgumentException("the record's constructor replaces the state field "
          + ((StateCollectionSerializer) serializer).field()
            + " with another object, whose changes would not be stored:"
          + " assign the constructor's argument without copying it");
      }
    });
  }

  private StoredSequence rootOf(@Nullable Object state) {
    StoredSequence cell = (StoredSequence) rootSerializer.create(ROOT_ID, Objects.requireNonNull(state));
    attachElements(cell);
    ids.add(cell);
    size.added(cell);
    unreadable.loaded(cell);
    return cell;
  }

  /** The application's record. */
  public Object state() {
    return Objects.requireNonNull(transfer.previous(rootSerializer, root.get(0)));
  }

  /** The application's record, or an {@code UnreadableValue} if its constructor has rejected it. */
  Object storedState() {
    return Objects.requireNonNull(root.get(0));
  }

  /** Passes the state to a serializer, which must be able to handle unreadable values. */
  public <T> T serialize(Function<Object, T> serializer) {
    return transfer.directly(() -> serializer.apply(storedState()));
  }

  ElementTransfer transfer() {
    return transfer;
  }

  /** Returns the tracker of the committed values that are rejected by their constructors. */
  public UnreadableValues unreadable() {
    return unreadable;
  }

  /**
   * The serializer of the application's record. Outside an entry or a snapshot, it writes plain JSON, without the ids
   * of collections.
   */
  public TypeSerializer stateSerializer() {
    return rootSerializer.element();
  }

  SingleValueView.Type cells() {
    return cells;
  }

  boolean isRoot(StoredCollection collection) {
    return collection == root;
  }

  /** The id that the next new collection gets. It is part of the replicated state. */
  public long nextId() {
    return nextId;
  }

  long newId() {
    return nextId++;
  }

  /** Sets the next collection id to the value in an entry. */
  public void nextId(long id) {
    long before = nextId;
    undoLog.add(() -> nextId = before);
    nextId = id;
  }

  /**
   * Returns the collection with this id, or null. A removed collection is never returned, because each server releases
   * it at a different time.
   */
  private @Nullable StoredCollection find(long id) {
    StoredCollection found = ids.get(id);
    return found != null && found.isLive() ? found : null;
  }

  StoredCollection require(long id) {
    StoredCollection found = find(id);
    if (found == null) {
      throw new UnstorableException("the entry uses collection " + id + ", which this version drops, because it removes"
        + " a field or copies it in a constructor. Revert that change, run 'rafty snapshot' when no handler changes"
        + " or moves that collection any more, and then deploy the change again");
    }
    return found;
  }

  // Transactions

  /** Begins a transaction, and returns the mark of its first write. */
  public int begin() {
    phase.require(StorePhase.IDLE, "begin");
    undoLog.show(undoLog.mark());
    phase.enter(Phase.OPEN);
    migrationSource = null;
    return mark();
  }

  /** Runs a handler, which may write to the collections. */
  public <T> T handle(Supplier<T> handler) {
    phase.require(StorePhase.OPEN, "handle");
    mistake = null;
    int mark = mark();
    try {
      phase.enter(Phase.HANDLING);
      handlerThread = Thread.currentThread();
      T result = handler.get();
      requireIntact();
      elementCopies.requireUnchanged();
      if (mistake != null) {
        throw new UnstorableException(mistake);
      }
      transfer.requireNoLostChange(mark);
      return result;
    } finally {
      phase.enter(Phase.OPEN);
      handlerThread = null;
      elementCopies.clear();
      transfer.forgetCopies();
    }
  }

  /** Runs application code with writes forbidden, even if a handler is running. */
  <T> T readOnly(Supplier<T> code) {
    if (!phase.is(Phase.HANDLING)) {
      return locks().passingOn(code);
    }
    try {
      phase.enter(Phase.INDEXING);
      return code.get();
    } finally {
      phase.enter(Phase.HANDLING);
    }
  }

  /** The indexes of the state. */
  public StoredIndexes indexes() {
    return indexes;
  }

  /** Fails the running handler when it returns. It may still reject its command, and then nothing is lost. */
  void failHandler(String why) {
    if (mistake == null && isCalledByHandler()) {
      mistake = why;
    }
  }

  /** False in a query, in an index function, and on another thread than that of the running handler. */
  boolean isCalledByHandler() {
    return phase.is(Phase.HANDLING) && Thread.currentThread().equals(handlerThread);
  }

  void migrating(@Nullable StoredCollection source) {
    migrationSource = source;
  }

  /** True if the open transaction is a step of a migration, and the collection was within its source when it began. */
  boolean isInMigrationSource(StoredCollection collection) {
    StoredCollection outer = collection;
    while (outer != null && outer != migrationSource) {
      outer = outer.owner;
    }
    return outer != null;
  }

  void requireWritable(StoredCollection collection) {
    if (!isCalledByHandler()) {
      throw new IllegalStateException(collection.serializer.field()
        + " can be changed only by the handler of a command,"
        + " while that runs: in a query, a constructor or another thread, change a copy");
    }
    requireIntact();
    if (!collection.isLive()) {
      throw new IllegalStateException("this " + collection.serializer.field()
        + " is not part of the state: do not keep a"
        + " collection after its command, and do not change a collection within the element of a set");
    }
  }

  /** The locks that prevent handlers from using the collections of a running migration. */
  public CollectionAccessBlocker locks() {
    return locks;
  }

  /** Tells handlers which backfills have ended. */
  public BackfillStatus backfills() {
    return backfills;
  }

  MutableKeyCopier elementCopies() {
    return elementCopies;
  }

  private void requireIntact() {
    if (interrupted != null) {
      throw new IllegalStateException("the handler has ignored an Error in a write to "
        + interrupted.serializer.field());
    }
  }

  /** Stops the running handler or query if it takes too long, or writes too much. */
  public StatementLimit statementLimit() {
    return statementLimit;
  }

  private long mergeOverwrites() {
    return undoLog.mergeOverwrites(Math.min(lastMark, undoLog.mark()));
  }

  /** Records a write before it is made. If this method throws, the write is not made. */
  void record(CollectionChange write) {
    StoredCollection target = write.target();
    try {
      if (phase.isCommitting()) {
        size.writing(write);
      } else if (phase.is(Phase.HANDLING)) {
        statementLimit.writing(write);
      }
      write.markInIndexes();
      undoLog.add(write);
    } catch (StackOverflowError | OutOfMemoryError interruption) {
      // no method call here: the stack may be exhausted
      interrupted = target;
      throw interruption;
    }
  }

  /** The position of the next write. */
  public int mark() {
    lastMark = undoLog.mark();
    return lastMark;
  }

  /** Ends the transaction that began at a mark, and undoes its writes. */
  public void abort(int mark) {
    phase.require(StorePhase.IN_TRANSACTION, "abort");
    undo(mark);
    phase.enter(Phase.IDLE);
  }

  /** Undoes everything since a mark. */
  void undo(int mark) {
    if (interrupted != null) {
      closeSnapshot();
      interrupted = null;
    }
    undoLog.undo(mark);
  }

  boolean hasUncommittedWrites() {
    return undoLog.mark() > 0;
  }

  /**
   * Hides the uncommitted writes from a query. Each is redone when its transaction is committed, or when the next
   * transaction begins. Returns false if they must be undone instead. No snapshot may begin while they are hidden,
   * because it would have the uncommitted {@link #nextId()}.
   */
  public boolean hideAll() {
    phase.require(StorePhase.IDLE, "hideAll");
    return undoLog.hide();
  }

  /** Undoes all uncommitted transactions. */
  public void undoAll() {
    phase.require(StorePhase.IDLE, "undoAll");
    undo(0);
  }

  List<CollectionChange> writesSince(int mark) {
    return undoLog.writesSince(mark);
  }

  // Entries

  /** Encodes the writes of the handler that began at a mark, as elements of an open array. */
  public void encode(JsonGenerator out, int mark, TypeSerializer.Rules rules) throws IOException {
    phase.require(StorePhase.OPEN, "encode");
    OwnerRewriter.rewrite(this, mark);
    WriteEncoder encoder = new WriteEncoder(this, writesSince(mark));
    // records the next id in the undo log, so that an undo also returns the ids that the encoder takes
    nextId(nextId);
    writer = encoder;
    try {
      boolean isVerbatim = encoder.encode(out, rules.in(TypeSerializer.View.EXACT));
      phase.enter(isVerbatim ? Phase.ENCODED_VERBATIM : Phase.ENCODED);
    } finally {
      writer = NestedCollectionWriter.PLAIN;
    }
  }

  /** True if decoding the writes that were just encoded would change nothing, so that they can stay as they are. */
  public boolean isUnchangedByDecoding(int mark, int version) {
    phase.require(StorePhase.AFTER_ENCODING, "isUnchangedByDecoding");
    return mark == mark()
      || (phase.is(Phase.ENCODED_VERBATIM) && WriteDecoder.changesNothing(writesSince(mark), version));
  }

  /** Undoes the writes of the handler that began at a mark, so that {@link #apply} can repeat them from its entry. */
  public void beginDecoding(int mark) {
    phase.require(StorePhase.AFTER_ENCODING, "beginDecoding");
    undo(mark);
    phase.enter(Phase.DECODING);
  }

  /**
   * If most writes of the handler that began at a mark remove keys from one map or set, returns the name of that field.
   */
  public Optional<String> bulkRemoval(int mark) {
    List<CollectionChange> writes = writesSince(mark);
    return writes.stream().filter(write -> write.operation() == CollectionChange.Operation.REMOVE)
      .collect(Collectors.groupingBy(write -> write.target().serializer.field(), Collectors.counting())).entrySet()
        .stream()
      .filter(removals -> removals.getValue() > Math.max(1, writes.size() / 2)).map(Map.Entry::getKey).findFirst();
  }

  /** Returns the rules for reading the writes of an entry, whether or not the entry is committed. */
  public TypeSerializer.Rules forWrites(TypeSerializer.Rules rules) {
    phase.require(StorePhase.READING_ENTRY, "forWrites");
    return rules.with(phase.isCommitting() ? unreadable : UNCOMMITTED);
  }

  /** Applies one write of an entry. The parser is at the name of its operation. */
  public void apply(JsonParser in, String operation, TypeSerializer.Rules rules) throws IOException {
    phase.require(StorePhase.READING_ENTRY, "apply");
    long id = in.nextLongValue(-1);
    if (removedFields.contains(id)) {
      while (in.nextToken() != JsonToken.END_ARRAY) {
        removedFields.skip(in);
      }
    } else {
      WriteDecoder.apply(in, operation, require(id), rules);
    }
  }

  /** The collections that this version has removed. */
  public RemovedCollectionIds removedFields() {
    return removedFields;
  }

  /**
   * Attaches the collections that the transaction since a mark has stored, and checks that a snapshot of the state can
   * be restored. {@link #abort} can still undo the transaction.
   */
  public StateChange place(int mark) {
    phase.require(StorePhase.BEFORE_PLACING, "place");
    phase.enter(Phase.PLACED);
    StateChange change = placer.place(mark, true);
    Set<StoredCollection> checked = new HashSet<>();
    for (CollectionChange write : change.writes) {
      for (StoredCollection changed = write.target(); !isRoot(changed) && changed.isLive() && checked.add(changed);
           changed = Objects.requireNonNull(changed.owner)) {
        checkConstructors(changed);
      }
    }
    return change;
  }

  /** True from {@link #begin} until {@link #keep} or {@link #abort}. */
  public boolean isInTransaction() {
    return !phase.is(Phase.IDLE);
  }

  /** Ends a transaction, whose writes stay in the state as uncommitted writes. */
  public void keep() {
    phase.require(StorePhase.PLACED, "keep");
    phase.enter(Phase.IDLE);
  }

  /**
   * Checks that the constructors of the records around a changed collection still accept and keep it, because a restore
   * will call them.
   */
  private static void checkConstructors(StoredCollection changed) {
    StoredCollection owner = Objects.requireNonNull(changed.owner);
    Object element = Objects.requireNonNull(owner.elementAt(Objects.requireNonNull(changed.slot)));
    List<StoredCollection> kept = new ArrayList<>();
    try {
      owner.serializer.forEachNested(owner.serializer.element().reconstruct(element), true, kept::add);
    } catch (RuntimeException e) {
      throw UnstorableException.naming(changed.serializer.field(), e);
    }
    if (!kept.contains(changed)) {
      throw new UnstorableException("the constructor of the record replaces " + changed.serializer.field() + " only"
        + " sometimes, so a restored server would differ: always keep the argument, or always copy it");
    }
  }

  /**
   * Begins to apply a committed entry. The state must contain no uncommitted write.
   *
   * @param withDistinctKeys false if the entry's leader may have logged keys that compare as equal. Such keys must be
   *     merged, as that leader merged them
   */
  public void beginCommit(boolean withDistinctKeys) {
    phase.require(StorePhase.IDLE, "beginCommit");
    phase.require(!hasUncommittedWrites(), "an entry is decoded into a state without uncommitted writes");
    phase.enter(withDistinctKeys ? Phase.COMMITTING : Phase.COMMITTING_EQUAL_KEYS);
  }

  /** True if a key that is being read must not compare as equal to an earlier key: see {@link NetWrites}. */
  boolean hasDistinctKeys() {
    return !phase.is(Phase.COMMITTING_EQUAL_KEYS);
  }

  boolean isReadingCommitted() {
    return phase.isCommitting() || phase.isRestoring();
  }

  boolean isCommitting() {
    return phase.isCommitting();
  }

  /** Ends the entry that {@link #beginCommit} began. */
  public void endCommit(int entryBytes) {
    phase.require(StorePhase.IN_COMMIT, "endCommit");
    phase.enter(Phase.IDLE);
    StateChange change = placer.place(0, false);
    unreadable.committed(change.writes);
    release(change, entryBytes);
  }

  /** Makes the oldest uncommitted transaction permanent. */
  public void commit(StateChange oldest, int entryBytes) {
    phase.require(StorePhase.IDLE, "commit");
    phase.require(oldest.undoRecords <= undoLog.mark(), "the state has the writes of the transaction that it commits");
    undoLog.show(oldest.undoRecords);
    for (int i = 0; i < oldest.writes.size(); i++) {
      size.writing(oldest.writes.get(i));
    }
    release(oldest, entryBytes);
  }

  /**
   * Drops the undo records of a committed entry, and queues the collections that it has removed for the sweeper. Then
   * sweeps a part of that queue, which is larger for a larger entry.
   */
  private void release(StateChange committed, int entryBytes) {
    undoLog.dropOldest(committed.undoRecords);
    committed.added.forEach(added -> size.added(added.collection(), added.bytes()));
    committed.removed.forEach(sweeper::add);
    committed.cleared.forEach(sweeper::add);
    sweeper.sweep(MIN_SWEEP_PER_ENTRY + entryBytes);
  }

  // Memory

  StateSize size() {
    return size;
  }

  /**
   * An estimate of the heap that the committed state retains. This method also throws if an invariant is broken. The
   * node calls it at each tick, and therefore stops even if only a query has seen the original exception.
   */
  public long heapBytes() {
    phase.requireIntact();
    return size.total() + indexes.bytes();
  }

  /** Releases a few more of the removed collections, and returns true if more are left. */
  public boolean releaseRemoved() {
    return sweeper.sweep(SWEEP_PER_TASK);
  }

  /** Whether the transaction that began at a mark makes the state larger: see {@link StateSize#grows}. */
  public boolean grows(int mark, long otherBytes, boolean exactly) {
    return size.grows(writesSince(mark), otherBytes, exactly);
  }

  // JSON

  NestedCollectionWriter writer() {
    return writer;
  }

  void write(NestedCollectionWriter collections, OutputStream bytes, Json.Writing writing) {
    writer = collections;
    try {
      StateJson.write(bytes, writing);
    } finally {
      writer = NestedCollectionWriter.PLAIN;
    }
  }

  // Snapshots

  /** Begins a snapshot in constant time, and aborts any snapshot in progress. */
  public SnapshotWriter beginSnapshot() {
    phase.require(StorePhase.IDLE, "beginSnapshot");
    closeSnapshot();
    SnapshotWriter begun = new SnapshotWriter(this, ++snapshotNumber);
    snapshot = begun;
    return begun;
  }

  /** Aborts the snapshot in progress, if there is one. */
  public void closeSnapshot() {
    if (snapshot != null) {
      snapshot.close();
    }
  }

  void ended(SnapshotWriter ended) {
    snapshot = snapshot == ended ? null : snapshot;
  }

  int snapshotNumber() {
    return snapshotNumber;
  }

  /**
   * Called before each write. Returns the frozen content of the collection if a snapshot still needs it, and otherwise
   * null.
   */
  StoredCollection.@Nullable Frozen frozen(StoredCollection collection) {
    return snapshot == null || collection.doneInSnapshot == snapshotNumber ? null : snapshot.frozen(collection);
  }

  /** Writes the state as a part of {@link SnapshotWriter#begin}. */
  public void writeState(JsonGenerator out, TypeSerializer.Rules rules) throws IOException {
    stateSerializer().write(out, storedState(), rules);
  }

  /**
   * Reads the next value of a snapshot as the state. This store must be newly created.
   *
   * @param restoredNextId the snapshot's {@link #nextId()}, or 0 if {@code Service.of} wrote the snapshot
   */
  public void restore(JsonParser in, long restoredNextId, TypeSerializer.Rules rules) throws IOException {
    phase.require(StorePhase.IDLE, "restore");
    phase.enter(restoredNextId == 0 ? Phase.CONVERTING : Phase.RESTORING);
    size.reset();
    nextId = Math.max(nextId, restoredNextId);
    root = rootOf(Json.next(in, stateSerializer(), rules.with(isConverting() ? ValueHooks.LOSSLESS : unreadable)));
    unreadable.committed(List.of());
    phase.enter(Phase.IDLE);
  }

  boolean isConverting() {
    return phase.is(Phase.CONVERTING);
  }

  /**
   * Called for each collection that was read. A snapshot contains each collection only once, so a restore can attach
   * the nested collections immediately.
   */
  StoredCollection loaded(StoredCollection collection) {
    if (phase.isRestoring()) {
      attachElements(collection);
    }
    return collection;
  }

  private void attachElements(StoredCollection owner) {
    if (owner.serializer.isNesting()) {
      owner.forEachElement((slot, element) -> owner.serializer.forEachNested(element, true, nested -> {
        if (nested.id == StoredCollection.NO_ID && nested.serializer.kind() == StateCollectionSerializer.Kind.CELL) {
          // this cell was filled in for a missing field instead of being read, so attach any empty collection in it now
          attachElements(nested);
        }
        nested.attach(owner, slot);
        owner.height = Math.max(owner.height, nested.height + 1);
        ids.add(nested);
        size.added(nested);
      }));
    }
  }
}
