package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.Env;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a task when the node has stopped, or when the verticle is undeployed. A node never drops its handlers, but after
 * {@link #cancel} it only refers to this small object.
 */
public final class NodeStopHook {

  private static final Runnable NOTHING = () -> { };

  private final AtomicReference<Runnable> task = new AtomicReference<>(NOTHING);
  private Env.Timer closeHook = () -> { };
  private boolean cancelled;

  /** Called on the context on which the task will run, so that it cannot run before this has ended. */
  public void begin(Env env, RaftNode node, Runnable ended) {
    if (cancelled) {
      return;
    }
    task.set(() -> env.execute(ended));
    closeHook = env.whenOver(ended);
    node.onChange(this::check);
    // the node may have stopped before, or failed to start
    check(node.state());
  }

  private void check(NodeState state) {
    if (!state.running() && !state.note().equals(NodeState.NOT_STARTED)) {
      task.getAndSet(NOTHING).run();
    }
  }

  /** Called on the same context. */
  public void cancel() {
    cancelled = true;
    task.set(NOTHING);
    closeHook.cancel();
    closeHook = () -> { };
  }
}
