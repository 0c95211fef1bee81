package io.rafty.vertx.scenario.service;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.sim.ChangedEnv;
import io.rafty.vertx.sim.SlowPasses;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.Map;
import java.util.function.Predicate;

/** Like {@link SlowPasses}, but the selected servers apply only about 1,000 small entries per second. */
public record TinyPasses(Predicate<String> servers) implements ChangedEnv {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    Env tiny = servers.test(options.getNodeId()) ? ChangedEnv.with(env, Map.of("bytesPerPass", given -> 2048)) : env;
    return new SlowPasses().node(tiny, options, log, snapshots, machine, peers);
  }
}
