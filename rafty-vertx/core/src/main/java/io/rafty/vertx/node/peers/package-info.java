/** Finds and calls other servers. The entry point is {@link io.rafty.vertx.node.peers.Peers}. */
package io.rafty.vertx.node.peers;
