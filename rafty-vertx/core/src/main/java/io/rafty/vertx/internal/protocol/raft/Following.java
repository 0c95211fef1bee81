package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import java.util.List;

/** How a follower handles its leader's entries (Raft paper, section 5.3, and the receiver's rules of figure 2). */
public final class Following {

  private final Replica replica;
  private List<String> unreachable = List.of();

  public Following(Replica replica) {
    this.replica = replica;
  }

  /** The members at these addresses cannot be reached. Each acknowledgement tells the leader. */
  public void cannotCall(List<String> addresses) {
    unreachable = addresses;
  }

  /** Handles entries from the leader of the current term. */
  public void receive(long call, AppendEntries request) {
    ReplicaLog log = replica.log();
    if (!log.contains(request.prevLogIndex(), request.prevLogTerm())) {
      replica.replyWhenDurable(0, new Ready.AppendReply(call, conflict(request.prevLogIndex())));
      return;
    }
    if (!request.entries().isEmpty() && log.lastIndex() == 0 && replica.applied().awaitsState()) {
      // every log matches before its first entry, so this refusal can only be a request for a snapshot
      replica.reply(new Ready.AppendReply(call, new AppendEntriesResponse(replica.term(), false, 0, 0, 1)));
      return;
    }
    if (!request.entries().isEmpty() && log.undurableBytes() > replica.options().getMaxPendingBytes()) {
      replica.refuse(call, RejectedException.Reason.OVERLOADED, "the disk of server '" + replica.selfId()
        + "' is " + log.undurableBytes() + " bytes behind");
      return;
    }
    EncodedEntryList entries = EncodedEntryList.of(request.entries());
    for (int i = 0; i < entries.runCount(); i++) {
      store(entries.run(i));
    }
    // Rule 5 of figure 2, read strictly: an entry is known to be committed only if it is known to match the leader's.
    long matching = request.prevLogIndex() + request.entries().size();
    replica.commitTo(Math.min(request.leaderCommit(), matching));
    acknowledge(call, request, matching);
  }

  /** A heartbeat does not wait for the disk: its answer acknowledges only what is durable already. */
  private void acknowledge(long call, AppendEntries request, long matching) {
    long match = request.entries().isEmpty() ? Math.min(matching, replica.log().durableIndex()) : matching;
    long fitnessAndDelay = replica.applied().fitness().encodeWith(replica.applied().delay());
    replica.replyWhenDurable(match, new Ready.AppendReply(call,
      new AppendEntriesResponse(replica.term(), true, match, uncallableVoters(), fitnessAndDelay)));
  }

  private long uncallableVoters() {
    long bits = 0;
    if (!unreachable.isEmpty()) {
      for (Member other : replica.membership().others()) {
        bits |= unreachable.contains(replica.membership().addressOf(other)) ? replica.membership().bit(other.id()) : 0;
      }
    }
    return bits;
  }

  private void store(EncodedEntryRange run) {
    ReplicaLog log = replica.log();
    long index = run.firstIndex();
    while (log.contains(index, run.term())) {
      if (index++ == run.lastIndex()) {
        return;
      }
    }
    if (index <= log.lastIndex()) {
      replica.truncateFrom(index);
    }
    replica.append(run.part(index, run.lastIndex()));
  }

  /** Names the place where this log diverges from the leader's, a whole term at a time (end of section 5.3). */
  private AppendEntriesResponse conflict(long prevLogIndex) {
    ReplicaLog log = replica.log();
    if (prevLogIndex > log.lastIndex()) {
      return new AppendEntriesResponse(replica.term(), false, 0, 0, log.lastIndex() + 1);
    }
    Invariant.check(prevLogIndex > replica.commitIndex(), "a leader has every committed entry", prevLogIndex,
      replica.commitIndex());
    return new AppendEntriesResponse(replica.term(), false, 0, log.termAt(prevLogIndex),
      log.terms().firstIndexOfTermAt(prevLogIndex));
  }
}
