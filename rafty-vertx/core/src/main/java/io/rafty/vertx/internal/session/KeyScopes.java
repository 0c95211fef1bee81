package io.rafty.vertx.internal.session;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Knows from which log entry on the cluster scopes the keys of users, and chooses the form of a key for each attempt.
 * Releases before 21e07575 have stored such keys without a scope, so the table may hold either form.
 *
 * <p>Before that entry, all servers send the unscoped form. After it, no leader appends that form as a new key. A
 * server that has applied the entry therefore finds each unscoped key of a user in its own table, however far it lags.
 * None of this changes how an entry is applied.
 */
public final class KeyScopes {

  /** The entry with which the first leader of a cluster opens its term. It follows the first configuration. */
  private static final long FOUNDING_INDEX = 2;
  private static final String FOUNDS_SCOPED = "foundsScoped";
  private static final String SCOPED_FROM = "scopedFrom";

  private final Supplier<SessionTable> sessions;
  private final boolean isWitness;
  private OptionalLong from = OptionalLong.empty();

  KeyScopes(Supplier<SessionTable> sessions, boolean isWitness) {
    this.sessions = sessions;
    this.isWitness = isWitness;
  }

  /** The entry from which keys are scoped: 0 if they always were, and empty if this server has applied none. */
  public OptionalLong from() {
    return from;
  }

  /** Extends the data of a term's first entry, so that a cluster which this server founds scopes keys at once. */
  public static Buffer opening(Buffer data, long lastIndex) {
    return lastIndex >= FOUNDING_INDEX ? data : CommandVersionCheck.read(data).put(FOUNDS_SCOPED, true).toBuffer();
  }

  /** Extends the data of an entry without a command, so that it says from which entry on keys are scoped. */
  public static Buffer announcement(Buffer data, long index) {
    return CommandVersionCheck.read(data).put(SCOPED_FROM, index).toBuffer();
  }

  void onEntryWithoutCommand(long index, JsonObject data) {
    if (data.getValue(SCOPED_FROM) instanceof Number announced) {
      from = OptionalLong.of(Math.max(from.orElse(0), announced.longValue()));
    } else if (index == FOUNDING_INDEX && data.containsKey(FOUNDS_SCOPED)) {
      from = OptionalLong.of(0);
    }
  }

  void note(SnapshotAttributes notes) {
    from.ifPresent(index -> notes.put(SnapshotAttributes.SCOPED_FROM, index));
  }

  void restored(SnapshotAttributes notes) {
    from = notes.get(SnapshotAttributes.SCOPED_FROM);
  }

  /** False if unscoped keys may be left that this server cannot see: a witness lacks the keys of services. */
  public boolean canChoose() {
    return !isWitness || from.orElse(0) == 0;
  }

  /** Returns the envelope for the next attempt of a command whose key has these two forms. */
  public Envelope envelope(Envelope.Writer writer, SessionId scoped, SessionId unscoped, long since, long timeout,
                           Buffer command) {
    if (from.isEmpty() || !canChoose()) {
      return writer.keyedUntilScoped(unscoped, since, timeout, command);
    }
    // The floor is the only bound on the age of a key that never changes. It is below the entry for all earlier keys,
    // and also for later ones until the table has forgotten a session that was used after the entry.
    long floor = sessions.get().floorOf(unscoped).orElse(Long.MAX_VALUE);
    if (floor >= from.getAsLong() || sessions.get().floorOf(scoped).isPresent()) {
      return writer.keyedFinally(scoped, since, timeout, command);
    }
    // with this index, the command is not applied if the key expires in the meantime
    return writer.keyedFinally(unscoped, Math.min(since, floor), timeout, command);
  }
}
