package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.sim.ChangedEnv;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.List;
import java.util.Map;

/** Collects the warnings and errors that the nodes of a simulated cluster log. */
record LogOutput(List<String> lines) implements ChangedEnv {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    Env logging = ChangedEnv.with(env, Map.of("log", arguments ->
      (arguments[0] == Env.Level.WARNING || arguments[0] == Env.Level.ERROR) && lines.add((String) arguments[1])));
    return PLAIN.node(logging, options, log, snapshots, machine, peers);
  }
}
