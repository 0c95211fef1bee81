package io.rafty.vertx.internal.health;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * The values of the {@link CommandOutcomeChecksum} at selected entries, in log order. The first value is the origin of
 * the checksum, and the last value is the latest. Each busy group compares hundreds of values per second, so they are
 * kept in one array.
 */
public final class ChecksumHistory {

  /** Alternating values: the index of an entry, and the sum after that entry. */
  private final long[] pairs;

  /** Creates a history that uses the array without copying it. The array must have at least one pair. */
  ChecksumHistory(long[] pairs) {
    this.pairs = pairs;
  }

  /** Reads what {@link #toBytes} has written, and throws {@link IllegalArgumentException} for anything else. */
  static ChecksumHistory read(byte[] bytes) {
    if (bytes.length == 0 || bytes.length % (2 * Long.BYTES) != 0) {
      throw new IllegalArgumentException(bytes.length + " bytes are no pairs of an entry and a sum");
    }
    LongBuffer numbers = ByteBuffer.wrap(bytes).asLongBuffer();
    long[] pairs = new long[numbers.remaining()];
    numbers.get(pairs);
    for (int at = 2; at < pairs.length; at += 2) {
      if (pairs[at] <= pairs[at - 2]) {
        throw new IllegalArgumentException("entry " + pairs[at] + " follows entry " + pairs[at - 2]);
      }
    }
    return new ChecksumHistory(pairs);
  }

  byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(pairs.length * Long.BYTES);
    bytes.asLongBuffer().put(pairs);
    return bytes.array();
  }

  long origin() {
    return pairs[0];
  }

  long latest() {
    return pairs[pairs.length - 2];
  }

  boolean has(long entry) {
    return IntStream.range(0, pairs.length / 2).anyMatch(pair -> pairs[2 * pair] == entry);
  }

  /** The first entry in both histories at which the sums have grown by different amounts. */
  OptionalLong differAt(ChecksumHistory other) {
    return differAt(other, entry -> true);
  }

  /** Compares the histories only at the selected entries. */
  OptionalLong differAt(ChecksumHistory other, LongPredicate selected) {
    OptionalLong offset = OptionalLong.empty();
    int theirs = 0;
    for (int at = 0; at < pairs.length; at += 2) {
      while (theirs < other.pairs.length && other.pairs[theirs] < pairs[at]) {
        theirs += 2;
      }
      if (theirs < other.pairs.length && other.pairs[theirs] == pairs[at] && selected.test(pairs[at])) {
        long difference = pairs[at + 1] - other.pairs[theirs + 1];
        if (offset.isEmpty()) {
          offset = OptionalLong.of(difference);
        } else if (offset.getAsLong() != difference) {
          return OptionalLong.of(pairs[at]);
        }
      }
    }
    return OptionalLong.empty();
  }
}
