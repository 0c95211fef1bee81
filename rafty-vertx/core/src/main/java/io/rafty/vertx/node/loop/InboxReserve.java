package io.rafty.vertx.node.loop;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Room in a full inbox for commands that may be urgent. Only the node's thread can ask whether they are, so each
 * calling thread has its own share for each state machine, which a flood from other threads cannot use. May be called
 * from any thread.
 */
final class InboxReserve {

  static final int REQUESTS_PER_CALLER = 64;
  /** Bounds a flood that has a new thread for each request. */
  private static final int REQUESTS_PER_MACHINE = 4096;

  private record Caller(Thread thread, String machine) {
  }

  /** The maps do not change. */
  private record Taken(Map<Caller, Integer> byCaller, Map<String, Integer> byMachine) {

    boolean hasRoom(Caller caller) {
      return byCaller.getOrDefault(caller, 0) < REQUESTS_PER_CALLER
        && byMachine.getOrDefault(caller.machine, 0) < REQUESTS_PER_MACHINE;
    }

    Taken plus(Caller caller, int requests) {
      return new Taken(plus(byCaller, caller, requests), plus(byMachine, caller.machine, requests));
    }

    private static <K> Map<K, Integer> plus(Map<K, Integer> counts, K key, int requests) {
      Map<K, Integer> changed = new HashMap<>(counts);
      changed.merge(key, requests, Integer::sum);
      changed.remove(key, 0);
      return changed;
    }
  }

  private final AtomicReference<Taken> taken = new AtomicReference<>(new Taken(Map.of(), Map.of()));

  /** Takes room for one command of the current thread, and returns the task that frees it; empty if there is none. */
  Optional<Runnable> take(String machine) {
    Caller caller = new Caller(Thread.currentThread(), machine);
    Taken before = taken.getAndUpdate(now -> now.hasRoom(caller) ? now.plus(caller, 1) : now);
    return before.hasRoom(caller) ? Optional.of(() -> taken.updateAndGet(now -> now.plus(caller, -1)))
      : Optional.empty();
  }
}
