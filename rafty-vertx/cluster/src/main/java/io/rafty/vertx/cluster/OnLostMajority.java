package io.rafty.vertx.cluster;

/** What becomes of shared data and HA when half or more of the voters stay away. The event bus goes on anyway. */
public enum OnLostMajority {

  /**
   * Wait until the missing nodes are back, replaced at their addresses, or {@link RaftClusterManager#declareDead
   * declared dead}. Meanwhile locks, counters and maps fail, and HA verticles are undeployed. If the nodes are gone,
   * the survivors continue with their newest copy, which may lack the last writes.
   */
  WAIT,

  /**
   * Found the cluster anew from what the survivors have. <b>If the missing nodes are alive behind a cut network, there
   * are two clusters</b>: a lock may have two holders, counters repeat, and HA verticles run twice.
   * When they meet again, the changes of the smaller cluster are lost; so is the data that would otherwise be set aside
   * when unrelated clusters merge. This suits applications that only use the event bus, or maps as caches.
   */
  CONTINUE
}
