package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.spi.EntryType;
import java.util.Comparator;
import java.util.List;

/**
 * "Any number of members may leave at once; the last one that has the state only stops" ({@code RaftNode.leave}). Once
 * a server has left, its disk may be thrown away. So the committed configuration must no longer contain that server, or
 * must contain no other member with the state. Such a member would wait forever for the server that has left.
 */
public final class TrueDepartures implements Observer {

  static final String TRUE_DEPARTURES = "true departures";

  private final SimCluster cluster;
  private long committed;

  TrueDepartures(SimCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    committed = Math.max(committed, state.commitIndex());
  }

  /** Called when the server reports that it has left. */
  void left(SimServer server) {
    Configuration members = committedMembers();
    List<String> others = members.everybody().stream()
      .filter(member -> !member.role().witnesses() && !member.id().equals(server.name())).map(Member::id).toList();
    boolean member = members.everybody().stream().anyMatch(each -> each.serverId().equals(server.serverId()));
    cluster.coverage().count(member ? "last servers that left" : "servers that left");
    if (member && !others.isEmpty()) {
      throw new Violation(TRUE_DEPARTURES, server.id() + " has left, but is a member beside " + others
        + " in the committed configuration");
    }
  }

  /**
   * Returns the committed configuration from the most up-to-date log, which has all committed entries (Raft paper,
   * section 5.4.1).
   */
  private Configuration committedMembers() {
    return cluster.servers().stream().max(Comparator.comparingLong((SimServer each) -> each.durableTermAt(
        each.durableIndex())).thenComparingLong(SimServer::durableIndex)).orElseThrow().durableEntries().stream()
      .filter(entry -> entry.type() == EntryType.CONFIGURATION && entry.index() <= Math.max(1, committed))
      .reduce((earlier, later) -> later).map(entry -> Configuration.fromBuffer(entry.data()))
      .orElse(Configuration.NONE);
  }
}
