package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the writes that were called after a rejected write, and that have or may have taken effect. A retry of the
 * rejected write would be applied after them, so it is allowed only if that order makes no difference.
 */
final class RetryOrderCheck {
  /** The key of a map, or a counter with an empty key. Maps and counters have different prefixes in their names. */
  private record Target(String name, String key) {
  }

  /** {@code reply} is empty if the outcome is unknown. */
  private record Outcome(Command command, Optional<SharedReply> reply) {
  }

  private static final Buffer NO_VALUE = Buffer.buffer();

  /** For each target, the earliest write that was called after the rejected write. */
  private final Map<Target, Outcome> earliest = new HashMap<>();
  private final Set<String> writtenMaps = new HashSet<>();
  private final Set<String> clearedMaps = new HashSet<>();
  private final Set<String> swappedCounters = new HashSet<>();

  /** True for the commands that write to a map or a counter. */
  static boolean isWrite(Command command) {
    return command instanceof Command.Put || command instanceof Command.Remove || command instanceof Command.Clear
      || command instanceof Command.Add || command instanceof Command.Swap;
  }

  /** The command without the value of a put, which this class does not need. */
  static Command withoutValue(Command command) {
    return command instanceof Command.Put put
      ? new Command.Put(put.map(), put.key(), put.condition(), put.ttl(), put.lease(), NO_VALUE) : command;
  }

  private static Target targetOf(Command write) {
    if (write instanceof Command.Put put) {
      return new Target(put.map(), put.key());
    } else if (write instanceof Command.Remove remove) {
      return new Target(remove.map(), remove.key());
    }
    return new Target(write instanceof Command.Add add ? add.counter() : ((Command.Swap) write).counter(), "");
  }

  /** Adds a write that was called before all writes that were added so far. */
  void add(Command write, Optional<SharedReply> reply) {
    if (write instanceof Command.Clear clear) {
      clearedMaps.add(clear.map());
      return;
    }
    Target target = targetOf(write);
    earliest.put(target, new Outcome(write, reply));
    writtenMaps.add(target.name());
    if (write instanceof Command.Swap) {
      swappedCounters.add(target.name());
    }
  }

  /**
   * True if retrying the rejected write now could leave a different state than the original order of the calls.
   * Additions to a counter do not conflict with each other, since their sum is the same in any order.
   */
  boolean conflictWith(Command rejected) {
    if (rejected instanceof Command.Clear clear) {
      return writtenMaps.contains(clear.map());
    } else if (rejected instanceof Command.Add add) {
      return swappedCounters.contains(add.counter());
    }
    Target target = targetOf(rejected);
    return earliest.containsKey(target) || clearedMaps.contains(target.name());
  }

  /**
   * Returns the reply of the next write to the same key, if both writes are unconditional puts without a lease and the
   * next write has succeeded. The rejected put then needs no retry, since its value would have been overwritten.
   */
  Optional<SharedReply> replyThatOverwrites(Command rejected) {
    Outcome next = isPlainPut(rejected) ? earliest.get(targetOf(rejected)) : null;
    return next == null || !isPlainPut(next.command()) ? Optional.empty()
      : next.reply().filter(reply -> reply.status() == SharedReply.Status.OK);
  }

  private static boolean isPlainPut(Command command) {
    return command instanceof Command.Put put && put.lease() == 0 && put.condition().kind() == Condition.ANY.kind();
  }
}
