package io.rafty.vertx.internal.session;

import io.rafty.vertx.message.ScopedCommand;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Knows from which log entry on the cluster scopes the keys of users, and chooses the form of a key for each attempt.
 * A key has had up to three forms: without a scope until the announcement of scopes, with the user's subject as its
 * scope until the {@link FormatSwitch}, and with today's scope.
 *
 * <p>Before each of these two entries, all servers send the earlier form. After it, no leader appends that form as a
 * new key. A server that has applied the entry therefore finds each key of the earlier form in its own table, however
 * far it lags. None of this changes how an entry is applied.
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

  /** The forms of one key, from today's to the oldest. Forms that are equal need no choice. */
  public record Forms(SessionId current, SessionId bySubject, SessionId unscoped) {

    public static Forms of(SessionId only) {
      return new Forms(only, only, only);
    }

    public static Forms of(ScopedCommand command) {
      SessionId current = SessionId.ofKey(command.key());
      return new Forms(current,
        command.subjectKey().equals(command.key()) ? current : SessionId.ofKey(command.subjectKey()),
        command.unscopedKey().equals(command.key()) ? current : SessionId.ofKey(command.unscopedKey()));
    }

    private boolean hasScope() {
      return !unscoped.equals(current);
    }
  }

  /** False if an earlier form of the key may be left that this server cannot see: a witness lacks those of services. */
  public boolean canChoose(Forms key) {
    return !isWitness || ((!key.hasScope() || from.orElse(0) == 0)
      && (key.bySubject.equals(key.current) || subjectScopesEnd() == 0));
  }

  /** The entry that has ended the scopes by subject; 0 if they still hold, or never have. */
  private long subjectScopesEnd() {
    long switchedAt = sessions.get().switchedAt();
    return switchedAt == FOUNDING_INDEX ? 0 : switchedAt;
  }

  /** Returns the envelope for the next attempt of a command. */
  public Envelope envelope(Envelope.Writer writer, Forms key, long since, long timeout, Buffer command) {
    SessionTable table = sessions.get();
    if (!key.hasScope()) {
      return writer.keyedFinally(key.current, table.isSwitched(), since, timeout, command);
    } else if (from.isEmpty() || !canChoose(key)) {
      // a leader that knows better rejects this, so it is safe also if the witness has learned of an entry meanwhile
      return writer.keyedUntilScoped(key.unscoped, since, timeout, command);
    }
    SessionId newest = table.isSwitched() ? key.current : key.bySubject;
    // The floor is the only bound on the age of a key that never changes. It is below the entry for all earlier keys,
    // and also for later ones until the table has forgotten a session that was used after the entry.
    long subjectFloor = table.floorOf(key.bySubject).orElse(Long.MAX_VALUE);
    long unscopedFloor = table.floorOf(key.unscoped).orElse(Long.MAX_VALUE);
    // with the floor as its index, the command is not applied if an earlier form expires in the meantime
    if (table.floorOf(newest).isEmpty() && subjectFloor < subjectScopesEnd()) {
      return writer.keyedFinally(key.bySubject, true, Math.min(since, subjectFloor), timeout, command);
    } else if (table.floorOf(newest).isEmpty() && unscopedFloor < from.getAsLong()) {
      return writer.keyedFinally(key.unscoped, table.isSwitched(), Math.min(since, unscopedFloor), timeout, command);
    }
    return writer.keyedFinally(newest, table.isSwitched(), since, timeout, command);
  }
}
