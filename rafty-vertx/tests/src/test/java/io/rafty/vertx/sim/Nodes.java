package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;

/** Creates the production objects that run on a server, such as its node and its log. */
public interface Nodes {

  /** Unchanged production code. */
  Nodes PLAIN = new PlainNodes();

  /** Creates a node. */
  RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                PeersProvider peers);

  /** Creates a log. */
  Log log(Disk disk, int segmentBytes);

  /** Creates the state machine of shared data. */
  StateMachine shared();

  /** Creates the shared data API over a node with that state machine. */
  Sharing sharing(Env env, RaftNode node, SharedDataOptions options);

  /** Creates a store of snapshots. */
  SnapshotStore snapshots(Disk disk);

  /** Creates the log of a group that shares a journal with others. */
  default Log journaled(Env env, Disk ofJournal, Disk ofGroup, int segmentBytes) {
    return PLAIN.journaled(env, ofJournal, ofGroup, segmentBytes);
  }

  /** Creates the side of the production transport that calls other servers. */
  default PeersProvider httpPeers(Vertx vertx, RaftOptions options) {
    return PLAIN.httpPeers(vertx, options);
  }

  /** Mounts the side of the production transport that other servers call. */
  default void mount(Vertx vertx, RaftNode node, RaftOptions options, Router router) {
    PLAIN.mount(vertx, node, options, router);
  }

  /** Tells a node that the server of that address has missed the heartbeat which groups share. */
  default void missing(RaftNode node, String address) {
    PLAIN.missing(node, address);
  }
}
