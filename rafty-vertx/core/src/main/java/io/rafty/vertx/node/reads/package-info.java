/** Reads without an entry in the log: {@link io.rafty.vertx.node.reads.Reads}. */
package io.rafty.vertx.node.reads;
