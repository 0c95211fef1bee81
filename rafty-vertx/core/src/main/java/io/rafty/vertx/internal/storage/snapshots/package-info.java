/** The files of snapshots and backups: their format, and how one snapshot replaces another. */
package io.rafty.vertx.internal.storage.snapshots;
