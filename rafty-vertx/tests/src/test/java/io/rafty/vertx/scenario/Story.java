package io.rafty.vertx.scenario;

import io.rafty.vertx.mutation.Trial;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The base class of tests in virtual time that can also be run against a planted bug. */
public abstract class Story {

  /** The name under which a failed assertion counts as a violation. */
  public static final String UNTRUE = "story";

  private long seed = Long.getLong("rafty.sim.seed", 1);
  private Plant plant = Plant.NONE;

  /** Turns one test into a trial for a planted bug. */
  public static <S extends Story> Trial trial(Supplier<S> stories, Consumer<S> test) {
    return (seed, plant) -> {
      S told = stories.get();
      Story story = told;
      story.seed = seed;
      story.plant = plant;
      try {
        test.accept(told);
      } catch (Violation violation) {
        throw violation;
      } catch (AssertionError untrue) {
        throw new Violation(UNTRUE, String.valueOf(untrue.getMessage()));
      }
    };
  }

  public SimCluster newCluster() {
    return SimCluster.of(seed).plant(plant);
  }

  public static SimServer leader(SimCluster cluster) {
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  /** The voters that do not lead. */
  public static List<SimServer> followers(SimCluster cluster) {
    SimServer leader = leader(cluster);
    return leader.state().configuration().voters().stream().map(cluster::server).filter(each -> each != leader)
      .toList();
  }

  public static void write(SimCluster cluster, String command) {
    cluster.await(cluster.request(leader(cluster).id(), command));
  }
}
