/** Applies entries, and monitors the state machine. The entry point is {@link io.rafty.vertx.node.machine.Applier}. */
package io.rafty.vertx.node.machine;
