package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.bus.Costs;
import io.rafty.vertx.benchmarks.bus.Faults;
import io.rafty.vertx.benchmarks.bus.Fleet;
import io.rafty.vertx.benchmarks.bus.Manager;
import io.rafty.vertx.benchmarks.machine.Machine;
import io.rafty.vertx.benchmarks.report.ClusterReport;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The cluster manager beside vertx-hazelcast, in two parts that each keep their results in a file. */
final class ClusterRun {

  private ClusterRun() {
  }

  /** Returns false if a measurement has failed. */
  static boolean run(Choices choices, List<String> arguments) throws Exception {
    List<String> parts = choices.texts("parts", "faults,costs", List.of("faults", "costs"));
    List<String> managers = choices.texts("contenders", String.join(",", Manager.NAMES), Manager.NAMES);
    List<String> faults = choices.texts("faults", String.join(",", Faults.ALL), Faults.ALL);
    int nodes = choices.number("nodes", 10, 3);
    int rounds = choices.number("rounds", 3, 1);
    int registrations = choices.number("registrations", 100_000, 1);
    int patience = choices.number("patience", 60, 1);
    Path folder = folder(choices);
    Files.createDirectories(folder);
    boolean complete = true;
    for (String part : parts) {
      Results results = new Results();
      Machine machine = Machine.look(arguments);
      results.note(machine.text());
      results.note(machine.command() + " JVMs ran with `" + String.join(" ", Fleet.JVM)
        + "`. A step counts as failed after " + patience + " s.");
      for (String manager : managers) {
        // Each fault gets a new cluster, so that the damage of one does not count for the next.
        for (String run : part.equals("faults") ? faults : List.of(part)) {
          try (Fleet fleet = new Fleet(manager, part.equals("faults") ? nodes : Costs.HOSTS, patience)) {
            if (part.equals("faults")) {
              Faults.measure(fleet, run, results);
            } else {
              new Costs(fleet, rounds, registrations, results).measure();
            }
          } catch (IllegalStateException e) {
            results.note("The run '" + run + "' of " + manager + " ended early: " + e.getMessage() + ".");
            complete = false;
          }
          results.write(folder, part);
        }
      }
      // That a cluster does not recover from a fault in time is a result.
      complete &= part.equals("faults") || results.isComplete();
    }
    new ClusterReport(Results.read(folder), Manager.NAMES).write(folder);
    return complete;
  }

  static void publish(Choices choices) throws IOException {
    new ClusterReport(Compare.kept(folder(choices), "cluster"), Manager.NAMES).publish(Path.of(""));
  }

  /** Reads the last of the arguments. */
  private static Path folder(Choices choices) {
    Path folder = Path.of(choices.text("out", "benchmarks/target/cluster-results"));
    choices.check();
    return folder;
  }
}
