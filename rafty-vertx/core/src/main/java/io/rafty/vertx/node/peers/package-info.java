/** Finding and calling other servers, behind {@link io.rafty.vertx.node.peers.Peers}. */
package io.rafty.vertx.node.peers;
