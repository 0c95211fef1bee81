package io.rafty.vertx.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.explore.Action.Kind;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows all paths from a few beginnings, as far as a few seconds allow: {@code -Drafty.explore.states=N} for each.
 */
@Simulated
@Tag("full")
class ExplorerTest {

  private static final int STATES = Integer.getInteger("rafty.explore.states", Depth.of(30_000, 100_000));

  @Test
  void noPathBreaksARule() {
    breakNothing(List.of(Scope.ELECTIONS, Scope.REPLICATION, Scope.HAND_OVER, Scope.ADDRESSES, Scope.LOST_DISK,
      Scope.CHANGE, Scope.GREETINGS, Scope.DEPARTURES, Scope.PLACEMENTS, Scope.READS), FuzzerTest.JUDGES, STATES);
  }

  @Test
  void aDeletedGroupIsFoundedAgainAsOneCluster() {
    breakNothing(List.of(Scope.NEXT_GROUP), FuzzerTest.JUDGES, STATES / 5);

    World world = new World(3, World.PLAIN);
    Beginning.DELETED.actions(3).forEach(world::act);
    for (int server : List.of(2, 1)) {
      List.of(Action.of(Kind.CAMPAIGN, server), Action.of(Kind.SETTLE)).forEach(world::act);
    }
    assertTrue(world.machine(1).leads() && !world.isDeleted(world.machine(1)) && world.isDeleted(world.machine(3)));
  }

  /** If founding or joining ever takes more steps, so must the beginnings. */
  @Test
  void beginningsMatchTheirDescriptions() {
    assertEquals(List.of(0, 0, 0, 0, 0), terms(Beginning.NOTHING, false));
    assertEquals(List.of(1, 1, 1, 1, 1), terms(Beginning.FOUNDED, false));
    assertEquals(List.of(2), terms(Beginning.LED, true));
    assertEquals(List.of(2), terms(Beginning.EMPTIED, true));
    assertEquals(List.of(2), terms(Beginning.CHANGING, true));
    assertEquals(1, terms(Beginning.REPLACED, true).size());
    assertEquals(List.of(2, 3), terms(Beginning.DEPOSED, true));
  }

  @Test
  void anAcknowledgementIsOvertakenByTheAdmissionOfTheNewDisk() {
    World world = new World(3, World.PLAIN);
    Beginning.OVERTAKEN.actions(3).forEach(world::act);
    String log = Shapes.text(world.machine(1).log());
    assertTrue(world.machine(1).leads() && log.endsWith("members[1,2,3?]]"), log);
    assertEquals(List.of(), world.machine(3).log());
    assertTrue(world.flights().toString().contains("life 3 says term 2 match 3"), world.flights()::toString);
  }

  private static List<Integer> terms(Beginning beginning, boolean led) {
    World world = new World(5, World.PLAIN);
    beginning.actions(5).forEach(world::act);
    return world.machines().stream().filter(Machine::runs).filter(machine -> machine.leads() == led)
      .map(machine -> (int) machine.term()).toList();
  }

  /** Prints how far it got, and fails with the shortest trace to a broken rule. */
  static void breakNothing(List<Scope> scopes, Set<Judge> judges, int states) {
    System.out.print(Scope.HEAD);
    for (Scope scope : scopes) {
      long began = System.nanoTime();
      Explorer.Report report = scope.explore(judges, states);
      System.out.print(scope.line(report, System.nanoTime() - began));
      report.verdict().ifPresent(verdict -> fail(report.trace().orElseThrow().explained(verdict)
        + "\nput these lines into src/test/resources/traces/new.trace, and play them with:"
        + " ./mvnw -B -f rafty-vertx test -Dtest=TracesTest"));
    }
  }
}
