package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;

/** A read replica never votes, campaigns or leads, whatever the log says about it. */
final class ReplicasNeverVote implements Observer {

  private static final String NAME = "a replica never votes";

  @Override
  public void changed(SimServer server, NodeState state) {
    if (server.options().isReadReplica() && (state.role() == Role.CANDIDATE || state.isLeader())) {
      throw new Violation(NAME, server.id() + " is a read replica: " + state);
    }
  }

  @Override
  public void response(SimServer from, SimServer to, Object request, Object message) {
    if (from.options().isReadReplica() && message instanceof RequestVoteResponse vote && vote.voteGranted()) {
      throw new Violation(NAME, from.id() + " is a read replica, and votes for " + to.id());
    }
  }
}
