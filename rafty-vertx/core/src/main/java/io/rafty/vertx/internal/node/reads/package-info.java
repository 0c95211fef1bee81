/** Serves {@link Reads}, and delivers the events of state machines, without adding an entry to the log. */
package io.rafty.vertx.internal.node.reads;
