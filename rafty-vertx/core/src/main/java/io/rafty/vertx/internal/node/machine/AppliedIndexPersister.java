package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.AppliedMark;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Stores how far this server has applied its log, so that its local reads do not go back in time after a restart. The
 * commit index is unsuitable, because it can be ahead of the durable log, whose last entries a leader may still
 * replace.
 */
public final class AppliedIndexPersister implements NodeLoopParticipant {

  private final NodeContext context;
  private final RaftCore core;
  private Future<Void> writing = Future.succeededFuture();
  private long writtenIndex;
  private long nextWriteAt;

  /** Tells the protocol that the stored entry is committed, if the log of this cluster still has that entry. */
  public AppliedIndexPersister(NodeContext context, RaftCore core, Optional<AppliedMark> stored) {
    this.context = context;
    this.core = core;
    this.writtenIndex = core.lastApplied();
    this.nextWriteAt = context.now() + context.options().getMaxElectionTimeout();
    stored.filter(mark -> mark.index() > core.lastApplied() && markAt(mark.index()).equals(stored)).ifPresent(mark -> {
      core.appliedState().wasCommitted(mark.index());
      writtenIndex = mark.index();
    });
  }

  /**
   * Records the duration of a log write. After a slow write, storing the applied index is postponed, so that it does
   * not delay the writes of entries.
   */
  public void logWritten(long now, long millis) {
    if (millis > context.options().getHeartbeatInterval()) {
      nextWriteAt = now + context.callTimeout();
    }
  }

  private Optional<AppliedMark> markAt(long index) {
    return index < core.snapshots().baseIndex() || index > core.lastIndex() ? Optional.empty()
      : Optional.of(new AppliedMark(core.clusterId(), index, core.snapshots().termAt(index)));
  }

  @Override
  public void turn(Ready ready) {
    // nothing to do in a turn, because the ticks that the other features cause are frequent enough
  }

  @Override
  public void tick(long now) {
    if (now >= nextWriteAt && writing.isComplete() && write()) {
      nextWriteAt = now + context.callTimeout();
    }
  }

  @Override
  public void abandon(String why) {
    write();
  }

  private boolean write() {
    if ((core.lastApplied() <= writtenIndex && !writing.failed()) || context.options().isWitness()) {
      return false;
    }
    writtenIndex = Math.max(writtenIndex, core.lastApplied());
    markAt(writtenIndex).ifPresent(mark -> writing =
      ExceptionSafeCalls.call(() -> context.log().writeAppliedMark(mark)));
    return true;
  }
}
