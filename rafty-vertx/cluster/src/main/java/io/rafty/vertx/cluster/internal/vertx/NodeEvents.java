package io.rafty.vertx.cluster.internal.vertx;

import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Tells a listener of joins and leaves, in order, on a thread that it may block. The first event starts the thread. */
public final class NodeEvents {

  private final ExecutorService executor;
  private volatile Optional<Thread> thread = Optional.empty();
  private volatile Optional<NodeListener> listener = Optional.empty();
  private List<String> nodes = List.of();

  public NodeEvents(String threadName) {
    this.executor = Executors.newSingleThreadExecutor(task -> {
      Thread made = Thread.ofPlatform().name(threadName).daemon().unstarted(task);
      thread = Optional.of(made);
      return made;
    });
  }

  public void listener(NodeListener newListener) {
    listener = Optional.ofNullable(newListener);
  }

  boolean hasListener() {
    return listener.isPresent();
  }

  /** Succeeds when the listener has returned or thrown. */
  Future<Void> report(String nodeId, boolean added, List<String> after) {
    if (listener.isEmpty() || executor.isShutdown()) {
      return Future.succeededFuture();
    }
    return Future.future(done -> executor.execute(() -> {
      nodes = after;
      try {
        listener.ifPresent(added ? told -> told.nodeAdded(nodeId) : told -> told.nodeLeft(nodeId));
      } finally {
        done.complete();
      }
    }));
  }

  /** The nodes at the event that the calling thread is handling, if any. */
  public Optional<List<String>> nodes() {
    return thread.filter(Thread.currentThread()::equals).map(own -> nodes);
  }

  void interrupt() {
    thread.ifPresent(Thread::interrupt);
  }

  /** Drops the events that wait, and interrupts the listener. */
  public void close() {
    executor.shutdownNow();
  }
}
