/** Taking, sending and restoring snapshots, behind {@link io.rafty.vertx.node.snapshots.SnapshotCoordinator}. */
package io.rafty.vertx.node.snapshots;
