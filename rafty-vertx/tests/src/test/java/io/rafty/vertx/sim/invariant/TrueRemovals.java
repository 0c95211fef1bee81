package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.HashSet;
import java.util.Set;

/** A process reports its removal at most once, and only when no present or future leader has it as a member. */
final class TrueRemovals implements Observer {

  private final Set<ServerId> removed = new HashSet<>();
  private final Set<String> reported = new HashSet<>();
  private Configuration ofLeader = Configuration.NONE;
  private long term;

  @Override
  public void starting(SimServer server) {
    reported.remove(server.id());
  }

  @Override
  public void told(SimServer server, RaftEvent event) {
    if (event instanceof RaftEvent.Removed) {
      if (!reported.add(server.id())) {
        throw new Violation("true removals", server.id() + " reports its removal twice");
      }
      removed.add(server.serverId());
      check();
    }
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    if (state.isLeader() && state.term() >= term) {
      term = state.term();
      if (ofLeader != state.configuration()) {
        ofLeader = state.configuration();
        check();
      }
    }
  }

  private void check() {
    for (Member member : ofLeader.everybody()) {
      if (removed.contains(member.serverId())) {
        throw new Violation("true removals", member.id() + " has reported its removal, but is a member in term "
          + term);
      }
    }
  }
}
