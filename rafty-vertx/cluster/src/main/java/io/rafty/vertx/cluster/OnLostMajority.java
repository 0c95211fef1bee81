package io.rafty.vertx.cluster;

/** What nodes do when half or more of the voters stay away. The event bus between them works in either case. */
public enum OnLostMajority {

  /**
   * Wait for the missing nodes. Meanwhile locks, counters and maps fail, HA verticles are undeployed, no node can join,
   * and new consumers are only known on their own node. If too many voters were killed, all other nodes must be
   * restarted; only the survivor of two nodes continues by itself, once the other is restarted at its address.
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
