package io.rafty.vertx.internal.util;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Sharing;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.lang.reflect.InvocationTargetException;

/**
 * Gives every server a log, a snapshot store and peers that work, but that the node treats as custom implementations of
 * an application.
 */
class CustomParts implements Plant, Nodes {

  private static <T> T disguised(Class<T> type, T part) {
    return Forwarders.of(type, (proxy, called, arguments) -> {
      try {
        Object result = called.invoke(part, arguments);
        return result instanceof Peer peer ? disguised(Peer.class, peer) : result;
      } catch (InvocationTargetException thrown) {
        throw thrown.getCause();
      }
    });
  }

  @Override
  public Nodes nodes() {
    return this;
  }

  @Override
  public Log believed(String server, Log log) {
    return new ForwardingLog(log);
  }

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    return PLAIN.node(env, options, log, snapshots, machine, disguised(PeersProvider.class, peers));
  }

  @Override
  public Log log(Disk disk, int segmentBytes) {
    return PLAIN.log(disk, segmentBytes);
  }

  @Override
  public SnapshotStore snapshots(Disk disk) {
    return disguised(SnapshotStore.class, PLAIN.snapshots(disk));
  }

  @Override
  public StateMachine shared() {
    return PLAIN.shared();
  }

  @Override
  public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
    return PLAIN.sharing(env, node, options);
  }
}
