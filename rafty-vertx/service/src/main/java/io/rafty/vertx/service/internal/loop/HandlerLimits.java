package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.Env;

/**
 * The limits that a node imposes on the handlers of its services. Unless a method says otherwise, it is called on the
 * node's thread.
 */
public interface HandlerLimits {

  /** The limits of a state machine without a node. */
  HandlerLimits DEFAULT = new HandlerLimits() {
  };

  /** The node's clock, in milliseconds. */
  default long now() {
    return 0;
  }

  /** The node's current term. */
  default long term() {
    return 0;
  }

  /** True if the caller is on the node's thread. May be called from any thread. */
  default boolean isOnNodeThread() {
    return true;
  }

  /** True if these are the limits of the node with this environment. */
  default boolean belongTo(Env node) {
    return false;
  }

  /** How long a handler may run, unless its service has set another limit. */
  default long maxMillis() {
    return RaftOptions.DEFAULT_REQUEST_TIMEOUT;
  }

  /** How much memory the writes of one handler may take before they are encoded. */
  default long maxWriteBytes() {
    return HeapShare.AMPLE_BYTES;
  }

  /** The largest size of one of the {@link WorkKind#backlogSteps}. */
  default long maxBacklogStepBytes() {
    return HeapShare.AMPLE_BYTES;
  }

  /** The limit for the backlogs of all services of a voter. */
  default BacklogLimit backlog() {
    return BacklogLimit.NONE;
  }

  /** Called when a handler begins, with the handler's name and the current time. */
  default void began(String name, long now) {
  }

  /** Called when a handler has ended, with its name and its duration without the upkeep of indexes. */
  default void ended(String name, long millis) {
  }

  /** Called when the upkeep of indexes begins between two handlers. */
  default void upkeepBegan(long now) {
  }

  /** Called with the duration of the upkeep of indexes, after the upkeep or after the handler that needed it. */
  default void upkeepEnded(long millis) {
  }

  /** By how many bytes this kind of work may let the state grow; 0 or less if a voter is too full for it. */
  default long quotaHeadroom(WorkKind kind) {
    return Long.MAX_VALUE;
  }

  /** Returns a message that says which voter is full, and what to do. */
  default String whyFull() {
    return "";
  }
}
