package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import java.util.Optional;

/**
 * Keeps an outvoted server out of service after a restart, until it is repaired. A new comparison would come too late
 * for the first reads, and finds nothing if the restart has changed the server's version.
 */
public final class OutvotedStatePersister implements NodeLoopParticipant {

  private final NodeContext context;
  private final RaftCore core;
  private final Optional<DataFolderRepairOperations> folder;
  /** The earliest time for the next write; {@code Long.MAX_VALUE} if the mark is stored, or is being stored. */
  private long nextWriteAt = Long.MIN_VALUE;

  /** Stops serving if an earlier run has left a mark. Without {@code compareReplicas}, the mark is ignored. */
  public OutvotedStatePersister(NodeContext context, RaftCore core, StartupRepair start) {
    this.context = context;
    this.core = core;
    this.folder = start.folder();
    if (start.outvotedAt() > 0 && context.options().isCompareReplicas()) {
      core.appliedState().outvote(start.outvotedAt());
      nextWriteAt = Long.MAX_VALUE;
    }
  }

  @Override
  public void turn(Ready ready) {
    long index = core.appliedState().outvotedAt();
    if (index > 0 && folder.isPresent() && context.now() >= nextWriteAt) {
      nextWriteAt = Long.MAX_VALUE;
      context.ask(() -> folder.get().markOutvoted(core.clusterId(), core.self(), index), stored -> { }, cause -> {
        context.lines().trouble("the data could not be marked as outvoted, so do not restart this server before its"
          + " repair", cause);
        nextWriteAt = context.now() + context.callTimeout();
      });
    }
  }
}
