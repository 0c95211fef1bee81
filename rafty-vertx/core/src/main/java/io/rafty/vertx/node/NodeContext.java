package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.session.SessionMachine;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;

/**
 * What all parts of a node share.
 *
 * @param env     the node's thread, clock and randomness
 * @param thread  brings results back to the node's thread
 * @param machine the application's state machines, behind the table of applied commands
 */
record NodeContext(Env env, NodeThread thread, RaftOptions options, Log log, SnapshotStore store,
                   SessionMachine machine, LogLines lines) {
}
