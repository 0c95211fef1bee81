package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.RequestVote;

/**
 * Keeps the promises that a server may have forgotten. It cannot tell whether its data folder was set back to an old
 * copy, and so lacks votes and entries that others rely on. But the first message of a leader shows enough to keep
 * them. These rules cost a healthy server nothing, since they refuse only candidates that could not win.
 */
public final class StaleDiskVoteGuard {

  private final Replica replica;
  private long ledTerm;
  private long committedIndex;
  private long committedTerm;
  private boolean caughtUp;

  StaleDiskVoteGuard(Replica replica) {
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
    // a new leader knows what is committed only once that includes an entry of its term
    caughtUp = replica.commitIndex() >= committedIndex && replica.log().termAt(replica.commitIndex()) == ledTerm;
  }

  /** False for a term that has a leader, whom this server may have elected, and for a log without committed entries. */
  boolean allows(RequestVote request) {
    return request.term() != ledTerm && mayLead(request.lastLogIndex(), request.lastLogTerm());
  }

  /** False if a log that ends like this lacks committed entries, which this server may have acknowledged. */
  boolean mayLead(long lastIndex, long lastTerm) {
    return caughtUp || (lastIndex >= committedIndex && lastTerm >= committedTerm);
  }

  /** Why this server may refuse every candidate; empty if it has no reason to. */
  String trouble() {
    return mayLead(replica.log().lastIndex(), replica.log().lastTerm()) ? "" : "this server lacks committed entries up"
      + " to " + committedIndex + ", and elects only a server that has them: start the last leader. Do not restart this"
      + " server until there is a leader, or it will forget that";
  }
}
