package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.spi.ErasableHistory;
import java.util.Set;

/** A state machine that keeps events on the heap. Called on the node's thread, and never during a command. */
public interface EventRetainingStateMachine extends ErasableHistory {

  /** Returns an estimate of the heap that the events take. The call takes constant time. */
  long eventBytes();

  /** The part of {@link #eventBytes} that consumers still need, according to their committed positions. */
  long backlogBytes();

  /**
   * The class names of the commands whose rejection has made a consumer of this state machine fail. The commands may
   * belong to any service.
   */
  Set<String> neededCommands();

  /**
   * Drops the oldest events that no consumer needs, until the remaining events take at most {@code keptBytes}. The
   * latest event is always kept.
   */
  void dropEvents(long keptBytes);
}
