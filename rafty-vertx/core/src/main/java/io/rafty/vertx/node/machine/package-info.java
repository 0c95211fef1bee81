/** Applying entries, and watching the state machine, behind {@link io.rafty.vertx.node.machine.Applier}. */
package io.rafty.vertx.node.machine;
