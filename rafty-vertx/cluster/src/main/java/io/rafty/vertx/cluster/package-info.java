/**
 * A cluster manager for Vert.x on top of Raft: {@link io.rafty.vertx.cluster.RaftClusterManager}.
 *
 * <p>Each Vert.x node is a {@code ClusterNode} with a {@code Replica} in up to two Raft groups. The {@code Directory}
 * lists the nodes and their consumers; the {@code DataGroup} has maps, counters and locks. A node writes its part of
 * the directory through its {@code Enrollment}, and reads through its {@code View}. Whatever Raft cannot decide, such
 * as which cluster to join, a {@code Group} decides by a {@code RollCall}, with its {@code Merger} and its {@code
 * LostMajority}. All this runs on one thread and reaches the world through a {@code Host}, so that a simulator can run
 * it.
 */
@ModuleGen(name = "rafty-vertx-cluster", groupPackage = "io.rafty.vertx.cluster")
package io.rafty.vertx.cluster;

import io.vertx.codegen.annotations.ModuleGen;
