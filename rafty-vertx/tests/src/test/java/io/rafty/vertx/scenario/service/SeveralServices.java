package io.rafty.vertx.scenario.service;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.sim.ChangedEnv;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.function.Function;

/**
 * The production code, with further state machines on each node.
 *
 * @param machines gets the state machine that the cluster has created, and returns all state machines of the node
 */
public record SeveralServices(Function<StateMachine, StateMachines> machines) implements ChangedEnv {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    return LocalNode.create(env, options, log, snapshots, machines.apply(machine), peers);
  }
}
