/**
 * Simulates Vert.x and TCP in virtual time, as far as the production transport uses them.
 * {@link io.rafty.vertx.sim.transport.Host} is the entry point. HTTP itself is not simulated: heads travel as objects,
 * and connections are not pooled.
 */
package io.rafty.vertx.sim.transport;
