/**
 * Takes, sends and restores snapshots. The entry point is {@link io.rafty.vertx.node.snapshots.SnapshotCoordinator}.
 */
package io.rafty.vertx.node.snapshots;
