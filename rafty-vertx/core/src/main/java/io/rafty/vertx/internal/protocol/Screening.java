package io.rafty.vertx.internal.protocol;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.function.LongConsumer;

/**
 * Refuses messages that are not for this server, and messages that no server of its cluster can have sent: their sender
 * may be misconfigured, faulty or hostile. Such a message changes nothing here. It never breaks an invariant either,
 * because invariants are for bugs in this library.
 */
final class Screening {

  /** The largest plausible difference between two terms: an election takes one term, and no server misses so many. */
  private static final long TERMS = 1L << 32;

  /** Implausible messages never move this server to a higher term than this: there must always be a next one. */
  private static final long HIGHEST_TERM = 1L << 62;

  /** The most new entries that are plausible: a million a second for 285 years. The last index has no successor. */
  private static final long ENTRIES = 1L << 53;

  private static final String NOTHING = "";

  private final Replica replica;
  private final LongConsumer observe;
  private String trouble = NOTHING;
  private long troubledAt;
  private long refused;

  /**
   * Creates the check.
   *
   * @param observe adopts a higher term: that of an answer, or one on the way to that of a refused message
   */
  Screening(Replica replica, LongConsumer observe) {
    this.replica = replica;
    this.observe = observe;
  }

  /** A recently refused implausible message, with its sender; empty if there is none. */
  String trouble() {
    if (!trouble.isEmpty()
      && replica.now() - troubledAt > DerivedProtocolTimeout.IMPLAUSIBLE.millis(replica.options())) {
      trouble = NOTHING;
    }
    return trouble;
  }

  boolean refuses(long call, AppendEntries request, boolean leads) {
    return refusesMisdirected(call, request.clusterId(), request.to())
      || refuses(call, request.leaderId(), absurd(request, leads));
  }

  boolean refuses(long call, RequestVote request) {
    return refusesMisdirected(call, request.clusterId(), request.to())
      || refuses(call, request.candidateId(), absurd(request.candidateId(), request.term(), request.lastLogTerm()));
  }

  boolean refuses(long call, InstallSnapshot request, boolean leads) {
    return refusesMisdirected(call, request.clusterId(), request.to())
      || refuses(call, request.leaderId(), absurd(request, leads));
  }

  /**
   * True if there can be many more terms after that of the cluster that has answered an introduction. A fresh server
   * cannot judge more than that.
   */
  boolean believes(JoinResponse response) {
    return !noted(response.server(), response.term() < 0 || Long.MAX_VALUE - response.term() < TERMS
      ? "claims to be in term " + response.term() : NOTHING);
  }

  /** Adopts a higher term from an answer. False if the term is implausible: the answer is then treated as lost. */
  boolean believes(ServerId from, long term) {
    boolean believed = !noted(from, absurd(from, term, term));
    if (believed) {
      observe.accept(term);
    }
    return believed;
  }

  /**
   * Refuses a message for another server. An address may lead to the wrong server, whose answers would then be counted
   * as those of the right one.
   */
  private boolean refusesMisdirected(long call, String clusterId, ServerId to) {
    if (replica.fresh() || !clusterId.equals(replica.clusterId())) {
      replica.refuse(call, Reason.FOREIGN_CLUSTER, replica.fresh()
        ? "server '" + replica.selfId() + "' belongs to no cluster yet"
        : "server '" + replica.selfId() + "' belongs to cluster " + replica.clusterId() + ", not to " + clusterId);
      return true;
    }
    if (!to.equals(replica.self())) {
      replica.refuse(call, Reason.WRONG_SERVER, "this is server " + replica.self() + ", and the message is for " + to);
      return true;
    }
    return false;
  }

  private boolean refuses(long call, ServerId from, String why) {
    boolean refuses = noted(from, why);
    if (refuses) {
      replica.refuse(call, Reason.MALFORMED, "server '" + replica.selfId() + "' rejects " + from + ", which " + why);
    }
    return refuses;
  }

  /** How many implausible messages were refused since this server started. */
  long refused() {
    return refused;
  }

  /**
   * Counts every refusal, but reports only the first: a flood of messages must not flood the log.
   *
   * @return true if there is a reason to refuse the message
   */
  private boolean noted(ServerId from, String why) {
    if (!why.isEmpty()) {
      refused++;
      trouble = trouble().isEmpty() ? from + " " + why : trouble;
      troubledAt = replica.now();
    }
    return !why.isEmpty();
  }

