package io.rafty.vertx.service.internal.loop;

/** The limit that the heaps of the voters put on the backlogs of all their services. Called on the node's thread. */
public interface BacklogLimit {

  /** The limit of a state machine without a node. */
  BacklogLimit NONE = new BacklogLimit() {
  };

  /**
   * Returns by how many bytes the committed backlog may grow before this kind of work has used up its allowance on any
   * voter. The result is 0 or less if that has already happened.
   */
  default long headroom(WorkKind kind) {
    return Long.MAX_VALUE;
  }

  /** The backlog size in bytes that each service is always allowed, even if the backlogs' share of the heap is full. */
  default long minimum() {
    return Long.MAX_VALUE / 4;
  }

  /** True if a consumer of another service, on any voter, cannot go on without a command with that class name. */
  default boolean isNeededElsewhere(String command) {
    return false;
  }

  /** Returns a message that names the voter whose share of the heap is full, and says what to do. */
  default String whyFull() {
    return "";
  }
}
