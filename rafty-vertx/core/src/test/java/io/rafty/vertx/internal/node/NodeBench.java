package io.rafty.vertx.internal.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.function.Consumer;

/** The context for a test of one feature of a node. */
public final class NodeBench {

  private NodeBench() {
  }

  /** An exception on the node's thread fails the test. */
  public static NodeContext context(Env env, RaftOptions options) {
    return context(env, options, (index, command) -> Future.succeededFuture(command), cause -> {
      throw new AssertionError(cause);
    });
  }

  public static NodeContext context(Env env, RaftOptions options, StateMachine machine, Consumer<Throwable> broken) {
    return new NodeContext(env, options, InMemoryLog.create(), SnapshotStore.none(),
      SessionMachine.of(StateMachines.of(machine)), new LogLines(env, options.getNodeId(), "", false), broken);
  }
}
