package io.rafty.vertx.scenario.shared;

import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.sim.Chaos;
import io.rafty.vertx.sim.Mix;
import io.rafty.vertx.sim.Operators;
import io.rafty.vertx.sim.Rarities;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.invariant.Observer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The cluster in which periodic jobs are simulated. It begins with five servers, which {@link Chaos} may replace. */
final class JobCluster {

  static final List<String> FOUNDERS = List.of("1", "2", "3", "4", "5");

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final Mix mix;

  JobCluster(SimCluster cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.random = random;
    this.mix = Mix.draw(random);
  }

  /** Starts the founders. {@code deploy} is called whenever a server that is not a witness starts. */
  void start(Consumer<SimServer> deploy) {
    cluster.watch(new Observer() {
      @Override
      public void starting(SimServer server) {
        if (!server.witness()) {
          deploy.accept(server);
        }
      }
    });
    cluster.limits(options -> options.setSessionTimeout(mix.sessionMillis()).setMaxClockDrift(mix.clockBound())
      .setSnapshots(new SnapshotOptions().setLogBytes(mix.snapshotBytes())));
    FOUNDERS.forEach(id -> cluster.add(id, FOUNDERS, Operators.clockRate(random, mix)).start());
  }

  SharedDataOptions sharedDataOptions() {
    return new SharedDataOptions().setLeaseMillis(SimJobs.LEASE_MILLIS).setMaxClockDrift(mix.clockBound());
  }

  /** Repeats a step until the simulation has reached this time. Unless it is calm, all faults happen meanwhile. */
  void repeatUntil(long millis, boolean calm, Runnable step) {
    Optional<Chaos> chaos = calm ? Optional.empty()
      : Optional.of(new Chaos(cluster, mix, Rarities.NONE, Selection.ALL));
    chaos.ifPresent(Chaos::begin);
    while (cluster.world().millis() < millis) {
      step.run();
    }
    chaos.ifPresent(Chaos::end);
  }

  /** A random voter of the leader's configuration that is not a witness, or a founder while there is no leader. */
  SimServer anyVoter() {
    List<SimServer> voters = cluster.leader().stream()
      .flatMap(leader -> leader.state().configuration().voters().stream()).sorted().map(cluster::server)
      .filter(server -> !server.witness()).toList();
    return voters.isEmpty() ? cluster.server(FOUNDERS.get(random.nextInt(FOUNDERS.size())))
      : voters.get(random.nextInt(voters.size()));
  }
}
