package io.rafty.vertx.internal.node.peers;

/**
 * Signals that this server is in a second cluster by mistake. The server has acknowledged nothing that the correct
 * cluster lacks.
 */
public final class SecondClusterException extends IllegalStateException {

  private final String clusterId;
  private final String address;
  private final boolean hasState;

  SecondClusterException(String clusterId, String address, boolean hasState) {
    super("its data belongs to a second cluster, which has acknowledged nothing, but it is a member of cluster "
      + clusterId);
    this.clusterId = clusterId;
    this.address = address;
    this.hasState = hasState;
  }

  /** The id of the correct cluster. */
  public String clusterId() {
    return clusterId;
  }

  /** The address of a server of the correct cluster. */
  public String address() {
    return address;
  }

  /** Whether the state machine has been given a state. */
  public boolean hasState() {
    return hasState;
  }
}
