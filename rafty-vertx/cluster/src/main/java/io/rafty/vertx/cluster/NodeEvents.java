package io.rafty.vertx.cluster;

import io.vertx.core.spi.cluster.NodeListener;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Tells Vert.x of joins and leaves, in order, on a thread of its own: HA blocks it while it redeploys verticles. */
final class NodeEvents {

  private final ThreadLocal<View.Moment> during = new ThreadLocal<>();
  private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
    Thread made = new Thread(task, "rafty-node-events");
    made.setDaemon(true);
    return made;
  });
  private volatile Optional<NodeListener> listener = Optional.empty();

  void listener(NodeListener newListener) {
    listener = Optional.ofNullable(newListener);
  }

  void report(String nodeId, boolean added, View.Moment after) {
    if (listener.isPresent()) {
      thread.execute(() -> listener.ifPresent(told -> {
        during.set(after);
        if (added) {
          told.nodeAdded(nodeId);
        } else {
          told.nodeLeft(nodeId);
        }
      }));
    }
  }

  /** The moment of the event that the calling thread is handling, if any. */
  Optional<View.Moment> moment() {
    return Optional.ofNullable(during.get());
  }

  /** Called on the same thread as {@link #report}. */
  void close() {
    listener = Optional.empty();
    thread.shutdown();
  }
}
