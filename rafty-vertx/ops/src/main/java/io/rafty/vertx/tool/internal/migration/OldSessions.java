package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.session.SessionId;
import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replays the duplicate detection of af37554, to decide which commands of a log were applied. That needs the sessions
 * and keys, but neither their responses nor the state machine. Numbered sessions are dropped: they belong to processes
 * that have stopped.
 *
 * <p>An envelope of af37554 is a kind (1 byte) and a time (8), followed by: 0 the command; 1 the timeout of a new
 * session; 2 session, number and lowest open number (8 each), and the command; 3 timeout and since (8 each), the length
 * of a key (1), the key, and the command.
 */
final class OldSessions {

  private static final int MAX_SESSIONS = 10_000;
  private static final int MAX_KEYS = 100_000;
  private static final int MAX_SEQUENCE_NUMBERS = 1 << 20;
  private static final int SEQUENCE_WINDOW = 1 << 16;
  private static final int BODY_OFFSET = 9;
  private static final int KEY_OFFSET = 26;
  private static final MigratedCommand NOT_APPLIED = new MigratedCommand(Optional.empty(), Optional.empty());

  private static final class Session {

    private final long timeout;
    private long lastUsed;
    private long lowest;
    /** The sequence numbers that were applied, as offsets from {@link #lowest}. */
    private BitSet applied = new BitSet();

    private Session(long timeout, long lastUsed, long lowest) {
      this.timeout = timeout;
      this.lastUsed = lastUsed;
      this.lowest = lowest;
    }
  }

  private record Key(long index, long expires) {
  }

  private final Map<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<SessionId, Key> keys = new LinkedHashMap<>();
  private long time;
  private long forgotten;
  private long numbers;

