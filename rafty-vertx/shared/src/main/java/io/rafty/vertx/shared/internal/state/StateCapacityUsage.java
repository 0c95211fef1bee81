package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Entry;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * How full this server's copy of the state is.
 *
 * @param heapBytes the heap that the state takes
 * @param uncounted the heap usage minus the size of the items; may be negative
 * @param entries the number of map entries, excluding entries bound to a lease
 * @param entryBytes their size
 * @param noticedShare the heap share that a server has published in a notice; {@code Long.MAX_VALUE} without a notice
 * @param noticedMillis the time until that notice expires
 */
public record StateCapacityUsage(long heapBytes, long uncounted, int entries, long entryBytes, long noticedShare,
                                 long noticedMillis) {

  /** The map that holds the notice, under the empty key. It cannot clash, since application maps have a prefix. */
  public static final String NOTICES = "heap";

  public static final StateCapacityUsage NONE = new StateCapacityUsage(0, 0, 0, 0, Long.MAX_VALUE, 0);

  public static StateCapacityUsage of(State state) {
    Optional<Entry> notice = state.maps().get(NOTICES, "").filter(entry -> entry.bytes().length == Long.BYTES);
    return new StateCapacityUsage(state.common().heapBytes(), state.common().uncounted(), state.maps().unleased(),
      state.maps().unleasedBytes(), notice.map(entry -> entry.value().getLong(0)).orElse(Long.MAX_VALUE),
      notice.map(entry -> entry.expires() - state.common().time()).orElse(0L));
  }

  public Buffer encode() {
    return Buffer.buffer().appendLong(heapBytes).appendLong(uncounted).appendInt(entries).appendLong(entryBytes)
      .appendLong(noticedShare).appendLong(noticedMillis);
  }

  public static StateCapacityUsage decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes);
    return new StateCapacityUsage(in.number(), in.number(), in.count(), in.number(), in.number(), in.number());
  }
}
