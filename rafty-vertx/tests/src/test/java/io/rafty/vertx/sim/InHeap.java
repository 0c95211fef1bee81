package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.node.loop.NodeSettingsFromOwner;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Function;

/**
 * The production code, in an environment that has a heap of a certain size.
 *
 * @param hosting gives the hosting of the server with an id
 */
public record InHeap(long heap, Function<String, NodeSettingsFromOwner> hosting) implements Nodes, Plant {

  @Override
  public Nodes nodes() {
    return this;
  }

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    return LocalNode.create(withHeap(env), options, log, snapshots, StateMachines.of(machine), peers,
      hosting.apply(options.getNodeId()));
  }

  private Env withHeap(Env env) {
    return (Env) Proxy.newProxyInstance(Env.class.getClassLoader(), new Class<?>[] {Env.class}, (it, method, given) -> {
      try {
        return method.getName().equals("heap") ? heap : method.invoke(env, given);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    });
  }

  @Override
  public Log log(Disk disk, int segmentBytes) {
    return PLAIN.log(disk, segmentBytes);
  }

  @Override
  public StateMachine shared() {
    return PLAIN.shared();
  }

  @Override
  public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
    return PLAIN.sharing(env, node, options);
  }

  @Override
  public SnapshotStore snapshots(Disk disk) {
    return PLAIN.snapshots(disk);
  }
}
