/**
 * The Raft protocol, synchronous and deterministic: inputs change {@link RaftCore}, and {@code
 * drain()} returns what has to be done. The package uses no Future, clock, thread, file or socket; time and randomness
 * are arguments.
 */
package io.rafty.vertx.internal.protocol;
