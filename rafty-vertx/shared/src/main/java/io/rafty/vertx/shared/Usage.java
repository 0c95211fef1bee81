package io.rafty.vertx.shared;

import io.vertx.core.buffer.Buffer;

/**
 * How full this server's copy of the state is.
 *
 * @param uncounted  the bytes of heap that the state takes beyond the size of its items; may be negative
 * @param entries    the number of entries of maps
 * @param entryBytes their size
 */
record Usage(long uncounted, int entries, long entryBytes) {

  static final Usage NONE = new Usage(0, 0, 0);

  Buffer encode() {
    return Buffer.buffer().appendLong(uncounted).appendInt(entries).appendLong(entryBytes);
  }

  static Usage decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes);
    return new Usage(in.number(), in.count(), in.number());
  }
}
