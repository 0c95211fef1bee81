package io.rafty.vertx.cluster;

import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Stories;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs seeds of the cluster manager's simulation, on all cores. */
public final class FleetSeeds {

  private FleetSeeds() {
  }

  /** Arguments: ordeals with commas between them, or {@code all}; the first seed; the number of seeds. */
  public static void main(String[] args) {
    System.out.println(run(args[0], Long.parseLong(args[1]), Long.parseLong(args[2])));
  }

  /** Prints each failure, and throws at the end. A single seed that fails also prints its story. */
  static Coverage run(String ordeals, long from, long seeds) {
    Coverage coverage = new Coverage();
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    for (Ordeal ordeal : ordeals.equals("all") ? List.of(Ordeal.values())
      : Stream.of(ordeals.split(",")).map(Ordeal::valueOf).toList()) {
      coverage = coverage.plus(LongStream.range(from, from + seeds).parallel().mapToObj(seed -> {
        Fleet fleet = new Fleet(seed);
        fleet.observer = new FleetStates()::observe;
        if (seeds == 1) {
          fleet.world.tellEverything();
        }
        try {
          ordeal.run(fleet);
          fleet.coverage.count("passed: " + ordeal);
        } catch (Violation | RuntimeException e) {
          failures.add(report(ordeal, fleet, e));
        }
        return fleet.coverage;
      }).reduce(new Coverage(), Coverage::plus));
    }
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.size() + " runs have failed, the first: " + failures.peek());
    }
    return coverage;
  }

  private static String report(Ordeal ordeal, Fleet fleet, Throwable failure) {
    if (fleet.world.detailed()) {
      System.out.println(Stories.last(Integer.MAX_VALUE, fleet.world));
      fleet.nodes().forEach(node -> Voters.GROUPS.forEach(group -> node.host.state(group)
        .ifPresent(state -> System.out.println("in the end, " + group + " " + Voters.describe(state)))));
      failure.printStackTrace(System.out);
    }
    String text = ordeal + " " + fleet.world.seed() + ": " + failure.getMessage() + "\n  replay: ./mvnw -B -f"
      + " rafty-vertx test -Dtest=FleetTrial -Drafty.fleet.ordeals=" + ordeal + " -Drafty.fleet.from="
      + fleet.world.seed() + " -Drafty.seeds=1";
    System.out.println(text);
    return text;
  }

  /** Plays one seed without a report, and throws the violation; for planted bugs. */
  public static void play(String ordeal, long seed) {
    Ordeal.valueOf(ordeal).run(new Fleet(seed));
  }
}
