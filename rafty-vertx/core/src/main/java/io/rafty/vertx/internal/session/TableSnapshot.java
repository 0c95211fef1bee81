package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The sessions at the beginning of a snapshot: a byte for the format, the time, the last forgotten entry, the number of
 * sessions, then each session with its answers, least recently used first. There may be many, so they are written and
 * read in chunks, and commands need not wait for all of them.
 *
 * <p>The {@link SnapshotAttributes} come first, each in the shape of a session without answers and with the timeout -1.
 * They have the id of the first real session, if there is one. So a release that knows no notes reads them as sessions
 * that are replaced or expire at once, and can still restore the snapshot.
 *
 * <p>Format 2 has the same layout. It marks a snapshot that lacks the states on disk, which no earlier release may
 * restore and no server may accept from another.
 *
 * <p>Format 3 is written after {@link SessionTable#requireFormat3}. A byte of flags follows its number, and one of them
 * marks a snapshot that lacks the states on disk. Another says that the table keeps {@link KeyDigests}. The sessions
 * are then followed by the number of chunks, and each chunk has its bounds, the number of its digests, and the digests.
 *
 * <p>Format 4 is written after the {@link FormatSwitch}. It is format 3 with the index of that entry behind the flags.
 */
final class TableSnapshot {

  private static final byte WHOLE = 1;
  private static final byte PARTIAL = 2;
  private static final byte WITH_FLAGS = 3;
  private static final byte FORMAT = 4;
  private static final int PARTIAL_FLAG = 1;
  private static final int DIGESTS_FLAG = 2;
  private static final int KNOWN_FLAGS = PARTIAL_FLAG | DIGESTS_FLAG;
  private static final long NOTE = -1;
  private static final int HEAD = 2 * Long.BYTES + Integer.BYTES;
  private static final int SESSION_HEAD = 8 * Long.BYTES + Integer.BYTES;
  private static final int BOUNDS = 4 * Long.BYTES;
  private static final int NO_ANSWER = -1;
  private static final int PIECE = 1 << 16;

  /** A snapshot, divided into its sessions and the state of the application. */
  record Parts(SessionTable sessions, SnapshotAttributes notes, boolean whole, ChunkSource state) {
  }

  private TableSnapshot() {
  }

  /** The same with notes, which may be added until the first chunk is read. */
  static ChunkSource of(SessionTable table, SnapshotAttributes notes, boolean whole) {
    return new Writer(table, notes, whole);
  }

  /** Reads the sessions of a snapshot up to entry {@code index}, however the data is divided into chunks. */
  static Future<Parts> read(long index, ChunkSource chunks, SessionTable.Limits limits) {
    return read(index, chunks, limits, true);
  }

  /** The same. A witness passes false, and gets a table that keeps no digests. */
  static Future<Parts> read(long index, ChunkSource chunks, SessionTable.Limits limits, boolean withDigests) {
    Reader reader = new Reader(index, limits, withDigests);
    return chunks.forEachWhile(reader::take).map(read -> {
      if (!reader.over) {
        throw new IllegalStateException("the snapshot is truncated: it ends in the middle of the sessions");
      }
      Buffer begun = reader.rest();
      return new Parts(reader.table, reader.notes, reader.whole,
        new JoinedChunks(List.of(ChunkSource.of(begun), chunks)));
    });
  }

  /**
   * Reads past the sessions without keeping them.
   *
   * @throws StreamCorruptedException if the data does not begin with sessions in a known format
   */
  static void skip(DataInputStream in) throws IOException {
    byte format = in.readByte();
    if (format < WHOLE || format > FORMAT) {
      throw new StreamCorruptedException("its sessions have the unknown format " + format);
    }
    int flags = format >= WITH_FLAGS ? in.readUnsignedByte() : 0;
    if ((flags & ~KNOWN_FLAGS) != 0) {
      throw new StreamCorruptedException("its sessions have the unknown flags " + flags);
    }
    in.skipNBytes((format == FORMAT ? Long.BYTES : 0) + HEAD - Integer.BYTES);
    for (int sessions = in.readInt(); sessions > 0; sessions--) {
      in.skipNBytes(SESSION_HEAD - Integer.BYTES);
      for (int answers = in.readInt(); answers > 0; answers--) {
        int length = in.readInt();
        in.skipNBytes(length == NO_ANSWER ? 0 : length);
      }
    }
    for (int chunks = (flags & DIGESTS_FLAG) == 0 ? 0 : in.readInt(); chunks > 0; chunks--) {
      in.skipNBytes(BOUNDS);
      in.skipNBytes((long) in.readInt() * Long.BYTES);
    }
  }

  /** False if no snapshot can begin with this data or, if {@code all} is true, consist of it. */
  static boolean isPossible(Buffer begun, boolean all) {
    Reader reader = new Reader(0, SessionTable.Limits.STANDARD, false);
    try {
      return (reader.take(begun) ? !all : reader.over) && reader.whole;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  private static final class Writer implements ChunkSource {

    private final Iterator<Session> sessions;
    private final int count;
    private final SessionId first;
    private final Iterator<KeyDigests.Frozen> digests;
    /** Present until it is written, if the table keeps digests. */
    private Optional<Integer> digestChunks;
    private Optional<SnapshotAttributes> notes;
    private Buffer piece;
    private Optional<Session> current = Optional.empty();
    private long next;

    private Writer(SessionTable table, SnapshotAttributes notes, boolean whole) {
      List<Session> frozen = table.frozen();
      sessions = frozen.iterator();
      count = frozen.size();
      first = frozen.isEmpty() ? new SessionId(0, 0) : frozen.get(0).id();
      this.notes = Optional.of(notes);
      List<KeyDigests.Frozen> chunks = table.digests().frozen();
      digests = chunks.iterator();
      digestChunks = table.keepsDigests() ? Optional.of(chunks.size()) : Optional.empty();
      int flags = (whole ? 0 : PARTIAL_FLAG) | (table.keepsDigests() ? DIGESTS_FLAG : 0);
      if (table.isSwitched()) {
        piece = Buffer.buffer().appendByte(FORMAT).appendByte((byte) flags).appendLong(table.switchedAt());
      } else {
        piece = table.needsFormat3() ? Buffer.buffer().appendByte(WITH_FLAGS).appendByte((byte) flags)
          : Buffer.buffer().appendByte(whole ? WHOLE : PARTIAL);
      }
      piece.appendLong(table.time()).appendLong(table.forgotten());
    }

    /** Each note has the index of its snapshot, since an earlier release may copy one into its next snapshot. */
    private void write(SnapshotAttributes all) {
      piece.appendInt(all.byKey().size() + count);
      all.byKey().forEach((key, value) -> piece.appendLong(first.high()).appendLong(first.low()).appendLong(NOTE)
        .appendLong(key).appendLong(value).appendLong(0).appendLong(0).appendLong(all.index()).appendInt(0));
    }

    @Override
    public Future<Optional<Buffer>> next() {
      notes.ifPresent(this::write);
      notes = Optional.empty();
      while (piece.length() < PIECE && (current.isPresent() || sessions.hasNext())) {
        if (current.isEmpty()) {
          begin(sessions.next());
        } else if (next < current.get().end()) {
          answer(current.get().answer(next++));
        } else {
          current = Optional.empty();
        }
      }
      while (piece.length() < PIECE && (digestChunks.isPresent() || digests.hasNext())) {
        digestChunks.ifPresentOrElse(piece::appendInt, () -> chunk(digests.next()));
        digestChunks = Optional.empty();
      }
      Buffer full = piece;
      piece = Buffer.buffer();
      return Future.succeededFuture(Optional.of(full).filter(bytes -> bytes.length() > 0));
    }

    private void begin(Session session) {
      current = Optional.of(session);
      next = session.lowest();
      piece.appendLong(session.id().high()).appendLong(session.id().low()).appendLong(session.timeout())
        .appendLong(session.digest()).appendLong(session.floor()).appendLong(session.lastUsed())
        .appendLong(session.lastApplied()).appendLong(session.lowest()).appendInt((int) session.span());
    }

    private void chunk(KeyDigests.Frozen chunk) {
      KeyDigests.Bounds bounds = chunk.bounds();
      ByteBuffer bytes = ByteBuffer.allocate(chunk.digests().remaining() * Long.BYTES);
      piece.appendLong(bounds.timeout()).appendLong(bounds.expires()).appendLong(bounds.floor())
        .appendLong(bounds.lastApplied()).appendInt(chunk.digests().remaining());
      bytes.asLongBuffer().put(chunk.digests());
      piece.appendBytes(bytes.array());
    }

    private void answer(Optional<Answer> answer) {
      piece.appendInt(answer.map(Answer::length).orElse(NO_ANSWER));
      answer.map(Answer::bytes).ifPresent(piece::appendBytes);
    }
  }

  private static final class Reader {

    private final SessionTable table;
    private final SnapshotAttributes notes;
    private final boolean withDigests;
    private boolean whole = true;
    private Buffer held = Buffer.buffer();
    private int position;
    private boolean begun;
    private boolean over;
    private int sessions;
    private boolean awaitsDigestChunks;
    private int digestChunks;
    private Optional<Session> current = Optional.empty();
    private long next;
    private long end;

    private Reader(long index, SessionTable.Limits limits, boolean withDigests) {
      this.withDigests = withDigests;
      table = new SessionTable(limits);
      notes = new SnapshotAttributes(index);
    }

    /** Adds a chunk. True if more data is needed. */
    private boolean take(Buffer piece) {
      held.appendBuffer(piece);
      while (!over && step()) {
        // reads all items that are complete
      }
      if (position >= PIECE) {
        held = rest();
        position = 0;
      }
      return !over;
    }

    private Buffer rest() {
      return held.getBuffer(position, held.length());
    }

    private boolean has(long bytes) {
      return held.length() - position >= bytes;
    }

    /** Reads the next item if it is complete. */
    private boolean step() {
      if (!begun) {
        return head();
      }
      if (current.isPresent() && next < end) {
        return answer(current.get());
      }
      current.ifPresent(table::add);
      current = Optional.empty();
      if (sessions > 0) {
        return session();
      }
      if (awaitsDigestChunks && has(Integer.BYTES)) {
        awaitsDigestChunks = false;
        digestChunks = count();
      }
      over = !awaitsDigestChunks && digestChunks == 0;
      return digestChunks > 0 && chunk();
    }

    private boolean chunk() {
      if (!has(BOUNDS + Integer.BYTES)) {
        return false;
      }
      int size = held.getInt(position + BOUNDS);
      if (size < 1 || size > KeyDigests.CHUNK_DIGESTS) {
        throw broken();
      }
      if (!has(BOUNDS + Integer.BYTES + (long) size * Long.BYTES)) {
        return false;
      }
      KeyDigests.Bounds bounds = new KeyDigests.Bounds(number(), number(), number(), number());
      int start = position + Integer.BYTES;
      position = start + size * Long.BYTES;
      if (withDigests) {
        table.digests().restore(new KeyDigests.Frozen(bounds,
          ByteBuffer.wrap(held.getBytes(start, position)).asLongBuffer()));
      }
      digestChunks--;
      return true;
    }

    private boolean head() {
      byte format = has(1) ? held.getByte(position) : WHOLE;
      if (format < WHOLE || format > FORMAT) {
        throw new IllegalStateException("the sessions of the snapshot have format " + format
          + ", but this version knows only 1 to " + FORMAT + ": start the server with the version that wrote them");
      }
      int flags = format >= WITH_FLAGS && has(2) ? held.getUnsignedByte(position + 1) : 0;
      if ((flags & ~KNOWN_FLAGS) != 0) {
        throw broken();
      }
      whole = format != PARTIAL && (flags & PARTIAL_FLAG) == 0;
      int start = format >= WITH_FLAGS ? 2 : 1;
      if (!has(start + (format == FORMAT ? Long.BYTES : 0) + HEAD)) {
        return false;
      }
      position += start;
      if (format == FORMAT) {
        table.switchFormats(number());
      } else if (format == WITH_FLAGS) {
        table.requireFormat3();
      }
      awaitsDigestChunks = (flags & DIGESTS_FLAG) != 0;
      if (awaitsDigestChunks && withDigests) {
        table.keepDigests();
      }
      table.restore(number(), number());
      sessions = count();
      begun = true;
      return true;
    }

    private boolean session() {
      if (!has(SESSION_HEAD)) {
        return false;
      }
      sessions--;
      Session session = new Session(new SessionId(number(), number()), number(), number(), number(), 0);
      long lastUsed = number();
      long lastApplied = number();
      next = number();
      session.restore(lastUsed, lastApplied, next);
      end = next + count();
      if (session.timeout() != NOTE || end != next) {
        current = Optional.of(session);
      } else if (next == notes.index()) {
        notes.byKey().put(session.digest(), session.floor());
      }
      return true;
    }

    private boolean answer(Session session) {
      if (!has(Integer.BYTES)) {
        return false;
      }
      int length = held.getInt(position);
      if (length != NO_ANSWER) {
        if (length < 0) {
          throw broken();
        }
        if (!has(Integer.BYTES + (long) length)) {
          return false;
        }
        session.keep(next, 0, Answer.read(held.slice(position + Integer.BYTES, position + Integer.BYTES + length)));
        position += length;
      }
      position += Integer.BYTES;
      next++;
      return true;
    }

    private long number() {
      position += Long.BYTES;
      return held.getLong(position - Long.BYTES);
    }

    private int count() {
      position += Integer.BYTES;
      int count = held.getInt(position - Integer.BYTES);
      if (count < 0) {
        throw broken();
      }
      return count;
    }

    private static IllegalStateException broken() {
      return new IllegalStateException("the sessions of the snapshot are not valid");
    }
  }
}
