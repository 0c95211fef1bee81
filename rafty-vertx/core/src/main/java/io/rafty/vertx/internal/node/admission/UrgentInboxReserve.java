package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Room in a full inbox for commands that may be urgent. Only the node's thread can ask an application's state machine
 * whether a command is urgent. So each calling thread has its own share for each state machine, which a flood from
 * other threads cannot use. May be called from any thread.
 */
public final class UrgentInboxReserve {

  /**
   * The small share of a thread, which applies when the node is out of memory for requests, or the thread has flooded
   * the node. Commands that are not urgent use up the share too, so urgent commands should come from a thread that does
   * not flood the node.
   */
  public static final int REQUESTS_PER_THREAD = 64;
  /** The maximum number of threads that can have a share, in case a flood uses a new thread for each request. */
  private static final int THREADS_PER_MACHINE = 64;

  /**
   * For each state machine, the number of reserved requests of each thread. The inner maps are replaced, not changed.
   */
  private final Map<String, AtomicReference<Map<Thread, Integer>>> taken = new HashMap<>();
  /**
   * The threads that have filled most of a large share with commands that were not urgent. They get only
   * {@link #REQUESTS_PER_THREAD} from then on.
   */
  private final Set<Thread> flooding = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  private final Machines machines;

  public UrgentInboxReserve(Machines machines) {
    this.machines = machines;
    machines.names().stream().filter(name -> !machines.isTransactional(name))
      .forEach(name -> taken.put(name, new AtomicReference<>(Map.of())));
  }

  /** False for a service, which has no urgent commands. */
  public boolean mayBeUsedBy(String machine) {
    return taken.containsKey(machine);
  }

  /**
   * Reserves room for a command of the current thread, and returns the handler that frees the room; empty if there is
   * no room.
   *
   * @param hasMemory true if the node is too slow, but not short of memory. A thread that has never flooded the node
   *     then gets a large share
   */
  public Optional<Completable<Buffer>> take(String machine, Buffer command, BooleanSupplier hasMemory) {
    AtomicReference<Map<Thread, Integer>> shares = taken.get(machine);
    if (shares == null || !RequestLimits.mayBeUrgent(command.length())) {
      return Optional.empty();
    }
    boolean knowsUrgency = machines.builtIn(machine).filter(BuiltInStateMachine::hasThreadSafeUrgency).isPresent();
    if (knowsUrgency && !machines.named(machine).isUrgent(command)) {
      return Optional.empty();
    }
    Thread caller = Thread.currentThread();
    int limit = knowsUrgency || (!flooding.contains(caller) && hasMemory.getAsBoolean()) ? FixedLimits.URGENT_REQUESTS
      : REQUESTS_PER_THREAD;
    Predicate<Map<Thread, Integer>> hasRoom = counts -> counts.containsKey(caller)
      ? counts.getOrDefault(caller, 0) < limit : counts.size() < THREADS_PER_MACHINE;
    if (!hasRoom.test(shares.getAndUpdate(counts -> hasRoom.test(counts) ? plus(counts, caller, 1) : counts))) {
      return Optional.empty();
    }
    return Optional.of((result, failure) -> {
      int used = shares.getAndUpdate(counts -> plus(counts, caller, -1)).getOrDefault(caller, 0);
      if (used > FixedLimits.URGENT_REQUESTS / 2 && failure instanceof RejectedException) {
        flooding.add(caller);
      }
    });
  }

  private static Map<Thread, Integer> plus(Map<Thread, Integer> counts, Thread caller, int requests) {
    Map<Thread, Integer> changed = new HashMap<>(counts);
    changed.merge(caller, requests, Integer::sum);
    changed.remove(caller, 0);
    return changed;
  }
}
