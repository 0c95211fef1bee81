package io.rafty.vertx.shared;

import io.rafty.vertx.shared.SharedReply.Status;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The replicated state. It depends only on the commands, their order and their times. All collections are sorted, so
 * that every server does the same in the same order, whether it has applied all commands or restored a snapshot.
 */
final class State {

  private final CommonState common = new CommonState();
  private final Leases leases = new Leases(common);
  private final Semaphores semaphores = new Semaphores(common);
  private final Maps maps = new Maps(common);
  private final TreeMap<String, Long> counters = new TreeMap<>();

  CommonState common() {
    return common;
  }

  Leases leases() {
    return leases;
  }

  Semaphores semaphores() {
    return semaphores;
  }

  Maps maps() {
    return maps;
  }

  Map<String, Long> counters() {
    return counters;
  }

  /** Advances the cluster's time, then applies a command. */
  SharedReply apply(long time, Command command) {
    advance(time);
    return command instanceof Command.Limited limited ? apply(limited.command(), limited.capacity())
      : apply(command, Capacity.IMPLIED);
  }

  private SharedReply apply(Command command, Capacity capacity) {
    if (command instanceof Command.Open open) {
      return leases.open(open.ttl(), capacity);
    } else if (command instanceof Command.Keep keep) {
      return leases.keep(keep.lease());
    } else if (command instanceof Command.End end) {
      end(end.lease());
    } else if (command instanceof Command.Acquire acquire) {
      return acquire(acquire, capacity);
    } else if (command instanceof Command.Release release) {
      leases.release(release.claim());
      semaphores.release(release.claim());
    } else if (command instanceof Command.Put put) {
      return put.lease() == 0 || leases.has(put.lease()) ? maps.put(put, capacity) : SharedReply.of(Status.GONE);
    } else if (command instanceof Command.Remove remove) {
      return maps.remove(remove);
    } else if (command instanceof Command.Clear clear) {
      return maps.clear(clear.map());
    } else if (command instanceof Command.Raise raise) {
      common.raise(raise.floor());
    } else if (command instanceof Command.Add add) {
      return set(add.counter(), counter(add.counter()) + add.delta(), capacity);
    } else if (command instanceof Command.Swap swap) {
      long now = counter(swap.counter());
      return now == swap.expected() ? set(swap.counter(), swap.value(), capacity)
        : SharedReply.of(Status.CONDITION_FAILED, now);
    }
    return SharedReply.of(Status.OK);
  }

  private SharedReply acquire(Command.Acquire acquire, Capacity capacity) {
    if (!leases.has(acquire.claim().lease())) {
      return SharedReply.of(Status.GONE);
    }
    boolean known = semaphores.claim(acquire.claim()).isPresent();
    return !known && leases.isReleased(acquire.claim()) ? SharedReply.of(Status.RELEASED)
      : semaphores.acquire(acquire, capacity);
  }

  /**
   * Advances the cluster's time, and removes what has expired. This also happens for a command that cannot be decoded.
   */
  void advance(long time) {
    common.touched().clear();
    common.advance(time);
    leases.expired().forEach(this::end);
    maps.expire();
  }

  private void end(long lease) {
    if (leases.has(lease)) {
      leases.remove(lease);
      semaphores.ended(lease);
      maps.ended(lease);
    }
  }

  /** The value of a counter. A counter that is 0 is not stored. */
  long counter(String name) {
    return counters.getOrDefault(name, 0L);
  }

  private SharedReply set(String name, long value, Capacity capacity) {
    boolean there = counters.containsKey(name);
    long size = CommonState.size(name, Long.BYTES);
    Optional<SharedReply> full = common.refusal(capacity, 1, size);
    if (!there && value != 0 && full.isPresent()) {
      return full.get();
    }
    if (value == 0) {
      counters.remove(name);
    } else {
      counters.put(name, value);
    }
    if (there && value == 0) {
      common.free(size);
    } else if (!there && value != 0) {
      common.reserve(size);
    }
    return SharedReply.of(Status.OK, value);
  }

  /** Restores a counter from a snapshot, to which no limit applies. */
  void add(String name, long value) {
    counters.put(name, value);
    common.reserve(CommonState.size(name, Long.BYTES));
  }

  /** When the next lease or entry expires. */
  Optional<Long> nextDue() {
    return Stream.of(leases.nextDeadline(), maps.nextExpiry()).flatMap(Optional::stream).min(Long::compare);
  }
}
