package io.rafty.vertx.protocol;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.spi.HardState;

/** Whether a server that knows no other one may found a cluster, and may go on leading the one that it has founded. */
public final class Solitude {

  private final Replica replica;
  private boolean withoutSeeds = true;
  private String hold = "";
  private String conflict = "";

  Solitude(Replica replica) {
    this.replica = replica;
  }

  void withoutSeeds(boolean now) {
    withoutSeeds = now;
  }

  /** True if this server has no cluster or the one that it has founded, and has never had another member in that. */
  public boolean alone() {
    if (replica.fresh()) {
      return withoutSeeds;
    }
    Configuration own = replica.configuration();
    // an operator who recovers or restores a cluster has chosen it over the old one
    return own.everybody().size() == 1 && own.removed().isEmpty() && replica.member(replica.self()).isPresent()
      && !replica.clusterId().contains(HardState.successorSuffix(""));
  }

  /** This server must not found a cluster alone, for this reason. */
  public void hold(String why) {
    hold = why;
  }

  /** No cluster has called. */
  public void release() {
    hold = "";
  }

  /** Why this server must not found a cluster alone; empty if it may. */
  String held() {
    return hold;
  }

  /** Another cluster has this server's id as a member, and expects it at this address. This holds until a restart. */
  public void claimedBy(String clusterId) {
    if (replica.fresh()) {
      hold = "cluster " + clusterId + " calls this server as its member, and has not said where it is: if this lasts,"
        + " restart this server with the other servers in its peers";
    } else {
      conflict = "this server has founded a second cluster, and has stopped serving: it is a member of cluster "
        + clusterId + ", which lacks what this server has acknowledged. To join that cluster without those commands,"
        + " move this data folder aside and restart. To keep this cluster instead, stop the other one, and restart";
    }
  }

  /** Why this server serves no more, and what the operator can do; empty if it serves. */
  public String conflict() {
    return conflict;
  }
}
