package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.Codec;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Function;

/**
 * The latest value of one map entry that this server knows, from a watch, a read or the reply to a write. The copy may
 * be behind, so every write is a compare-and-set.
 */
final class EntryCopy {

  private static final Codec<Buffer> BYTES = Codec.of(Function.identity(), Function.identity());
  private static final long UNKNOWN = -1;

  private final StateAccess access;
  private final String map;
  private final Buffer key;
  private Runnable changed = () -> { };
  private Optional<Buffer> value = Optional.empty();
  private long revision = UNKNOWN;
  private long changedAt;

  EntryCopy(StateAccess access, String map, String key) {
    this.access = access;
    this.map = map;
    this.key = Buffer.buffer(key);
  }

  /** Keeps the copy up to date, and calls the listener for the first value and for each change. */
  Future<Watch> follow(Runnable listener) {
    changed = listener;
    return new SharedMap<>(access, map, BYTES, BYTES).follow(key,
      state -> watched(state.revision(), Optional.ofNullable(state.entries().get(key))),
      change -> {
        // The watch also reports the longer keys that begin with this key.
        if (change.key().equals(key)) {
          watched(change.revision(), change.value());
        }
      });
  }

  boolean isKnown() {
    return revision != UNKNOWN;
  }

  Optional<Buffer> value() {
    return value;
  }

  /** For how many milliseconds this server has known the current value. */
  long age() {
    return access.env().now() - changedAt;
  }

  /** Updates the copy with a linearizable read. */
  Future<Void> refresh() {
    Optional<Buffer> before = value;
    return access.read(new Query.Get(map, Bytes.toKey(key))).compose(reply -> {
      replied(before, reply.number(), reply.value());
      return Future.succeededFuture();
    });
  }

  /**
   * Writes a value if the entry still has the value of this copy.
   *
   * @param ttl the time to live in milliseconds; 0 for none
   * @return false if the entry has another value, which the copy then knows
   */
  Future<Boolean> replace(Buffer next, long ttl) {
    Optional<Buffer> before = value;
    Condition unchanged = before.map(Condition::value).orElse(Condition.ABSENT);
    return access.command(new Command.Put(map, Bytes.toKey(key), unchanged, ttl, 0, next)).map(reply -> {
      boolean written = reply.status() == Status.OK;
      replied(before, reply.number(), written ? Optional.of(next) : reply.value());
      return written;
    });
  }

  private void watched(long at, Optional<Buffer> found) {
    if (at > revision) {
      set(at, found);
    }
  }

  /** A reply has no revision for an absent entry, so it counts only if nothing was learned since the request. */
  private void replied(Optional<Buffer> before, long at, Optional<Buffer> found) {
    if (found.isPresent() ? at >= revision : value.equals(before)) {
      set(Math.max(at, revision), found);
    }
  }

  private void set(long at, Optional<Buffer> found) {
    boolean differs = !isKnown() || !value.equals(found);
    revision = at;
    if (differs) {
      value = found;
      changedAt = access.env().now();
      changed.run();
    }
  }
}
