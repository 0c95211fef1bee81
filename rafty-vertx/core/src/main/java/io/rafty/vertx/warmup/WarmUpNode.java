package io.rafty.vertx.warmup;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A node of the {@link WarmUp}, with its environment. */
final class WarmUpNode implements Env {

  private static final StateMachine ECHO =
    TypedStateMachine.create(Codec.text(), Codec.text(), command -> command, query -> query);

  private final VirtualClock clock;
  private final String id;
  private final RandomGenerator random;
  private final RaftNode node;
  private boolean inContext;
  private boolean killed;

  WarmUpNode(VirtualClock clock, InProcessPeers network, String id, long seed) {
    this.clock = clock;
    this.id = id;
    this.random = new SplittableRandom(seed);
    this.node = LocalNode.create(this, new RaftOptions().setNodeId(id).setAddress(id), InMemoryLog.create(),
      SnapshotStore.none(), StateMachines.of(ECHO), network);
    network.register(id, new EncodingNode(node.endpoint(), this::isKilled));
  }

  RaftNode node() {
    return node;
  }

  String id() {
    return id;
  }

  boolean isKilled() {
    return killed;
  }

  /** Ends the node as if its process had been killed. */
  void kill() {
    killed = true;
  }

  @Override
  public long now() {
    return clock.now();
  }

  @Override
  public boolean inContext() {
    return inContext;
  }

  @Override
  public void execute(Runnable task) {
    clock.after(0, () -> run(task));
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    boolean[] cancelled = {false};
    clock.after(Math.max(1, delayMillis), () -> {
      if (!cancelled[0]) {
        run(task);
      }
    });
    return () -> cancelled[0] = true;
  }

  private void run(Runnable task) {
    if (!killed) {
      inContext = true;
      try {
        task.run();
      } finally {
        inContext = false;
      }
    }
  }

  @Override
  public RandomGenerator random() {
    return random;
  }
}
