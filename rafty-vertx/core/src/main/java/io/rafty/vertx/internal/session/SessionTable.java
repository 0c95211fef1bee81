package io.rafty.vertx.internal.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * All sessions. They are the same on every server, because they depend only on the log, its order and the times in its
 * entries, never on a clock. If there are too many, the least recently used ones are dropped first. After
 * {@link #keepDigests}, a key that is dropped in this way stays in the {@link KeyDigests} until it expires.
 *
 * <p>Only the answers may differ between servers: a state machine that stores its state itself does not repeat them
 * after a restart. So their size decides which answers are kept, but never which commands are applied.
 */
public final class SessionTable {

  /** The most sessions that expire at once: after a long idle period all may be due, and commands are waiting. */
  private static final int EXPIRED_AT_ONCE = 100;

  /**
   * The limits of the table. They are part of the replicated state, so they cannot be options of a server.
   *
   * @param sessions    the most sessions
   * @param numbers     the most command numbers in all sessions together, each from the lowest that may be repeated to
   *                    the highest applied one
   * @param answerBytes when the answers exceed this size, those of the least recently used sessions are forgotten
   */
  record Limits(int sessions, long numbers, long answerBytes) {

    static final Limits STANDARD = new Limits(100_000, 1 << 20, 16L << 20);
  }

  private final Limits limits;
  /** Least recently used first. Only a use moves a session to the end, so that a leader can look without a change. */
  private final Map<SessionId, Session> withAnswers = new LinkedHashMap<>();
  /** The sessions that were not used since their answers were forgotten. They precede all others, in the same order. */
  private final Map<SessionId, Session> withoutAnswers = new LinkedHashMap<>();
  private final KeyDigests digests = new KeyDigests();
  private Optional<Session> latest = Optional.empty();
  private int generation;
  private long time;
  private long forgotten;
  private long numbers;
  private long bytes;
  private int keys;
  private boolean needsFormat3;
  private boolean keepsDigests;
  private long switchedAt;

  SessionTable(Limits limits) {
    this.limits = limits;
  }

  Limits limits() {
    return limits;
  }

  /** The cluster's time: the latest time of any applied entry. */
  long time() {
    return time;
  }

  /** The last entry that was applied in a session that is now forgotten. */
  long forgotten() {
    return forgotten;
  }

  /** Gives all later snapshots format 3. Called for the entries that turn digests on, and that raise numbers. */
  void requireFormat3() {
    needsFormat3 = true;
  }

  boolean needsFormat3() {
    return needsFormat3;
  }

  /** Called for the {@link FormatSwitch}. All later snapshots get format 4. */
  void switchFormats(long index) {
    switchedAt = isSwitched() ? switchedAt : index;
  }

  /** True if the {@link FormatSwitch} is applied, so that this server may use the formats of release 0.2.0. */
  public boolean isSwitched() {
    return switchedAt > 0;
  }

  /** The index of the {@link FormatSwitch}; 0 if it is not applied. */
  long switchedAt() {
    return switchedAt;
  }

  /** From now on, an evicted key leaves a digest. */
  void keepDigests() {
    keepsDigests = true;
    requireFormat3();
  }

  public boolean keepsDigests() {
    return keepsDigests;
  }

  KeyDigests digests() {
    return digests;
  }

  public long digestBytes() {
    return digests.heapBytes();
  }

  /** An entry with a later cluster time drops digests; {@link Long#MAX_VALUE} if there are none. */
  public long digestsKeptUntil() {
    return digests.keptUntil();
  }

  /** The number of sessions and keys that can be added before one is evicted. */
  public int room() {
    return limits.sessions() - size();
  }

  private int size() {
    return withoutAnswers.size() + withAnswers.size();
  }

  /** The most sessions and keys, without digests. */
  public int capacity() {
    return limits.sessions();
  }

  public boolean isHalfFull() {
    return size() >= room();
  }

  public boolean hasKeys() {
    return keys > 0;
  }

  /** True if the table has that session or key, and not only its digest. */
  public boolean has(SessionId id) {
    return peek(id).isPresent();
  }

  /** True if that is the envelope of a key of which only the digest is left. */
  public boolean hasDigestOf(Envelope command) {
    return command.isKeyed() && digests.find(command.session()).isPresent();
  }

  /** The {@link Session#floor} of a key, or at most that if only its digest is left; empty if the key is unknown. */
  OptionalLong floorOf(SessionId key) {
    return peek(key).map(Session::floor).or(() -> digests.find(key).map(KeyDigests.Bounds::floor))
      .map(OptionalLong::of).orElse(OptionalLong.empty());
  }

  /** The current sessions, least recently used first. Later commands can only make them forget answers. */
  List<Session> frozen() {
    generation++;
    latest = Optional.empty();
    List<Session> all = new ArrayList<>(withoutAnswers.values());
    all.addAll(withAnswers.values());
    return all;
  }

  /** Advances the time to that of an entry, and drops expired sessions. */
  void advance(long entryTime) {
    if (entryTime > time) {
      time = entryTime;
      expire(EXPIRED_AT_ONCE);
    }
  }

  /** As {@link #advance}, however many sessions expire: see {@link MigratedCommand}. */
  void advanceFully(long entryTime) {
    if (entryTime > time) {
      time = entryTime;
      expire(Integer.MAX_VALUE);
    }
  }

  /** True if an entry with that time would drop a session or a digest. */
  boolean hasExpiredAt(long entryTime) {
    return entryTime > digests.keptUntil() || (size() > 0 && eldest().expiredAt(entryTime));
  }

  /** True if a session was last used before that time, whatever its timeout. */
  boolean hasUnusedSince(long clusterMillis) {
    return size() > 0 && eldest().lastUsed() < clusterMillis;
  }

  private Session eldest() {
    return (withoutAnswers.isEmpty() ? withAnswers : withoutAnswers).values().iterator().next();
  }

  private @Nullable Session remove(SessionId id) {
    Session session = withAnswers.remove(id);
    return session == null ? withoutAnswers.remove(id) : session;
  }

  /** Drops a session, if it is known. */
  void forget(SessionId id) {
    Optional.ofNullable(remove(id)).ifPresent(this::dropped);
  }

  private void expire(int most) {
    forgotten = Math.max(forgotten, digests.expire(time));
    for (int i = 0; i < most && size() > 0 && eldest().expiredAt(time); i++) {
      forget(eldest().id());
    }
  }

  private void dropped(Session session) {
    forgotten = Math.max(forgotten, session.lastApplied());
    removed(session);
  }

  private void evicted(Session session) {
    if (keepsDigests && session.isKey() && !session.expiredAt(time)) {
      digests.add(session);
      removed(session);
    } else {
      dropped(session);
    }
  }

  private void removed(Session session) {
    keys -= session.isKey() ? 1 : 0;
    numbers -= session.span();
    bytes -= session.bytes();
    latest = Optional.empty();
  }

  /** Returns a session for use; empty if it is unknown or has expired. */
  Optional<Session> use(long high, long low) {
    if (latest.isEmpty() || !latest.get().is(high, low)) {
      Session known = remove(new SessionId(high, low));
      latest = known == null ? Optional.empty() : Optional.of(own(known));
      if (known != null) {
        withAnswers.put(known.id(), latest.get());
      }
    }
    if (latest.isPresent()) {
      Session used = latest.get();
      if (used.expiredAt(time)) {
        forget(used.id());
      } else {
        used.used(time);
      }
    }
    return latest;
  }

  /** Finds a session without counting it as used. */
  Optional<Session> peek(SessionId id) {
    Session session = withAnswers.get(id);
    return Optional.ofNullable(session == null ? withoutAnswers.get(id) : session);
  }

  /** Returns a session that can be changed: a copy if a snapshot may still need the original. */
  private Session own(Session session) {
    return session.generation() == generation ? session : session.copy(generation);
  }

  /** Begins a session, perhaps again: commands older than the last forgotten one do not count as new. */
  Session begin(SessionId id, long timeout, long digest, long lowest) {
    Session session = new Session(id, timeout, digest, forgotten, generation);
    session.restore(time, 0, lowest);
    add(session);
    return session;
  }

  /** Begins the session of a migrated key. */
  Session begin(MigratedCommand.Key key, long digest) {
    Session session = new Session(key.id(), key.expires(), digest, 0, generation);
    add(session);
    return session;
  }

  /** Adds a complete session, whose id the table does not have. */
  void add(Session session) {
    withAnswers.put(session.id(), session);
    keys += session.isKey() ? 1 : 0;
    numbers += session.span();
    bytes += session.bytes();
    latest = Optional.of(session);
    makeRoom(session);
  }

  /** Removes the answers below a number, which the client will not request again. */
  void forgetBelow(Session session, long number) {
    numbers -= session.span();
    bytes -= session.forgetBelow(number);
    numbers += session.span();
  }

  /** Stores the answer to a command that was applied as entry {@code index}. */
  void keep(Session session, long number, long index, Answer answer) {
    numbers -= session.span();
    session.keep(number, index, answer);
    numbers += session.span();
    bytes += answer.length();
    makeRoom(session);
  }

  /**
   * Replaces the stand-in that was kept for a command in a {@link StateMachineApplyBatch}, unless it is forgotten
   * already.
   */
  void replace(Session session, long number, Answer standIn, Answer answer) {
    if (withAnswers.get(session.id()) == session && session.answer(number).orElse(answer) == standIn) {
      session.keep(number, 0, answer);
      bytes += answer.length();
      if (bytes > limits.answerBytes()) {
        forgetAnswers();
      }
    }
  }

  /** Drops the eldest sessions. A key has one number, so it is dropped only if there are too many sessions. */
  private void makeRoom(Session inUse) {
    if (isOverfull()) {
      evictFrom(withoutAnswers, inUse);
      evictFrom(withAnswers, inUse);
    }
    if (bytes > limits.answerBytes()) {
      forgetAnswers();
    }
  }

  private boolean isOverfull() {
    return room() < 0 || numbers > limits.numbers();
  }

  private void evictFrom(Map<SessionId, Session> sessions, Session inUse) {
    Iterator<Session> eldest = sessions.values().iterator();
    while (eldest.hasNext() && isOverfull()) {
      Session session = eldest.next();
      if (session != inUse && (session.span() > 1 || room() < 0)) {
        eldest.remove();
        evicted(session);
      }
    }
  }

  /** Forgets no more than needed: to go through all sessions would hold up the event loop for tens of milliseconds. */
  private void forgetAnswers() {
    Iterator<Session> eldest = withAnswers.values().iterator();
    while (bytes > limits.answerBytes() && eldest.hasNext()) {
      Session session = eldest.next();
      eldest.remove();
      withoutAnswers.put(session.id(), session);
      bytes -= session.bytes();
      session.forgetAnswers();
      bytes += session.bytes();
    }
    latest = Optional.empty();
  }

  /** Restores the time and the last forgotten entry from a snapshot. */
  void restore(long snapshotTime, long forgottenUpTo) {
    time = snapshotTime;
    forgotten = forgottenUpTo;
  }
}
