/** The lifecycle and the main loop of a node. The entry point is {@link LocalNode}. */
package io.rafty.vertx.internal.node.loop;
