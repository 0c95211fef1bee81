/** Clusters with a process for each server, whose leader is killed or frozen. */
package io.rafty.vertx.benchmarks.failover;
