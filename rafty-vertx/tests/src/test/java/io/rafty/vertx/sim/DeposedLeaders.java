package io.rafty.vertx.sim;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.invariant.Observer;
import io.vertx.core.buffer.Buffer;

/**
 * "The leader must check whether it has been deposed before processing a read-only request" (Raft paper, section 8).
 * Clients seldom read at the moment that would show a mistake. So as soon as a server is elected, this class sends a
 * read to each server that still leads an earlier term. Whatever lease that server believes it has, it must not serve
 * the read in that term.
 */
public final class DeposedLeaders implements Observer {

  static final String DEPOSED = "deposed leaders";

  private static final Buffer QUERY = KvCommand.CODEC.encode(KvCommand.get("k0"));

  private final SimCluster cluster;
  private long term;

  public DeposedLeaders(SimCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    if (state.isLeader() && state.term() > term) {
      term = state.term();
      cluster.servers().stream().filter(old -> old.running() && old.state().isLeader() && old.state().term() < term)
        .forEach(old -> read(old, server.id() + " was elected in term " + term));
    }
  }

  private void read(SimServer old, String news) {
    long led = old.state().term();
    cluster.coverage().count("reads at deposed leaders");
    old.node().read(QUERY).onSuccess(answer -> cluster.judges().observe(old, () -> {
      if (old.state().isLeader() && old.state().term() == led) {
        throw new Violation(DEPOSED, old.id() + " answers a read as the leader of term " + led + ", after " + news);
      }
    }));
  }
}
