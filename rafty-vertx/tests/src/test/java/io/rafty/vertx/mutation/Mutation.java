package io.rafty.vertx.mutation;

import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.script.Scenario;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A known bug that can be planted.
 *
 * @param name   the bug, in a sentence
 * @param source its origin: a number in the list of Rafty's departures, or a section of the paper
 * @param prepare prepares once what all runs share; the result makes the plant of each run
 * @param trial  the run that shows the bug
 * @param caught the invariants that may catch it
 */
record Mutation(String name, String source, Supplier<Supplier<Plant>> prepare, Trial trial, Set<String> caught) {

  /** Random faults, drawn from the seed. */
  static final Trial CHAOS = (seed, plant) -> new SimRun(seed, plant).run();

  /** Random actions on the protocol alone. The fuzzer is loaded together with the mutated code. */
  static final Trial FUZZER = (seed, plant) ->
    ServiceLoader.load(Trial.class, plant.nodes().getClass().getClassLoader()).findFirst().orElseThrow()
      .run(seed, plant);

  /** A bug in the production code. */
  static Mutation edit(String name, String source, String file, String text, String instead, String... caught) {
    return edits(name, source, List.of(new MutatedSources.Edit(file, text, instead)), caught);
  }

  /** A bug that takes several edits. */
  static Mutation edits(String name, String source, List<MutatedSources.Edit> edits, String... caught) {
    // the edits must fit the code even if this build does not plant the bug
    MutatedSources.edited(edits);
    return compiled(name, source, () -> MutatedSources.compile(edits), caught);
  }

  /** A bug in classes that are compiled when it is planted. */
  static Mutation compiled(String name, String source, Supplier<Map<String, byte[]>> classes, String... caught) {
    return new Mutation(name, source, () -> {
      Nodes nodes = MutantLoader.nodes(classes.get());
      return () -> new Plant() {
        @Override
        public Nodes nodes() {
          return nodes;
        }
      };
    }, CHAOS, Set.of(caught));
  }

  /** A bug outside the production code. */
  static Mutation plant(String name, String source, Supplier<Plant> plant, String... caught) {
    return new Mutation(name, source, () -> plant, CHAOS, Set.of(caught));
  }

  /** Shown by a scenario file, because random faults seldom lead there. */
  Mutation byScenario(String file) {
    return by((seed, plant) -> Scenario.named(file).play(seed, plant));
  }

  /** Shown by a script, because random faults seldom lead there. */
  Mutation by(Trial script) {
    return new Mutation(name, source, prepare, script, caught);
  }
}