  private String absurd(ServerId from, long term, long lastLogTerm) {
    if (from.equals(replica.self())) {
      return "claims to be this server: was the data folder copied?";
    }
    if (term < 0 || term - TERMS > replica.term()) {
      String why = "claims to be in term " + term + ", but this server is in term " + replica.term();
      approach(term);
      return why;
    }
    return lastLogTerm > term ? "has an entry of term " + lastLogTerm + " in term " + term : NOTHING;
  }

  /**
   * Moves towards an implausibly high term. Forged messages may have led servers to different terms so far apart that
   * they would never accept each other's again. A server with a leader can ignore this. The others get closer with each
   * message, until all meet in one term.
   */
  private void approach(long term) {
    if (term <= HIGHEST_TERM && replica.leaderId().equals(Member.NO_ID)) {
      observe.accept(Math.min(term, replica.term() + Math.max(TERMS, replica.term())));
    }
  }

  private String absurd(AppendEntries request, boolean leads) {
    String why = absurdLeader(request.leaderId(), request.term(), request.prevLogTerm(), leads);
    if (!why.isEmpty() || request.term() < replica.term()) {
      return why;
    }
    long index = request.prevLogIndex();
    long term = request.prevLogTerm();
    if (index < 0 || contradicts(index, term)) {
      return contradiction(index, term);
    }
    EncodedEntryList entries = EncodedEntryList.of(request.entries());
    for (int i = 0; i < entries.runCount(); i++) {
      EncodedEntryRange run = entries.run(i);
      if (run.firstIndex() != index + 1 || run.term() < term || run.term() > request.term()) {
        return "sends entry " + run.firstIndex() + " of term " + run.term() + " after entry " + index + " of term "
          + term;
      }
      index = run.lastIndex();
      term = run.term();
      for (long known = run.firstIndex(); known <= Math.min(index, replica.commitIndex()); known++) {
        if (contradicts(known, term)) {
          return contradiction(known, term);
        }
      }
      if (run.type() == EntryType.CONFIGURATION && !hasMembers(run)) {
        return "sends entry " + index + " with members that cannot be read";
      }
    }
    return NOTHING;
  }

  private String absurd(InstallSnapshot request, boolean leads) {
    SnapshotMeta meta = request.snapshot();
    String why = absurdLeader(request.leaderId(), request.term(), meta.lastIncludedTerm(), leads);
    if (!why.isEmpty()) {
      return why;
    }
    if (meta.lastIncludedIndex() - ENTRIES > replica.commitIndex()) {
      return "has a snapshot of entry " + meta.lastIncludedIndex() + " after entry " + replica.commitIndex();
    }
    // A restarted server would refuse to start with it.
    if (!meta.configuration().clusterId().equals(replica.clusterId())) {
      return "has a snapshot of cluster " + meta.configuration().clusterId();
    }
    if (meta.configuration().members().isEmpty()) {
      return "has a snapshot without members";
    }
    return contradicts(meta.lastIncludedIndex(), meta.lastIncludedTerm())
      ? contradiction(meta.lastIncludedIndex(), meta.lastIncludedTerm()) : NOTHING;
  }

  private String absurdLeader(ServerId leaderId, long term, long lastLogTerm, boolean leads) {
    String why = absurd(leaderId, term, lastLogTerm);
    // A follower believes the latest leader: if it kept to the first, a forged message could keep the real one away.
    return why.isEmpty() && leads && term == replica.term()
      ? "claims to be the leader of term " + term + ", but this server leads that term" : why;
  }

  /** Every leader has all committed entries (Raft paper, figure 3: leader completeness). */
  private boolean contradicts(long index, long term) {
    return index <= replica.commitIndex() && index >= replica.log().baseIndex() && replica.log().termAt(index) != term;
  }

  private String contradiction(long index, long term) {
    return "has entry " + index + " of term " + term + ", but a different entry is committed at that index";
  }

  /** True if the entry has members. After a recovery, they may be those of the old cluster. */
  private boolean hasMembers(EncodedEntryRange entry) {
    try {
      return !replica.membership().read(entry).members().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
