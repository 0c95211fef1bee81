/**
 * Takes, sends and restores snapshots. The entry point is {@link SnapshotCoordinator}.
 */
package io.rafty.vertx.internal.node.snapshots;
