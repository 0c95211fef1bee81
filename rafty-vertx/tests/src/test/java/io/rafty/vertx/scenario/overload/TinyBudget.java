package io.rafty.vertx.scenario.overload;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.sim.ChangedEnv;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The production code on an event loop that pauses all bulk work after a few items, for up to 2 ms. */
record TinyBudget(long seed) implements ChangedEnv {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    RandomGenerator random = new SplittableRandom(seed).split();
    int bytes = random.nextInt(1, 1_000);
    Env pausing = ChangedEnv.with(env, Map.of("bytesPerPass", none -> bytes,
      "afterNetwork", given -> env.schedule(random.nextInt(1, 3), (Runnable) given[0])));
    return PLAIN.node(pausing, options, log, snapshots, machine, peers);
  }
}
