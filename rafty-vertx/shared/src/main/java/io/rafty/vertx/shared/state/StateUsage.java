package io.rafty.vertx.shared.state;

import io.rafty.vertx.shared.format.Bytes;
import io.rafty.vertx.shared.format.Entry;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * How full this server's copy of the state is.
 *
 * @param heapBytes     the heap that the state takes
 * @param uncounted     the part of it beyond the size of the items; may be negative
 * @param entries       the number of entries of maps, without those of leases
 * @param entryBytes    their size
 * @param noticedShare  the share of a heap that a server has named in a notice; without one, the most
 * @param noticedMillis how long that notice still lasts
 */
public record StateUsage(long heapBytes, long uncounted, int entries, long entryBytes, long noticedShare,
                         long noticedMillis) {

  /** The map of the notice, whose key is empty. The names of the application's maps have a prefix. */
  public static final String NOTICES = "heap";

  public static final StateUsage NONE = new StateUsage(0, 0, 0, 0, Long.MAX_VALUE, 0);

  public static StateUsage of(State state) {
    Optional<Entry> notice = state.maps().get(NOTICES, "").filter(entry -> entry.bytes().length == Long.BYTES);
    return new StateUsage(state.common().heapBytes(), state.common().uncounted(), state.maps().unleased(),
      state.maps().unleasedBytes(), notice.map(entry -> entry.value().getLong(0)).orElse(Long.MAX_VALUE),
      notice.map(entry -> entry.expires() - state.common().time()).orElse(0L));
  }

  public Buffer encode() {
    return Buffer.buffer().appendLong(heapBytes).appendLong(uncounted).appendInt(entries).appendLong(entryBytes)
      .appendLong(noticedShare).appendLong(noticedMillis);
  }

  public static StateUsage decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes);
    return new StateUsage(in.number(), in.number(), in.count(), in.number(), in.number(), in.number());
  }
}
