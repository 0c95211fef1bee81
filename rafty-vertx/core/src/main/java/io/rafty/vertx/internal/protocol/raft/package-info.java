/**
 * Raft as described in the paper and the dissertation: elections, replication, reads and leadership transfer.
 * {@link Replica} holds the state that figure 2 of the paper describes. This package reads
 * the configuration from the log, and does not decide membership changes.
 */
package io.rafty.vertx.internal.protocol.raft;
