package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;

/**
 * While no server has failed and all are equally short of CPU time, the leader must stay, and no new term may begin.
 * Another server would lead no better, and an election adds to the load.
 */
public final class SteadyLeader implements Observer {

  /** The name of the invariant. */
  public static final String NAME = "steady leader under load";

  private final SimServer leader;
  private final long term;

  /** Expects this server to lead from now on. */
  public SteadyLeader(SimServer leader) {
    this.leader = leader;
    this.term = leader.state().term();
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    if (state.term() > term || server == leader && !state.isLeader()) {
      throw new Violation(NAME, leader.id() + " led term " + term + " and nothing has failed, but " + server.id()
        + " is " + state.role() + " in term " + state.term());
    }
  }
}
