/** The lifecycle and the main loop of a node. The entry point is {@link io.rafty.vertx.node.loop.LocalNode}. */
package io.rafty.vertx.node.loop;
