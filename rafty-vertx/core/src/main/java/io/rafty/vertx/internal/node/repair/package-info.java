/** Finds damage on the disk of a running server, and replaces the damaged files. */
package io.rafty.vertx.internal.node.repair;
