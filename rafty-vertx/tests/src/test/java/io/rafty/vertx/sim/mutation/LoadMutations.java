package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.sim.LoadRuns;
import io.rafty.vertx.sim.invariant.SteadyLeader;
import java.util.List;

/** Planted bugs that show only when work takes time. {@code BusyServersTest} plays the runs without them. */
final class LoadMutations {

  private static final String LOAD = "Overload";

  private LoadMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      Mutation.edit("A flood of requests keeps the event loop from the network", LOAD, "node/loop/InboxFloodThrottle",
        "paused = now - awaitsNetworkSince >= MAX_NETWORK_DELAY_MILLIS;", "paused = false;", SteadyLeader.NAME)
        .by(LoadRuns::floodOfReads));
  }
}
