/**
 * Raft as described in the paper and the dissertation: elections, replication, reads and leadership transfer.
 * {@link io.rafty.vertx.protocol.raft.Replica} is the state of figure 2. This package reads the configuration from the
 * log, and does not decide membership changes.
 */
package io.rafty.vertx.protocol.raft;
