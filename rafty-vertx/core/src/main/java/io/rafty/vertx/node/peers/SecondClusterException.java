package io.rafty.vertx.node.peers;

/** This server is in a second cluster by mistake. It has acknowledged nothing that the correct cluster lacks. */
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

  /** Where a server of that cluster is. */
  public String address() {
    return address;
  }

  /** Whether the state machine has been given a state. */
  public boolean hasState() {
    return hasState;
  }
}
