package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * "If a server has applied a log entry at a given index to its state machine, no other server will ever apply a
 * different log entry for the same index" (Raft paper, figure 3); and each server applies all entries once and in
 * order.
 */
final class StateMachineSafety implements Observer {

  private record Applied(long term, Buffer command) {
  }

  private final TreeMap<Long, Applied> entries = new TreeMap<>();
  private final Map<Long, Long> previous = new HashMap<>();
  private final Map<String, Long> last = new HashMap<>();
  private final Map<String, RaftNode> nodes = new HashMap<>();
  private final Set<String> repaired = new HashSet<>();

  @Override
  public void starting(SimServer server) {
    if (server.node().equals(nodes.put(server.id(), server.node()))) {
      // a repair keeps the state machine, whose state only a snapshot may replace
      repaired.add(server.id());
    } else {
      repaired.remove(server.id());
      last.put(server.id(), 0L);
    }
  }

  /**
   * The state of a snapshot is the one after the last command up to {@code index}, on whichever server it was applied.
   */
  @Override
  public void restored(SimServer server, long index) {
    Map.Entry<Long, Applied> before = entries.floorEntry(index);
    long now = before == null ? 0 : before.getKey();
    if (!repaired.remove(server.id()) && now < last.getOrDefault(server.id(), 0L)) {
      throw new Violation("state machine safety", server.id() + " goes back to entry " + now + " from "
        + last.get(server.id()));
    }
    last.put(server.id(), now);
  }

  @Override
  public void applied(SimServer server, long index, Buffer command) {
    long before = last.put(server.id(), index);
    if (index <= before) {
      throw new Violation("state machine safety", server.id() + " applies entry " + index + " after " + before);
    }
    Applied entry = new Applied(server.durableTermAt(index), command);
    Applied other = entries.putIfAbsent(index, entry);
    if (other != null && !other.equals(entry)) {
      throw new Violation("state machine safety", server.id() + " applies another command at " + index);
    }
    Long expected = previous.putIfAbsent(index, before);
    if (expected != null && expected != before) {
      throw new Violation("state machine safety", server.id() + " applies entry " + index + " after " + before
        + ", another server after " + expected);
    }
  }
}
