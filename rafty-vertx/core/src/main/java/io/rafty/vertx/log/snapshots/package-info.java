/** The files of snapshots: their format, and how one replaces another. Not API. */
package io.rafty.vertx.log.snapshots;
