/** Taking, sending and restoring snapshots, behind {@link io.rafty.vertx.node.snapshots.Snapshots}. */
package io.rafty.vertx.node.snapshots;
