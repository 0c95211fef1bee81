package io.rafty.vertx.session;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The state machines of a node. Each gets the commands for its name, and its part of each snapshot. */
final class Machines {

  private final Map<String, StateMachine> byName = new HashMap<>();
  /** The last entry that each had applied before the node started; 0 unless it stores its state itself. */
  private final Map<String, Long> appliedTo = new HashMap<>();
  /** Kept apart, because most commands are for this one. */
  private final StateMachine unnamed;
  private final boolean stateless;
  /** The largest of them. Most commands come after it, which is quicker to see than to look each up by name. */
  private long furthest;

  /** Creates the state machines of a node. */
  Machines(StateMachines machines) {
    byName.putAll(machines.byName());
    unnamed = byName.get(StateMachines.UNNAMED);
    stateless = false;
  }

  /** Those of a witness: it knows all names, to forward commands, and applies all to one machine without a state. */
  Machines(StateMachines machines, StateMachine witness) {
    machines.byName().keySet().forEach(name -> byName.put(name, witness));
    unnamed = witness;
    stateless = true;
  }

  StateMachine get(String name) {
    StateMachine found = stateless || name.isEmpty() ? unnamed : byName.get(name);
    if (found == null) {
      throw new IllegalStateException("this server has no state machine '" + name + "', but others have used it: start"
        + " this server with a version that has it");
    }
    return found;
  }

  boolean has(String name) {
    return name.isEmpty() || byName.containsKey(name);
  }

  /** Whether a command for the state machine of that name can be applied here. */
  boolean canApply(String name) {
    return stateless || has(name);
  }

  /** True if the state machine stores its state itself, and that state already contains the entry. */
  boolean hasApplied(String name, long index) {
    return index <= furthest && index <= appliedTo.getOrDefault(name, 0L);
  }

  /** The last entry in the state of any state machine that stores its state itself. */
  Future<Long> lastApplied() {
    Map<String, Future<Long>> all = new HashMap<>();
    byName.forEach((name, machine) -> all.put(name, machine.lastApplied()));
    return Future.all(List.copyOf(all.values())).map(done -> {
      all.forEach((name, index) -> appliedTo.put(name, index.result()));
      furthest = appliedTo.values().stream().mapToLong(Long::longValue).max().orElseThrow();
      return furthest;
    });
  }

  /** True while a state machine contains more than was applied from the log: a snapshot would then contain it twice. */
  boolean isAheadOf(long index) {
    return furthest > index;
  }

  /** Snapshots of all state machines at this moment; empty if one of them does not support snapshots. */
  Future<Optional<ChunkSource>> snapshot() {
    SortedMap<String, Future<Optional<ChunkSource>>> begun = new TreeMap<>();
    byName.forEach((name, machine) -> begun.put(name, Future.succeededFuture().compose(now -> machine.snapshot())));
    return Future.join(List.copyOf(begun.values())).transform(end -> {
      SortedMap<String, ChunkSource> taken = new TreeMap<>();
      begun.forEach((name, state) -> Optional.ofNullable(state.result()).flatMap(Function.identity())
        .ifPresent(chunks -> taken.put(name, chunks)));
      if (taken.size() < begun.size()) {
        taken.values().forEach(ChunkSource::close);
        return end.succeeded() ? Future.succeededFuture(Optional.empty()) : Future.failedFuture(end.cause());
      }
      ChunkSource last = taken.remove(StateMachines.UNNAMED);
      return Future.succeededFuture(Optional.of(StateSnapshot.of(taken, last)));
    });
  }

  Future<Void> restore(long index, ChunkSource chunks) {
    if (stateless) {
      return get(StateMachines.UNNAMED).restore(index, chunks);
    }
    return StateSnapshot.read(chunks, StateMachines.UNNAMED, (name, state) ->
      hasApplied(name, index) ? Future.succeededFuture() : get(name).restore(index, state));
  }
}
