package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.MapChange;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Entry;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves queries for the entries or keys of a map, one page at a time. All pages show the state at the time of the
 * query, because the cursor retains the entries of that time. Cursors are not part of the replicated state.
 */
public final class PagedMapQueries {

  /** A page is full once it has this many bytes. */
  static final int PAGE_BYTES = 64 << 10;

  /** The maximum number of open cursors. Each may retain entries that have been removed from the state. */
  public static final int MAX_OPEN_CURSORS = 256;

  private record Cursor(String map, String prefix, boolean values, long revision, Iterator<Entry> rest) {
  }

  private final Map<Long, Cursor> cursors = new LinkedHashMap<>();
  private long lastCursor;

  /**
   * Returns the first page. If more pages follow, the reply has the status {@code WAITING}, and its value is the number
   * of a cursor.
   */
  public SharedReply first(State state, String map, String prefix, boolean values) {
    byte[] start = Bytes.keyBytes(prefix);
    return page(new Cursor(map, prefix, values, state.common().revision(),
      state.maps().freeze().from(entry -> entry.compareTo(map, start) < 0)));
  }

  /** The next page, in the same format as the first; {@code LOST} if the cursor was evicted. */
  public SharedReply next(Query.More query) {
    Cursor cursor = cursors.remove(query.cursor());
    return cursor == null || !query.wanted() ? SharedReply.of(Status.LOST) : page(cursor);
  }

  private SharedReply page(Cursor cursor) {
    List<Change> found = new ArrayList<>();
    long bytes = 0;
    while (bytes < PAGE_BYTES) {
      Entry entry = cursor.rest.hasNext() ? cursor.rest.next() : null;
      if (entry == null || !entry.map().equals(cursor.map) || !entry.key().startsWith(cursor.prefix)) {
        return new SharedReply(Status.OK, cursor.revision, Optional.empty(), found);
      }
      Change change = cursor.values
        ? new Change(MapChange.Kind.PUT, cursor.map, entry.key(), entry.revision(), Optional.of(entry.value()))
        : new Change(MapChange.Kind.PUT, "", entry.key(), 0, Optional.empty());
      found.add(change);
      bytes += change.size();
    }
    if (cursors.size() >= MAX_OPEN_CURSORS) {
      cursors.remove(cursors.keySet().iterator().next());
    }
    lastCursor++;
    cursors.put(lastCursor, cursor);
    return new SharedReply(Status.WAITING, cursor.revision, Optional.of(Buffer.buffer().appendLong(lastCursor)), found);
  }
}
