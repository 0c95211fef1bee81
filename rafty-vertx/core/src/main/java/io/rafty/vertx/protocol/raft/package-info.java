/**
 * Raft as the paper and the dissertation have it: elections, replication, reads and the transfer of leadership. {@link
 * io.rafty.vertx.protocol.raft.Replica} is the state of figure 2. The package takes the configuration from the log, and
 * does not know who has put it there.
 */
package io.rafty.vertx.protocol.raft;
