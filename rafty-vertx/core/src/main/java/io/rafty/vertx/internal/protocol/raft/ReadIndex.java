package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.RejectedException.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Confirms reads without an entry in the log (dissertation, section 6.4): a quorum must confirm that it still followed
 * this leader after the read had arrived. One round of messages confirms all reads that wait for it; reads that arrive
 * later begin another round at once.
 */
final class ReadIndex {

  private record Waiting(Ready.Reply reply, long round) {
  }

  private final Replica replica;
  private final Function<String, Optional<Progress>> followers;
  private final Lease lease;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long round;

  ReadIndex(Replica replica, Function<String, Optional<Progress>> followers) {
    this.replica = replica;
    this.followers = followers;
    this.lease = new Lease(replica);
  }

  /**
   * Sends a reply that only a leader may give, once this server has proved that it is still the leader. Messages sent
   * before this call prove nothing, so the reply needs the next round.
   */
  void confirm(Ready.Reply reply) {
    if (lease.heldSince(confirmedBy(Ready.Round::sentAt, replica.now())) && isFinal(reply)) {
      replica.reply(reply);
    } else {
      waiting.add(new Waiting(reply, round + 1));
    }
  }

  /**
   * Called before messages are sent: answers the confirmed reads, and begins a round if other reads need one.
   *
   * @return the round that has to be confirmed, or 0
   */
  long begin() {
    release();
    if (waiting.isEmpty()) {
      return 0;
    }
    round = Math.max(round, waiting.peekLast().round());
    return round;
  }

  /** The round of a message that is sent now. */
  Ready.Round round() {
    return new Ready.Round(round, replica.now());
  }

  private void release() {
    long confirmed = waiting.isEmpty() ? 0 : confirmedBy(Ready.Round::number, Long.MAX_VALUE);
    while (!waiting.isEmpty() && waiting.peek().round() <= confirmed && isFinal(waiting.peek().reply())) {
      replica.reply(waiting.remove().reply());
    }
  }

  /** An index that is not committed may be lost, and the log of the next leader need never reach it. */
  private boolean isFinal(Ready.Reply reply) {
    return !(reply instanceof Ready.ReadReply read) || read.index() <= replica.commitIndex();
  }

  /** Another server is asked to campaign: from now on, voters may elect it without waiting. */
  void surrenderLease() {
    lease.surrender();
  }

  /** Leadership is lost: rejects all reads that were not confirmed. */
  void abandon() {
    while (!waiting.isEmpty()) {
      replica.refuse(waiting.remove().reply().call(), Reason.NOT_LEADER, "server '" + replica.selfId()
        + "' lost the leadership before a quorum had confirmed it: retry");
    }
  }

  private long confirmedBy(ToLongFunction<Ready.Round> what, long self) {
    return Quorum.reached(replica.membership().electorate(), id -> id.equals(replica.selfId())
      ? self : followers.apply(id).map(Progress::confirmed).map(what::applyAsLong).orElse(Progress.NEVER));
  }
}
