package io.rafty.vertx.mutation;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.scenario.deploys.RandomIndexBuildsTest;
import io.rafty.vertx.scenario.health.FaultyMeasurementsTest;
import io.rafty.vertx.service.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Planted bugs for judges that make exceptions to their rule. They show that these judges can still fail. */
final class AllowanceMutations {

  private AllowanceMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      belowAService("A leader that builds an index never hands over", RandomIndexBuildsTest.class,
        new Edit("protocol/raft/LeaderPreference", "own.isPreparing() && couldServeMore(id)", "false"),
        RandomIndexBuildsTest.NEEDLESS_LEAD),
      belowAService("An exception of a measurement reaches the node", FaultyMeasurementsTest.class,
        new Edit("node/events/Instrumentation", "ExceptionSafeCalls.pass(what, measurements);",
          "Optional.empty(); what.accept(measurements);"), Story.UNTRUE, "fail stop"));
  }

  /**
   * A bug in the node, for a run with a service. A mutated node recognizes only a service of its own class loader, so
   * the package of services and the run are loaded again too.
   */
  static Mutation belowAService(String name, Class<?> run, Edit edit, String... caught) {
    // the edit must fit the code even if this build does not plant the bug
    MutatedSources.edited(List.of(edit));
    return Mutation.compiled(name, "Services", () -> withService(MutatedSources.compile(List.of(edit))), caught)
      .by(ServiceMutations.withMutatedService(run));
  }

  private static Map<String, byte[]> withService(Map<String, byte[]> mutated) {
    Map<String, byte[]> classes = new HashMap<>(mutated);
    try {
      classes.put(Service.class.getName(), MutantLoader.original(Service.class.getName()));
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
    return classes;
  }
}
