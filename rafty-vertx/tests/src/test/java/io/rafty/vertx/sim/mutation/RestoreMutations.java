package io.rafty.vertx.sim.mutation;

import java.util.List;

/** Planted bugs in the numbers that follow a restore or a recovery. */
final class RestoreMutations {

  private static final UnitTestTrial RESTORES = new UnitTestTrial("service/RaisedNumbersTest", "noNumberIsRepeated",
    "no number repeats");
  private static final UnitTestTrial SERVERS = new UnitTestTrial("internal/session/NumberFloorTest", "allServersAgree",
    "all servers have the same numbers");

  private RestoreMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      RESTORES.catches("A restore leaves a counter above its floor as it is", "spi/BuiltInStateMachine",
        "counter + floor : floor", "counter : floor"),
      RESTORES.catches("A snapshot lacks the numbers that a restore has raised", "service/ServiceMetadata",
        "numbers.raised = raised;", ""),
      RESTORES.catches("A reader continues at a position that was lost in a restore", "service/ServiceMetadata",
        "raised().position(first - 1));", "position);"),
      SERVERS.catches("A state machine that a snapshot lacks misses the restores before it", "session/Machines",
        "notes.floors().forEach(this::raiseNumbers);", "floors.putAll(notes.floors());"),
      SERVERS.catches("A restore raises the numbers of a state machine twice", "session/ManagedStateMachine",
        "index > raisedUpTo && ", ""));
  }
}
