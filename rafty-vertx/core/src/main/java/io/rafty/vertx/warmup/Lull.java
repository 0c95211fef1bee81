package io.rafty.vertx.warmup;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.node.Env;

/** Finds a moment for work that should delay neither the first election of a node nor its first commands. */
final class Lull {

  /** A node is quiet after so many milliseconds without a new entry: longer than a cold leader stalls under load. */
  static final long QUIET = 500;

  /**
   * A node that always has some work waits until that was light for so many milliseconds. Under heavy load, new classes
   * make the JVM discard compiled code that it needs.
   */
  static final long PATIENCE = 3_000;

  /** So many entries in a step are heavy load. */
  static final long MANY = 100;

  static final long STEP = 100;

  private final Env env;
  private final RaftNode node;
  private final Runnable work;
  private boolean watching;
  private long lastIndex;
  private long grownAt;
  private long busyAt;

  private Lull(Env env, RaftNode node, Runnable work) {
    this.env = env;
    this.node = node;
    this.work = work;
  }

  /** Runs the work once, on the node's thread, some time after the node has first known a leader. */
  static void await(Env env, RaftNode node, Runnable work) {
    node.onChange(new Lull(env, node, work)::changed);
  }

  private void changed(NodeState state) {
    if (!watching && state.leaderId().isPresent()) {
      watching = true;
      lastIndex = state.lastIndex();
      grownAt = env.now();
      busyAt = grownAt;
      watch();
    }
  }

  private void watch() {
    env.schedule(STEP, () -> {
      NodeState state = node.state();
      if (!state.running()) {
        return;
      }
      if (state.lastIndex() != lastIndex) {
        busyAt = state.lastIndex() - lastIndex >= MANY ? env.now() : busyAt;
        lastIndex = state.lastIndex();
        grownAt = env.now();
      }
      if (env.now() >= Math.min(grownAt + QUIET, busyAt + PATIENCE)) {
        work.run();
      } else {
        watch();
      }
    });
  }
}
