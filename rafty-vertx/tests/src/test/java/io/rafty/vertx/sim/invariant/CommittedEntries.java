package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.spi.EntryType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * "A log entry is committed once the leader that created the entry has replicated it on a majority of the servers"
 * (Raft paper, section 5.3; TLA+, AdvanceCommitIndex: {@code Agree(index) \in Quorum}), and no server ever commits
 * another entry at that index. A server that lost its disk counts as another server.
 */
final class CommittedEntries implements Observer {

  private final SimCluster cluster;
  private final LeaderCompleteness completeness;
  private final List<Long> terms = new ArrayList<>();
  private final Map<String, Long> commits = new HashMap<>();
  private final Map<String, NodeState> before = new HashMap<>();
  private long byLeaders;

  CommittedEntries(SimCluster cluster, LeaderCompleteness completeness) {
    this.cluster = cluster;
    this.completeness = completeness;
  }

  private long termAt(long index) {
    return terms.get((int) index - 1);
  }

  @Override
  public void starting(SimServer server) {
    commits.put(server.id(), 0L);
    before.remove(server.id());
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    long from = commits.getOrDefault(server.id(), 0L);
    long to = Math.min(state.commitIndex(), state.durableIndex());
    for (long index = from + 1; index <= to; index++) {
      long term = server.durableTermAt(index);
      if (index > terms.size()) {
        terms.add(term);
      } else if (term != termAt(index)) {
        throw new Violation("committed entries", server.id() + " commits entry " + index + " of term " + term
          + " where an entry of term " + termAt(index) + " is committed");
      }
      completeness.committed(index, term, state.term());
    }
    commits.put(server.id(), Math.max(from, to));
    if (state.role() == Role.LEADER) {
      // entries that it committed before its own disk had them were checked then, against the members at that time
      if (to > Math.max(from, committedAsLeader(server))) {
        requireMajority(server, state, to, server.durableTermAt(to));
      }
      checkCommitAheadOfItsDisk(server, state);
      byLeaders = Math.max(byLeaders, state.commitIndex());
    } else if (to > byLeaders && !onTheNewMajority(server, state, to)) {
      // nobody observes the commit of a leader that is deposed, or whose disk fails, in the same turn
      requireMajority(server, state, to, server.durableTermAt(to));
      // the configuration by which that leader has counted may be truncated later
      byLeaders = to;
    }
    before.put(server.id(), state);
  }

  /**
   * Once a joint configuration is on both majorities, the leader appends the new one and counts by it (Raft paper,
   * section 6). A follower may learn of such a commit before it has that entry.
   */
  private boolean onTheNewMajority(SimServer server, NodeState state, long index) {
    Configuration joint = state.configuration();
    long term = server.durableTermAt(index);
    return joint.joint()
      && server.durableEntries().stream().filter(entry -> entry.type() == EntryType.CONFIGURATION)
        .reduce((earlier, later) -> later).filter(entry -> Configuration.fromBuffer(entry.data()).equals(joint)
          && onAMajority(state, entry.index(), entry.term())).isPresent()
      && Majorities.agree(new Configuration(joint.clusterId(), joint.members()),
        voter -> cluster.hasHeld(voter, index, term));
  }

  private long committedAsLeader(SimServer server) {
    NodeState last = before.get(server.id());
    return last != null && last.isLeader() ? last.commitIndex() : 0;
  }

  /**
   * A leader may commit an entry before its own disk has it, but only if a majority has it without the leader
   * (dissertation, section 10.2.1).
   */
  private void checkCommitAheadOfItsDisk(SimServer leader, NodeState state) {
    long index = state.commitIndex();
    if (index > state.durableIndex() && index > before.getOrDefault(leader.id(), state).commitIndex()) {
      requireMajority(leader, state, index, state.term());
    }
  }

  private void requireMajority(SimServer leader, NodeState state, long index, long term) {
    if (!onAMajority(state, index, term) && !onAMajority(before.getOrDefault(leader.id(), state), index, term)) {
      throw new Violation("committed entries", leader.id() + " commits entry " + index + " of term " + term
        + ", which is not on the disks of a majority of "
        + Majorities.describe(state.configuration()));
    }
  }

  private boolean onAMajority(NodeState state, long index, long term) {
    return Majorities.agree(state.configuration(), voter -> cluster.hasHeld(voter, index, term));
  }
}
