package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Vertx;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/** Counts the browsers of each node that were disconnected for reading too slowly. May be called from any thread. */
public final class SlowReaders {

  private static final Map<RaftNode, Long> DISCONNECTED = Collections.synchronizedMap(new WeakHashMap<>());

  private SlowReaders() {
  }

  public static long disconnected(RaftNode node) {
    return DISCONNECTED.getOrDefault(node, 0L);
  }

  /**
   * Counts a disconnected browser. Logs only when the count reaches a power of two, because thousands of browsers may
   * be disconnected at once.
   */
  static void count(Vertx vertx, RaftNode node, String why) {
    long count = DISCONNECTED.merge(node, 1L, Long::sum);
    if (Long.bitCount(count) == 1) {
      Env.of(vertx).log(Env.Level.INFO, "server '" + Printable.of(node.state().id()) + "' has disconnected a browser"
        + " from an event stream, because " + why + " (" + count + " so far); it can reconnect and resume",
        Optional.empty());
    }
  }
}
