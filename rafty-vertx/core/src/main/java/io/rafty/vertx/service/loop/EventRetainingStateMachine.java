package io.rafty.vertx.service.loop;

import io.rafty.vertx.safecalls.ErasableHistory;
import java.util.Set;

/** A state machine that keeps events on the heap. Called on the node's thread, and never during a command. */
public interface EventRetainingStateMachine extends ErasableHistory {

  /** An estimate of the heap that its events take. It takes constant time. */
  long eventBytes();

  /** The part of those bytes that a consumer needs, according to the committed positions. */
  long backlogBytes();

  /** The class names of the commands, of any service, whose rejection has made one of its consumers fail. */
  default Set<String> neededCommands() {
    return Set.of();
  }

  /**
   * Drops the oldest events that no consumer needs, until the remaining events take at most {@code keptBytes}. The
   * latest event is always kept.
   */
  void dropEvents(long keptBytes);
}
