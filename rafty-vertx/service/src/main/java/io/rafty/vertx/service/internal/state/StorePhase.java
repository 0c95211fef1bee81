package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.internal.util.Invariant;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link StateStore} is doing, and so which calls are legal. Each of these sequences begins and ends in {@link
 * Phase#IDLE}:
 *
 * <ul>
 * <li>A transaction: {@code begin}, {@code handle} unless there is no handler, {@code encode} unless nothing was
 *     written, {@code beginDecoding} and {@code apply} unless decoding would change nothing, {@code place}, and {@code
 *     keep}. {@code abort} may end it at any step after the handler has returned.
 * <li>The oldest uncommitted transaction is committed: {@code commit}.
 * <li>An entry is committed while there is no uncommitted write: {@code beginCommit}, {@code apply}, {@code endCommit}.
 * <li>{@code hideAll}, {@code undoAll}, {@code beginSnapshot} or {@code restore}.
 * </ul>
 *
 * <p>Any other order is a bug of the library, after which the state cannot be trusted. Every later check then fails
 * too, so the failure stops the state machine even if a handler or the code around it has caught the first exception.
 */
final class StorePhase {

  enum Phase {
    /** No call is in progress. The state may contain the writes of uncommitted transactions. */
    IDLE,
    /** A transaction has begun, and its handler is not running. */
    OPEN,
    /** The only phase in which the application may write. */
    HANDLING,
    /** A handler has caused a call of an index function, which must not write. */
    INDEXING,
    /** The writes are encoded, and some of them were dropped, merged or split. */
    ENCODED,
    /** The entry contains each write of its handler unchanged. */
    ENCODED_VERBATIM,
    /** The handler's writes are being replaced by those of its entry. */
    DECODING,
    /** The state has the writes of the entry, and the last checks may still reject the transaction. */
    PLACED,
    COMMITTING,
    /** The entry's leader may have logged keys that compare as equal. They are merged, as that leader merged them. */
    COMMITTING_EQUAL_KEYS,
    RESTORING,
    /** A snapshot of {@code Service.of} is being restored. */
    CONVERTING
  }

  static final Set<Phase> IDLE = EnumSet.of(Phase.IDLE);
  static final Set<Phase> OPEN = EnumSet.of(Phase.OPEN);
  static final Set<Phase> PLACED = EnumSet.of(Phase.PLACED);
  /** The phases that may follow encoding. A transaction without writes has nothing to encode, so it is still OPEN. */
  static final Set<Phase> AFTER_ENCODING = EnumSet.of(Phase.OPEN, Phase.ENCODED, Phase.ENCODED_VERBATIM);
  static final Set<Phase> BEFORE_PLACING = EnumSet.of(Phase.OPEN, Phase.ENCODED, Phase.ENCODED_VERBATIM,
    Phase.DECODING);
  static final Set<Phase> IN_TRANSACTION = EnumSet.of(Phase.OPEN, Phase.ENCODED, Phase.ENCODED_VERBATIM, Phase.DECODING,
    Phase.PLACED);
  static final Set<Phase> IN_COMMIT = EnumSet.of(Phase.COMMITTING, Phase.COMMITTING_EQUAL_KEYS);
  static final Set<Phase> READING_ENTRY = EnumSet.of(Phase.DECODING, Phase.COMMITTING, Phase.COMMITTING_EQUAL_KEYS);

  private Phase current = Phase.IDLE;
  private @Nullable IllegalStateException broken;

  boolean is(Phase phase) {
    return current == phase;
  }

  boolean isCommitting() {
    return current == Phase.COMMITTING || current == Phase.COMMITTING_EQUAL_KEYS;
  }

  boolean isRestoring() {
    return current == Phase.RESTORING || current == Phase.CONVERTING;
  }

  void enter(Phase next) {
    current = next;
  }

  /** Fails unless the method {@code call} is called in one of these phases. */
  void require(Set<Phase> allowed, String call) {
    if (broken == null && !allowed.contains(current)) {
      broken = Invariant.broken("StateStore." + call + " must be called in " + allowed + ", but was called in "
        + current);
    }
    requireIntact();
  }

  void require(boolean holds, String invariant) {
    if (broken == null && !holds) {
      broken = Invariant.broken(invariant);
    }
    requireIntact();
  }

  /** Fails if any earlier check has failed. */
  void requireIntact() {
    if (broken != null) {
      throw broken;
    }
  }
}
