package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.RequestVote;

/**
 * Protects elections from a server whose data folder was rolled back to an old copy. Such a server lacks votes and
 * entries that others rely on, and cannot detect that by itself. But the first message from a leader reveals the
 * leader's term and commit index, which is enough to vote safely. These rules cost a healthy server nothing, because
 * they reject only candidates that could not win.
 *
 * <p>A server lacks that information if it has not heard from any leader, has only heard from a leader that had just
 * restarted, or has itself restarted since it heard from a leader.
 */
public final class StaleDiskGuard {

  private final Replica replica;
  private long ledTerm;
  private long committedIndex;
  private long committedTerm;
  private boolean caughtUp;

  StaleDiskGuard(Replica replica) {
    this.replica = replica;
  }

  /** Called after a message of the current leader was handled. */
  public void onLeaderMessage(AppendEntries request) {
    ledTerm = request.term();
    if (caughtUp) {
      return;
    }
    // a leader that was restarted has forgotten what is committed
    committedIndex = Math.max(committedIndex, request.leaderCommit());
    if (request.prevLogIndex() <= request.leaderCommit()) {
      committedTerm = Math.max(committedTerm, request.prevLogTerm());
    }
    // a new leader knows what is committed only after it has committed an entry of its own term
    caughtUp = replica.commitIndex() >= committedIndex && replica.log().termAt(replica.commitIndex()) == ledTerm;
  }

  /**
   * False if the vote must be denied. That is the case if the term already has a leader, for which this server may have
   * voted, or if the candidate lacks committed entries.
   */
  boolean allows(RequestVote request) {
    return request.term() != ledTerm && mayLead(request.lastLogIndex(), request.lastLogTerm());
  }

  /** False if a log with this last index and term lacks committed entries, which this server may have acknowledged. */
  boolean mayLead(long lastIndex, long lastTerm) {
    return caughtUp || (lastIndex >= committedIndex && lastTerm >= committedTerm);
  }

  /** Why this server may have to reject every candidate; empty if there is no such reason. */
  String trouble() {
    return mayLead(replica.log().lastIndex(), replica.log().lastTerm()) ? "" : "this server lacks committed entries up"
      + " to " + committedIndex + ", and hears from no leader at the moment. It votes only for a server that has those"
      + " entries: if this persists and the last leader is down, start that leader. Do not restart this server until"
      + " there is a leader, or it will forget that these entries are committed";
  }
}
