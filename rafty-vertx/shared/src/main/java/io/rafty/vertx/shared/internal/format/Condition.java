package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * The condition under which an entry is written or removed.
 *
 * @param kind     what is compared
 * @param revision the expected revision, for {@code REVISION}
 * @param value    the expected value, for {@code VALUE}
 */
public record Condition(Kind kind, long revision, Buffer value) {

  /** What is compared. The ordinal is stored. */
  public enum Kind { ANY, ABSENT, PRESENT, REVISION, VALUE }

  public static final Condition ANY = new Condition(Kind.ANY, 0, Buffer.buffer());
  public static final Condition ABSENT = new Condition(Kind.ABSENT, 0, Buffer.buffer());
  public static final Condition PRESENT = new Condition(Kind.PRESENT, 0, Buffer.buffer());

  public static Condition value(Buffer value) {
    return new Condition(Kind.VALUE, 0, value);
  }

  public boolean holds(Optional<Entry> entry) {
    return switch (kind) {
      case ANY -> true;
      case ABSENT -> entry.isEmpty();
      case PRESENT -> entry.isPresent();
      case REVISION -> entry.isPresent() && entry.get().revision() == revision;
      case VALUE -> entry.isPresent() && entry.get().value().equals(value);
    };
  }

  Buffer append(Buffer out) {
    return Bytes.blob(out.appendByte((byte) kind.ordinal()).appendLong(revision), value);
  }

  static Condition read(Bytes.In in) {
    return new Condition(in.oneOf(Kind.values()), in.number(), in.blob());
  }
}
