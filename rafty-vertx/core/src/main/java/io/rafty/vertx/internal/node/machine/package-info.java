/** Applies entries, and monitors the state machine. The entry point is {@link Applier}. */
package io.rafty.vertx.internal.node.machine;
