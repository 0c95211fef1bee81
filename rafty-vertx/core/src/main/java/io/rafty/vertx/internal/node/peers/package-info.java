/** Finds and calls other servers. The entry point is {@link Peers}. */
package io.rafty.vertx.internal.node.peers;
