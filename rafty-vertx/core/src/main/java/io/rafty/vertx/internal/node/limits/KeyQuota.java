package io.rafty.vertx.internal.node.limits;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.QuotaUsage;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.internal.session.SessionTable;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a leader accept only the idempotency keys that the cluster can remember for their whole timeout. If the {@link
 * SessionTable} keeps digests, they must fit into the heap of each voter. Until then, no key may be evicted.
 */
public final class KeyQuota {

  /** Without digests, new keys leave this fraction of the table to the sessions of new clients and servers. */
  private static final int SESSION_RESERVE_DIVISOR = 100;
  /** Chunks of digests expire in steps, so rejections come in bursts. The condition must last from one to the next. */
  private static final long CONDITION_MILLIS = 60_000;

  private final NodeContext context;
  private final RaftCore core;
  private final HeapUsage heap;
  private final VoterQuotas voters;
  /** The keys in this leader's entries that may not be applied yet, with their last index, in the order of the log. */
  private final Map<SessionId, Long> appended = new LinkedHashMap<>();
  private long appendedTerm;
  private long votersUpdatedAt = Long.MIN_VALUE;
  private long own;
  private String lastRejection = "";
  private long lastRejectionAt;

  KeyQuota(NodeContext context, RaftCore core, Inspection inspection, HeapUsage heap) {
    this.context = context;
    this.core = core;
    this.heap = heap;
    this.voters = new VoterQuotas(context, core, inspection, MemberReport::keyDigests);
  }

  /** Counts this node's digests toward the share of its process. Called after entries were applied. */
  void count(boolean hasStopped) {
    long bytes = hasStopped ? 0 : context.machine().sessions().digestBytes();
    heap.addDigests(bytes - own);
    own = bytes;
    forgetApplied();
  }

  private QuotaUsage usage() {
    long limit = HeapShare.KEY_DIGESTS.of(heap.heap());
    return new QuotaUsage(own, heap.digestBytes(), limit, limit, Set.of());
  }

  /** The usage for this node's report; empty for a witness, which keeps no digests. */
  public Optional<QuotaUsage> reportPart() {
    return context.options().isWitness() ? Optional.empty() : Optional.of(usage());
  }

  /** Why this server has recently rejected keys; empty if it has not. */
  String recentRejection(long now) {
    return now - lastRejectionAt < CONDITION_MILLIS ? lastRejection : "";
  }

  /** Called for each entry that this leader makes of a command. */
  public void appended(Envelope entry, long index) {
    if (entry.isKeyed()) {
      forgetApplied();
      appended.remove(entry.session());
      appended.put(entry.session(), index);
    }
  }

  private void forgetApplied() {
    if (!appended.isEmpty()) {
      Iterator<Long> indexes = appended.values().iterator();
      while (indexes.hasNext() && (indexes.next() <= core.lastApplied() || appendedTerm != core.term())) {
        indexes.remove();
      }
    }
    appendedTerm = core.term();
  }

  /**
   * Checks a command just before it would enter the log.
   *
   * @param backlog the number of entries before it that are not applied yet, each of which may add a session
   * @return the answer if the command needs no entry
   * @throws RejectedException if there is no room for its key or session
   */
  public Optional<Answer> refusal(long now, Envelope command, long backlog) {
    SessionTable table = context.machine().sessions();
    int reserve = command.isKeyed() && !table.keepsDigests() ? table.capacity() / SESSION_RESERVE_DIVISOR : 0;
    if (command.isPlain() || backlog + reserve < table.room() || table.has(command.session())) {
      return Optional.empty();
    }
    forgetApplied();
    if (!table.keepsDigests()) {
      requireNoEviction(table, command);
    } else if (command.isKeyed() && !hasHeapForDigests(now)) {
      if (table.hasDigestOf(command)) {
        // each renewal may copy the digest, so retries alone could fill the heap
        return voters.headroom(1) > 0 ? Optional.empty() : Optional.of(Answer.FORGOTTEN);
      } else if (!appended.containsKey(command.session())) {
        throw hasOpenedTerm() ? heapIsFull() : stillMakingRoom();
      }
    }
    return Optional.empty();
  }

  private void requireNoEviction(SessionTable table, Envelope command) {
    boolean endangersKey = command.isKeyed() ? !appended.containsKey(command.session())
      : table.hasKeys() || !appended.isEmpty() || !hasOpenedTerm();
    if (endangersKey) {
      throw stillMakingRoom();
    }
  }

  private boolean hasHeapForDigests(long now) {
    if (now != votersUpdatedAt) {
      votersUpdatedAt = now;
      voters.update(now, usage());
    }
    return voters.headroom(0) > 0;
  }

  /** Until then, the table may lack keys of earlier leaders. */
  private boolean hasOpenedTerm() {
    return context.machine().commandCheck().hasOpened(core.term());
  }

  /** Senders retry this rejection by themselves. */
  private static RejectedException stillMakingRoom() {
    return new RejectedException(Reason.NO_LEADER, "the leader is still making room for idempotency keys: retry a"
      + " little later");
  }

  private RejectedException heapIsFull() {
    lastRejection = "the cluster cannot remember more idempotency keys: their digests have filled their share of the"
      + " heap on server '" + voters.fullest() + "'. Retry later, give the servers a larger heap, or lower"
      + " sessionTimeout";
    lastRejectionAt = context.now();
    return RejectedException.overloaded(OverloadCause.KEYS, lastRejection);
  }
}
