package io.rafty.vertx.internal.spi;

import io.rafty.vertx.Printable;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Knows what each state machine of a node runs, so that a typed API sends its requests only to its own state machine.
 * It never changes, so it can be used from any thread, and before the node has started.
 */
public final class MachineDirectory {

  /** A {@link ReplicatedMachine} of this library, as opposed to an application's wrapper or mock. */
  public interface Source {

    /** The directory of the node. */
    MachineDirectory directory();
  }

  /** What a state machine runs. The name is its {@link StateMachine#application()}. */
  public record Application(String name, boolean isService) {

    @Override
    public String toString() {
      return !isService && name.isEmpty() ? "custom code"
        : (isService ? "the service '" : "'") + Printable.of(name) + "'";
    }
  }

  private final SortedMap<String, Application> byName = new TreeMap<>();
  private final Map<Application, List<String>> namesOf = new HashMap<>();
  /** The state machines of the application's own classes. Each may wrap any of ours, except that of a service. */
  private final Set<String> custom = new HashSet<>();
  private final boolean witness;

  /** Creates the directory of a node. A witness needs only the names, so its state machines may be placeholders. */
  public MachineDirectory(StateMachines machines, boolean witness) {
    this.witness = witness;
    machines.byName().forEach((name, machine) -> {
      Application runs = new Application(Objects.requireNonNullElse(machine.application(), ""),
        machine instanceof LeaderExecutedStateMachine);
      byName.put(name, runs);
      namesOf.computeIfAbsent(runs, _ -> new ArrayList<>()).add(name);
      if (!(machine instanceof BuiltInStateMachine)) {
        custom.add(name);
      }
    });
  }

  /**
   * Returns the given state machine if it runs the application. In place of the unnamed one, it otherwise returns the
   * only one that does.
   *
   * @return empty if this node cannot tell. That includes a name that it lacks, whose requests it rejects anyway
   * @throws IllegalArgumentException if the given state machine is the wrong one; the message names the candidates
   */
  public static Optional<ReplicatedMachine> find(ReplicatedMachine given, Application wanted) {
    return given instanceof Source source ? source.directory().choose(given, wanted) : Optional.empty();
  }

  /** True if the state machine belongs to a witness. */
  public static boolean isOnWitness(ReplicatedMachine machine) {
    return machine instanceof Source source && source.directory().witness;
  }

  private Optional<ReplicatedMachine> choose(ReplicatedMachine given, Application wanted) {
    String name = given.name();
    List<String> candidates = namesOf.getOrDefault(wanted, List.of());
    if (candidates.contains(name)) {
      return Optional.of(given);
    }
    if (name.isEmpty() && !candidates.isEmpty()) {
      if (candidates.size() > 1) {
        throw refusal(name, wanted, candidates);
      }
      return Optional.of(given.node().machine(candidates.getFirst()));
    }
    if (witness && wanted.isService && name.isEmpty() && byName.size() > 1) {
      throw new IllegalArgumentException("this witness does not know which of its state machines runs " + wanted
        + ": give it the service's newMachine() in place of the placeholder, under the name that the other"
        + " servers use");
    }
    if (witness || !byName.containsKey(name) || (!wanted.isService && custom.contains(name))) {
      return Optional.empty();
    }
    throw refusal(name, wanted, candidates);
  }

  private IllegalArgumentException refusal(String name, Application wanted, List<String> candidates) {
    if (candidates.isEmpty()) {
      return new IllegalArgumentException("no state machine of this node runs " + wanted + ": use a node or group that"
        + " has it, or add it to all servers under a new name. Here, " + byName.entrySet().stream()
        .map(each -> label(each.getKey()) + " runs " + each.getValue()).collect(Collectors.joining(", ")));
    }
    return new IllegalArgumentException(label(name) + " runs " + byName.get(name) + ", not " + wanted + ": "
      + candidates.stream().map(each -> each.isEmpty() ? "select no state machine" : "select machine(\"" + each + "\")")
      .collect(Collectors.joining(" or ")));
  }

  private static String label(String name) {
    return name.isEmpty() ? "the unnamed state machine" : "the state machine '" + name + "'";
  }
}
