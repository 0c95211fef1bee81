package io.rafty.vertx.service.internal.state;

import java.time.Instant;
import java.util.UUID;

/**
 * Computes the rank of a key: a number that sorts like the key. If two keys of one class have different ranks, their
 * natural order is the order of their ranks. Keys with the same rank must be compared.
 */
final class KeyRanks {

  private static final int MAX_BYTE = 0xFF;

  private KeyRanks() {
  }

  static boolean supports(Object key) {
    return isExact(key) || key instanceof String || key instanceof UUID || key instanceof Instant;
  }

  /** True if keys of this class are equal whenever their ranks are equal. */
  static boolean isExact(Object key) {
    return key instanceof Long || key instanceof Integer;
  }

  /** Returns the rank of a key. Throws a {@link ClassCastException} if the key's class is not supported. */
  static long of(Object key) {
    return switch (key) {
      case Long number -> number;
      case Integer number -> number;
      case String text -> ofPrefix(text);
      case UUID id -> id.getMostSignificantBits();
      default -> ((Instant) key).getEpochSecond();
    };
  }

  /** Uses one byte for each of the first 8 characters. A character that does not fit into a byte ends the prefix. */
  private static long ofPrefix(String text) {
    long rank = 0;
    for (int i = 0; i < Math.min(Long.BYTES, text.length()); i++) {
      long letter = Math.min(MAX_BYTE, text.charAt(i));
      rank |= letter << (Byte.SIZE * (Long.BYTES - 1 - i));
      if (letter == MAX_BYTE) {
        break;
      }
    }
    // the bytes are unsigned, but ranks are compared as signed numbers
    return rank ^ Long.MIN_VALUE;
  }
}
