package io.rafty.vertx.shared.internal.format;

import io.rafty.vertx.shared.MapChange.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A change of one entry of a map.
 *
 * @param revision the number of the change, larger than that of every change before
 * @param value    the new value; empty if the entry is gone
 */
public record Change(Kind kind, String map, String key, long revision, Optional<Buffer> value) {

  public long size() {
    return QuotaCountedItem.sizeOf(key, value.map(Buffer::length).orElse(0));
  }

  public Buffer append(Buffer out) {
    Bytes.key(Bytes.text(out.appendByte((byte) kind.ordinal()), map), key).appendLong(revision);
    return Bytes.maybe(out, value);
  }

  public static Change read(Bytes.In in) {
    return new Change(in.oneOf(Kind.values()), in.text(), in.key(), in.number(), in.maybe());
  }
}
