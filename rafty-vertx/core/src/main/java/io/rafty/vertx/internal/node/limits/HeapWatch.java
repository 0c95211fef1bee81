package io.rafty.vertx.internal.node.limits;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.protocol.raft.Ready;

/** Reports what {@link HeapUsage} knows about the real heap, which also holds data that no quota counts. */
public final class HeapWatch implements NodeLoopParticipant {

  private final NodeContext context;
  private final HealthConditions conditions;
  private final HeapUsage heap;

  public HeapWatch(NodeContext context, HealthConditions conditions, HeapUsage heap) {
    this.context = context;
    this.conditions = conditions;
    this.heap = heap;
  }

  @Override
  public void turn(Ready ready) {
  }

  @Override
  public void tick(long now) {
    if (context.options().isWitness()) {
      return;
    }
    boolean isLow = heap.isLow(now);
    if (isLow != conditions.has(HealthConditionKind.HEAP_LOW)) {
      conditions.set(HealthConditionKind.HEAP_LOW, !isLow ? "" : "more than 85% of the heap of "
        + StateQuotaSizes.mebibytes(heap.heap()) + " is in use after garbage collections: delete data, or restart the"
        + " servers one at a time with a larger heap");
    }
    if (heap.takeRejectionToLog(now)) {
      LogLines.advise(context.env(), context.options().getNodeId(), "the heap has had no room for the answers of some"
        + " reads, so they were rejected: use paging, look for slow downloads, or use a larger heap. This is logged at"
        + " most once a minute");
    }
  }
}
