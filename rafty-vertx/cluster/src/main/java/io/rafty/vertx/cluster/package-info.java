/** A cluster manager for Vert.x on top of Raft: {@link io.rafty.vertx.cluster.RaftClusterManager}. */
@ModuleGen(name = "rafty-vertx-cluster", groupPackage = "io.rafty.vertx.cluster")
package io.rafty.vertx.cluster;

import io.vertx.codegen.annotations.ModuleGen;
