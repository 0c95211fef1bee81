package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.Map;
import java.util.function.Function;

/**
 * The production code, in an environment that has a heap of a certain size.
 *
 * @param hosting returns the host settings for a server's id
 */
public record InHeap(long heap, Function<String, HostSettings> hosting) implements ChangedEnv {

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    return LocalNode.create(ChangedEnv.with(env, Map.of("heap", none -> heap)), options, log, snapshots,
      StateMachines.of(machine), peers, hosting.apply(options.getNodeId()));
  }
}
