package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state machine of a service, which takes part in the start and in the loop of its node. */
public interface ParticipatingStateMachine extends LeaderExecutedStateMachine {

  /** Returns such state machines of a node, by name. */
  static SortedMap<String, ParticipatingStateMachine> among(Machines machines) {
    SortedMap<String, ParticipatingStateMachine> all = new TreeMap<>();
    machines.transactional().forEach((name, machine) -> {
      if (machine instanceof ParticipatingStateMachine service) {
        all.put(name, service);
      }
    });
    return all;
  }

  /**
   * Creates the participant for one run of the node. The node asks only the first of {@code all} its services, whose
   * participant acts for the others too, because they share log entries and limits.
   */
  StateMachineParticipant join(MachineHost host, SortedMap<String, ParticipatingStateMachine> all);

  /** Sets whether {@link #restore} converts a snapshot of {@code Service.of}, instead of rejecting it. */
  void allowConversion(boolean allowed);

  /** Whether the last {@link #restore} has converted a snapshot. */
  boolean hasConverted();
}