  /**
   * Reads the sessions at the beginning of a snapshot, and writes them in format 1 of 2da5714d, as {@link
   * MigratedCommand}s would have left them.
   */
  void convertSnapshot(DataInputStream in, Consumer<Buffer> out) throws IOException {
    in.skipNBytes(Integer.BYTES + Byte.BYTES);
    time = in.readLong();
    forgotten = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      readSession(in);
    }
    int count = in.readInt();
    out.accept(Buffer.buffer().appendByte((byte) 1).appendLong(time).appendLong(forgotten).appendInt(count));
    for (int left = count; left > 0; left--) {
      SessionId id = SessionId.ofKey(new String(bytes(in), StandardCharsets.UTF_8));
      long digest = Buffer.buffer(bytes(in)).getLong(0);
      Key key = new Key(in.readLong(), in.readLong());
      byte[] answer = bytes(in);
      keys.put(id, key);
      // the fields: id, timeout, digest, floor, last use, last entry, lowest number, number of answers, answer
      out.accept(Buffer.buffer().appendLong(id.high()).appendLong(id.low()).appendLong(key.expires()).appendLong(digest)
        .appendLong(0).appendLong(0).appendLong(key.index()).appendLong(1).appendInt(1).appendInt(answer.length)
        .appendBytes(answer));
    }
  }

  private void readSession(DataInputStream in) throws IOException {
    long id = in.readLong();
    Session session = new Session(in.readLong(), in.readLong(), in.readLong());
    int answers = in.readInt();
    for (int i = 0; i < answers; i++) {
      int length = in.readInt();
      if (length >= 0) {
        in.skipNBytes(length);
        session.applied.set(i);
        numbers++;
      }
    }
    sessions.put(id, session);
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    return in.readNBytes(in.readInt());
  }

  /** Converts the next command of the log into the current envelope format. */
  Buffer convert(long index, Buffer data) {
    MigratedCommand decided = NOT_APPLIED;
    if (valid(data)) {
      advance(data.getLong(1));
      decided = switch (data.getByte(0)) {
        case 1 -> register(index, data.getLong(BODY_OFFSET));
        case 2 -> numbered(data);
        case 3 -> keyed(index, data);
        default -> new MigratedCommand(Optional.empty(), after(data, BODY_OFFSET));
      };
    }
    return decided.envelope(time);
  }

  private static boolean valid(Buffer data) {
    if (data.length() < BODY_OFFSET || data.getLong(1) < 0) {
      return false;
    }
    return switch (data.getByte(0)) {
      case 0 -> true;
      case 1 -> data.length() == 17 && data.getLong(BODY_OFFSET) >= 0;
      case 2 -> data.length() >= 33 && data.getLong(25) > 0 && data.getLong(25) <= data.getLong(17)
        && data.getLong(17) <= 1L << 62;
      case 3 -> data.length() >= KEY_OFFSET && data.getLong(BODY_OFFSET) >= 0 && data.getLong(17) >= 0
        && data.length() >= keyEnd(data) && key(data).matches("[!-~]+");
      default -> false;
    };
  }

  private static int keyEnd(Buffer data) {
    return KEY_OFFSET + data.getUnsignedByte(KEY_OFFSET - 1);
  }

  private static String key(Buffer data) {
    return new String(data.getBytes(KEY_OFFSET, keyEnd(data)), StandardCharsets.ISO_8859_1);
  }

  private static Optional<Buffer> after(Buffer data, int start) {
    return Optional.of(data.slice(start, data.length()));
  }

  /**
   * Advances the time, and drops the oldest sessions and keys if they have expired. Any other expired session or key is
   * dropped when it is used.
   */
  private void advance(long entryTime) {
    if (entryTime <= time) {
      return;
    }
    time = entryTime;
    while (!sessions.isEmpty() && expired(sessions.values().iterator().next())) {
      dropSession(sessions.keySet().iterator().next());
    }
    while (!keys.isEmpty() && time > keys.values().iterator().next().expires()) {
      dropKey(keys.keySet().iterator().next());
    }
  }

  private boolean expired(Session session) {
    return time - session.lastUsed > session.timeout;
  }

  private void dropSession(long id) {
    Optional.ofNullable(sessions.remove(id)).ifPresent(session -> numbers -= session.applied.cardinality());
  }

  private void dropKey(SessionId id) {
    Optional.ofNullable(keys.remove(id)).ifPresent(key -> forgotten = Math.max(forgotten, key.index()));
  }

  private MigratedCommand register(long index, long timeout) {
    sessions.put(index, new Session(timeout, time, 1));
    makeRoom();
    return NOT_APPLIED;
  }

  private MigratedCommand numbered(Buffer data) {
    long id = data.getLong(BODY_OFFSET);
    Session session = sessions.get(id);
    if (session == null || expired(session)) {
      dropSession(id);
      return NOT_APPLIED;
    }
    session.lastUsed = time;
    long lowest = data.getLong(25);
    if (lowest > session.lowest) {
      numbers -= session.applied.cardinality();
      session.applied = session.applied.get((int) Math.min(lowest - session.lowest, SEQUENCE_WINDOW), SEQUENCE_WINDOW);
      numbers += session.applied.cardinality();
      session.lowest = lowest;
    }
    long above = data.getLong(17) - session.lowest;
    if (above < 0 || above >= SEQUENCE_WINDOW || session.applied.get((int) above)) {
      return NOT_APPLIED;
    }
    session.applied.set((int) above);
    numbers++;
    makeRoom();
    return new MigratedCommand(Optional.empty(), after(data, 33));
  }

  /**
   * Drops the oldest sessions while a limit is exceeded. The session in use is never dropped, because it is the newest,
   * and cannot exceed a limit by itself.
   */
  private void makeRoom() {
    while (sessions.size() > MAX_SESSIONS || numbers > MAX_SEQUENCE_NUMBERS) {
      dropSession(sessions.keySet().iterator().next());
    }
  }

  private MigratedCommand keyed(long index, Buffer data) {
    SessionId id = SessionId.ofKey(key(data));
    Key before = keys.get(id);
    if (before != null && time <= before.expires()) {
      return NOT_APPLIED;
    }
    dropKey(id);
    long expires = time + data.getLong(BODY_OFFSET);
    Optional<MigratedCommand.Key> key = Optional.of(new MigratedCommand.Key(id, expires));
    if (data.getLong(17) < forgotten) {
      return new MigratedCommand(key, Optional.empty());
    }
    keys.put(id, new Key(index, expires));
    if (keys.size() > MAX_KEYS) {
      dropKey(keys.keySet().iterator().next());
    }
    return new MigratedCommand(key, after(data, keyEnd(data)));
  }
}
