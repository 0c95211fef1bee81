package io.rafty.vertx.cluster;

import io.rafty.vertx.RaftException;
import java.util.Objects;

/**
 * The cluster manager cannot do what was asked.
 *
 * <p>If a node cannot join within {@code joinTimeout}, {@code buildClustered} fails with this exception, whose message
 * ends with the reason.
 */
public final class ClusterException extends RaftException {

  /** The reason of a failure. */
  public enum Reason {
    /** This node has not joined the cluster, or could not; the message says what it waited for. */
    NOT_JOINED,
    /** This node does not reach a majority of the voters: retry later. */
    NO_MAJORITY,
    /** The data folder cannot be used, or belongs to another cluster. */
    DATA_FOLDER,
    /** No node of the cluster has that id. */
    UNKNOWN_NODE,
    /** This node has left the cluster. */
    LEFT,
    /** Two clusters with shared data have merged. This node keeps its data unused, until a person chooses. */
    DATA_SET_ASIDE
  }

  private final Reason reason;

  /** Creates an exception with a reason for programs and a message for people. */
  public ClusterException(Reason reason, String message) {
    super(message);
    this.reason = Objects.requireNonNull(reason, "reason");
  }

  /** The reason. */
  public Reason reason() {
    return reason;
  }
}
