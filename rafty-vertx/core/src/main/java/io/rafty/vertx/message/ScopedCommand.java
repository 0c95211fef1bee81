package io.rafty.vertx.message;

import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A command whose idempotency key belongs to one caller. It has both forms of the key, because old data may
 * hold the key without its scope.
 *
 * @param key the key as the caller has sent it
 * @param scopedKey the key within the caller's scope
 * @param since an index that was applied before the key was first used; empty if the caller has named none
 * @param waits false if the caller finds the leader itself, so that the command fails at once if no leader is known
 * @param command the command for the state machine
 */
public record ScopedCommand(String key, String scopedKey, OptionalLong since, boolean waits, Buffer command) {

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if a key or the index is not valid
   */
  public ScopedCommand {
    Objects.requireNonNull(command, "command");
    if (!FixedLimits.isKey(key) || !FixedLimits.isKey(scopedKey)) {
      throw new IllegalArgumentException("an idempotency key must have 1 to " + FixedLimits.MAX_KEY_CHARS
        + " printable ASCII characters without spaces, not '" + (FixedLimits.isKey(key) ? scopedKey : key) + "'");
    }
    if (since.orElse(0) < 0) {
      throw new IllegalArgumentException("an index must not be negative: " + since.getAsLong());
    }
  }
}
