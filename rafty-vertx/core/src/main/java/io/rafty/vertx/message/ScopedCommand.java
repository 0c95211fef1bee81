package io.rafty.vertx.message;

import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A command whose idempotency key belongs to one caller. It also has the forms that earlier releases have given that
 * key, because the cluster may still hold one of them. All three are equal if the key has always had the same form.
 *
 * @param key the key within the caller's scope
 * @param subjectKey the key within the scope that release 21e07575 has given the caller
 * @param unscopedKey the key as releases without scopes have stored it
 * @param since an index that was applied before the key was first used; empty if the caller has named none
 * @param waits false if the caller finds the leader itself, so that the command fails at once if no leader is known
 * @param command the command for the state machine
 */
public record ScopedCommand(String key, String subjectKey, String unscopedKey, OptionalLong since, boolean waits,
                            Buffer command) {

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if a key or the index is not valid
   */
  public ScopedCommand {
    Objects.requireNonNull(command, "command");
    FixedLimits.requireKey(key);
    FixedLimits.requireKey(subjectKey);
    FixedLimits.requireKey(unscopedKey);
    if (since.orElse(0) < 0) {
      throw new IllegalArgumentException("an index must not be negative: " + since.getAsLong());
    }
  }
}
