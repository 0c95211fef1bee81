package io.rafty.vertx.internal.protocol;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * The protocol's part in snapshots (Raft paper, section 7): what they cover, which log they replace, and who needs one.
 * The data of snapshots is handled elsewhere.
 */
public final class SnapshotProtocol {

  private final RaftCore core;
  private final Replica replica;
  private final Screening screening;
  private long stored;

  SnapshotProtocol(RaftCore core, Replica replica, Screening screening, Optional<SnapshotMeta> newest) {
    this.core = core;
    this.replica = replica;
    this.screening = screening;
    this.stored = newest.map(SnapshotMeta::lastIncludedIndex).orElse(0L);
  }

  /**
   * True if a snapshot can begin now that another server could use. Besides {@link #possibleHere}, it cannot between a
   * skipped entry and the configuration that lists it.
   */
  public boolean possible() {
    return possibleHere() && replica.applied().listsSkipped();
  }

  /**
   * True if a snapshot can begin now that stays on this server. It cannot while a leader's snapshot is about to replace
   * the log; before the first configuration; with an entry in the state that all others skip; or, after an interrupted
   * recovery, while the configuration is that of the old cluster.
   */
  public boolean possibleHere() {
    long index = replica.applied().lastApplied();
    String clusterId = replica.membership().inState(index).clusterId();
    return index >= replica.log().baseIndex() && !clusterId.isEmpty() && clusterId.equals(replica.clusterId())
      && replica.applied().appliedThoughSkipped().isEmpty();
  }

  /** Describes a snapshot that begins now and contains everything applied. */
  public SnapshotMeta next() {
    long lastApplied = replica.applied().lastApplied();
    return replica.membership().snapshot(lastApplied, replica.log().termAt(lastApplied));
  }

  /** The entry after which the log begins. */
  public long baseIndex() {
    return replica.log().baseIndex();
  }

  /** The term of an entry in the log. */
  public long termAt(long index) {
    return replica.log().termAt(index);
  }

  /** A snapshot that covers everything up to {@code index} is durable: removes these entries from the log. */
  public void compact(long index) {
    Invariant.check(index <= replica.applied().lastApplied(), "compacted <= applied", index,
      replica.applied().lastApplied());
    replica.log().compactTo(index);
    replica.checkInvariants();
  }

  /**
   * A chunk of the leader's snapshot has arrived.
   *
   * @return true if the chunk has to be stored; false if it has been answered already
   */
  public boolean receive(long now, long call, InstallSnapshot request) {
    replica.now(now);
    if (screening.refuses(call, request, core.isLeader())) {
      return false;
    }
    if (!replica.writes().durable().clusterId().equals(request.clusterId())) {
      refuse(call, "this server cannot accept a snapshot until it has stored its cluster id: retry later");
      return false;
    }
    if (!core.obey(request.term(), request.leaderId().name())) {
      reply(call, false, 0);
      return false;
    }
    replica.checkInvariants();
    if (covers(request.snapshot()) && !copies(request.snapshot())) {
      replyInstalled(call, request.snapshot());
      return false;
    }
    replica.storingChunk(true);
    return true;
  }

  /** True for a witness without this snapshot: it takes none itself, and cannot compact its log without one. */
  private boolean copies(SnapshotMeta meta) {
    return replica.options().isWitness() && meta.lastIncludedIndex() > stored;
  }

  /** True if this log has everything that the snapshot covers: it has been applied, or will be. */
  private boolean covers(SnapshotMeta meta) {
    return meta.lastIncludedIndex() <= replica.commitIndex();
  }

  /** The chunk was stored, or was not the expected one: the next one should begin at {@code offset}. */
  public void kept(long call, long offset) {
    replica.storingChunk(false);
    reply(call, false, offset);
  }

  /** Rejects a chunk; the leader will try again. */
  public void refuse(long call, String why) {
    replica.storingChunk(false);
    replica.refuse(call, RejectedException.Reason.OVERLOADED, why);
  }

  private void reply(long call, boolean installed, long offset) {
    replica.reply(new Ready.SnapshotReply(call, new InstallSnapshotResponse(replica.term(), installed, offset)));
  }

  private void replyInstalled(long call, SnapshotMeta meta) {
    replica.replyWhenDurable(meta.lastIncludedIndex(), new Ready.SnapshotReply(call,
      new InstallSnapshotResponse(replica.term(), true, 0)));
  }

  /**
   * A leader's snapshot is complete and durable on this server (figure 13, rules 6 to 8). If it replaces the log, the
   * next write contains it; after that write the state machine must be restored before anything else is applied.
   */
  public void installed(long call, SnapshotMeta meta) {
    replica.storingChunk(false);
    stored = meta.lastIncludedIndex();
    if (!covers(meta)) {
      if (replica.log().contains(meta.lastIncludedIndex(), meta.lastIncludedTerm())) {
        replica.commitTo(meta.lastIncludedIndex());
      } else {
        replica.resetTo(meta);
      }
    }
    replyInstalled(call, meta);
    replica.checkInvariants();
  }

  /** A follower has answered a chunk. */
  public void answered(long now, Ready.Install install, InstallSnapshotResponse response) {
    replica.now(now);
    if (screening.believes(install.to(), response.term())) {
      installing(install).ifPresent(follower -> follower.heard(replica.now()));
    }
    replica.checkInvariants();
  }

  /** A follower has everything that the snapshot covers. */
  public void delivered(long now, Ready.Install install, SnapshotMeta meta) {
    replica.now(now);
    installing(install).ifPresent(follower -> follower.matched(meta.lastIncludedIndex()));
    replica.checkInvariants();
  }

  /** The snapshot could not be delivered; it may be sent again. */
  public void undelivered(long now, Ready.Install install) {
    replica.now(now);
    installing(install).ifPresent(Progress::endInstall);
  }

  private Optional<Progress> installing(Ready.Install install) {
    return core.leadership().flatMap(leader -> leader.installing(install));
  }

  /** Sets whether damage keeps this leader from sending the entries or the snapshot that a follower needs. */
  public void unreadable(boolean unreadable) {
    replica.unreadableAsLeader(unreadable);
  }

  /** The message with a chunk for a follower. */
  public InstallSnapshot piece(Ready.Install install, SnapshotMeta meta, long offset, Buffer data, boolean done) {
    return new InstallSnapshot(replica.clusterId(), install.to(), install.term(), replica.self(), meta, offset, data,
      done);
  }

  /** True while this leader still has to send the snapshot. An outvoted state must not spread. */
  public boolean wanted(Ready.Install install) {
    return replica.applied().outvotedAt() == 0 && core.leadership()
      .filter(leader -> leader.installing(install).isPresent() || leader.witnesses(0).contains(install)).isPresent();
  }

  /** The witnesses that have the entries of a snapshot. With a copy of it they could compact their logs. */
  public List<Ready.Install> witnesses(SnapshotMeta meta) {
    return core.leadership().map(leader -> leader.witnesses(meta.lastIncludedIndex())).orElse(List.of());
  }
}
