/** A cluster manager for Vert.x on top of Raft: {@link io.rafty.vertx.cluster.RaftClusterManager}. */
package io.rafty.vertx.cluster;
