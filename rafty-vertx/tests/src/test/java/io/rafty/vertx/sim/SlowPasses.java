package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.Map;

/**
 * The production code on an event loop whose passes take 10 ms, so that bulk work takes time although computation is
 * free in the simulation.
 */
public record SlowPasses(Nodes code) implements ChangedEnv {

  public SlowPasses() {
    this(PLAIN);
  }

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    Env slow = ChangedEnv.with(env, Map.of("afterNetwork", given -> env.schedule(10, (Runnable) given[0])));
    return code.node(slow, options, log, snapshots, machine, peers);
  }
}
