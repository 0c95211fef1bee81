package io.rafty.vertx.service;

import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.service.internal.state.StateChange;
import io.rafty.vertx.service.internal.state.StateStore;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of a service, and its uncommitted transactions. Their writes stay in the state, so the leader need
 * not undo and decode the writes, and the next batch need not wait for their commit. The node decides when they are
 * discarded, and checks that it knows each of them.
 *
 * <p>Readers get the state only from {@link #committedState} or {@link #stateForQuery}. The {@link ServiceMetadata} has
 * only committed values, except for the ids, the time and the position of a migration during a batch.
 */
final class UncommittedState {

  @SuppressWarnings("ArrayRecordComponent") // records of this type are never compared
  private record Transaction(byte[] writes, StateChange change, List<ServiceMetadataChange> effects, long lastId,
                             long time, long eventBytes) {
  }

  /** The committed values of the metadata that a batch changes. They are restored when the batch ends. */
  private record Committed(long lastId, long time, BackgroundProgress positions) {
  }

  private final StateStore store;
  private final ServiceMetadata metadata;
  private final long keptBytes;
  private final UncommittedTimers timers;
  /**
   * The uncommitted transactions, oldest first. Each handler saw the applied state, plus the writes of the transactions
   * before it.
   */
  private final Deque<Transaction> transactions = new ArrayDeque<>();
  /** The committed values from before the current batch; null outside a batch. */
  private @Nullable Committed beforeBatch;
  /** True if there are uncommitted transactions, but {@link #committedState} has undone their writes in the state. */
  private boolean withdrawn;
  private long eventBytes;

  UncommittedState(StateStore store, ServiceMetadata metadata, long keptBytes) {
    this.store = store;
    this.metadata = metadata;
    this.keptBytes = keptBytes;
    this.timers = new UncommittedTimers(metadata);
  }

  /** Returns the state without any uncommitted write. This is the only method that undoes those writes. */
  StateStore committedState() {
    if (beforeBatch != null) {
      throw new IllegalStateException("the committed state cannot be read while a handler runs");
    } else if (!transactions.isEmpty()) {
      // if an OutOfMemoryError interrupts the undo, no handler runs until the next call has completed it
      withdrawn = true;
      store.undoAll();
    }
    return store;
  }

  /**
   * Like {@link #committedState}, for a reader that uses only the content of the collections, and only until it
   * returns. The writes are only hidden if that is possible, so that the next batch need not wait for their commit.
   */
  StateStore stateForQuery() {
    if (beforeBatch == null && hasWritesInState()) {
      // if an error interrupts the hiding, the writes count as undone, and the next call completes that undo
      withdrawn = true;
      if (store.hideAll()) {
        withdrawn = false;
        return store;
      }
    }
    return committedState();
  }

  int transactions() {
    return transactions.size();
  }

  /** True if the next handler would see uncommitted writes. They may be hidden until then. */
  boolean hasWritesInState() {
    return !withdrawn && !transactions.isEmpty();
  }

  UncommittedTimers timers() {
    return timers;
  }

  /** The size of the uncommitted events that consumers will need. */
  long eventBytes() {
    return eventBytes;
  }

  /** Called before each transaction. Begins a batch if none is open, and advances the cluster time. */
  void advance(long clusterMillis) {
    if (withdrawn) {
      throw Invariant.broken("a handler sees the writes of the " + transactions.size() + " transactions before it");
    } else if (beforeBatch == null) {
      beforeBatch = new Committed(metadata.lastId(), metadata.time(), metadata.positions());
      if (!transactions.isEmpty()) {
        metadata.reset(transactions.getLast().lastId, Math.max(metadata.time(), transactions.getLast().time));
      }
    }
    metadata.advance(clusterMillis);
  }

  /**
   * Adds a transaction whose writes are in the state, but not committed. Its effects on timers and migrations are
   * applied now. Its other effects wait for the commit, because handlers cannot see events or consumers.
   */
  void add(byte[] writes, StateChange change, List<ServiceMetadataChange> effects, boolean byTimer,
           boolean hasConsumers) {
    // the transaction ends first, because aborting it would not undo the following steps
    store.keep();
    long bytes = 0;
    for (ServiceMetadataChange effect : effects) {
      if (effect instanceof ServiceMetadataChange.Emit emit) {
        bytes += hasConsumers ? ServiceMetadata.weight(emit.event()) : 0;
      } else if (effect.timerKey().isPresent()) {
        timers.add(effect.timerKey().get(), effect, byTimer);
      } else if (effect instanceof ServiceMetadataChange.Migrating
        || effect instanceof ServiceMetadataChange.Migrated) {
        effect.applyTo(metadata, keptBytes);
      }
    }
    eventBytes += bytes;
    transactions.add(new Transaction(writes, change, effects, metadata.lastId(), metadata.time(), bytes));
  }

  /** Ends a batch, if there is one. The metadata then has its committed values again. */
  @SuppressWarnings("ReferenceEquality") // comparing references is enough, because each change creates a new object
  void endBatch() {
    Committed committed = beforeBatch;
    beforeBatch = null;
    if (committed != null) {
      metadata.reset(committed.lastId, committed.time);
      if (metadata.positions() != committed.positions) {
        metadata.positions(committed.positions, keptBytes);
      }
    }
  }

  /**
   * Applies a committed entry. If its writes equal those of the oldest transaction, that transaction is committed.
   * This is correct even if another leader logged the entry, because the same bytes have the same effect on the same
   * state.
   */
  void apply(long clusterMillis, byte[] writes, boolean distinctKeys) {
    Transaction own = transactions.peek();
    if (own == null || !Arrays.equals(own.writes, writes)) {
      discard();
      metadata.advance(clusterMillis);
      for (ServiceMetadataChange effect : decode(writes, distinctKeys)) {
        effect.applyTo(metadata, keptBytes);
      }
      return;
    }
    metadata.reset(own.lastId, Math.max(metadata.time(), clusterMillis));
    if (withdrawn) {
      committedState();
      decode(writes, distinctKeys);
    } else {
      store.commit(own.change, writes.length);
    }
    transactions.remove();
    withdrawn &= !transactions.isEmpty();
    eventBytes -= own.eventBytes;
    for (ServiceMetadataChange effect : own.effects) {
      effect.timerKey().ifPresentOrElse(key -> timers.commit(key, effect), () -> effect.applyTo(metadata, keptBytes));
    }
  }

  private List<ServiceMetadataChange> decode(byte[] writes, boolean distinctKeys) {
    store.beginCommit(distinctKeys);
    List<ServiceMetadataChange> effects = EncodedWrites.apply(writes, store, metadata);
    store.endCommit(writes.length);
    return effects;
  }

  /** Undoes and forgets all transactions. */
  void discard() {
    endBatch();
    if (!transactions.isEmpty()) {
      committedState();
      timers.discard();
      transactions.clear();
      withdrawn = false;
      eventBytes = 0;
    }
  }

  // Methods for the node's status, which need not undo the uncommitted writes

  long heapBytes() {
    return store.heapBytes() + metadata.timerBytes();
  }

  Map<String, Long> droppedValues() {
    return store.removedFields().dropped();
  }

  boolean releaseRemoved() {
    return store.releaseRemoved();
  }
}
