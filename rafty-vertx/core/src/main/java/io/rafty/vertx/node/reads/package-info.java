/** Serves reads without adding an entry to the log. The entry point is {@link io.rafty.vertx.node.reads.Reads}. */
package io.rafty.vertx.node.reads;
