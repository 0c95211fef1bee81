package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;

/** Whether this server wants to leave its cluster, and whether it is out. {@link Departures} is the leader's part. */
final class Leaving {

  private final Replica replica;
  private boolean known;
  private boolean wanted;
  private boolean told;
  private boolean handingOver;

  /** Creates the state; {@code known} is true if others may know this server from an earlier process. */
  Leaving(Replica replica, boolean known) {
    this.replica = replica;
    this.known = known;
  }

  /** From now on, this server asks to be removed. */
  void begin() {
    wanted = true;
  }

  boolean wanted() {
    return wanted;
  }

  /** This server answers an introduction. No server is made a member before it has done so. */
  void introduced() {
    known = true;
  }

  /** Learns from the answer to an introduction. Members call a server of their cluster foreign only when it is out. */
  void answered(JoinResponse response, boolean isCopy) {
    Configuration theirs = response.configuration();
    told |= response.standing() == Standing.FOREIGN && theirs.member(replica.self()).isEmpty()
      && !isCopy && (replica.fresh() ? theirs.removed().contains(replica.self())
        : theirs.clusterId().equals(replica.clusterId()));
  }

  /** This server has asked a successor to take over, and must not stop before that message has arrived. */
  void handingOver() {
    handingOver = true;
  }

  /** That message was answered, or lost. */
  void handedOver() {
    handingOver = false;
  }

  /** True if it is certain that this server is no longer a member. */
  boolean removed() {
    return told || replica.wasRemoved(replica.self());
  }

  /** True if this server wants to leave, and no other one needs it any more. */
  boolean over() {
    return wanted && (removed() && !handingOver || replica.fresh() && !known || isLast());
  }

  private boolean isLast() {
    return replica.leaderId().equals(replica.selfId()) && replica.membership().index() <= replica.commitIndex()
      && !replica.configuration().joint()
      && replica.membership().others().stream().allMatch(member -> member.role().witnesses() || member.readReplica());
  }
}
