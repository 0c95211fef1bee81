/** Delivers the events of state machines to their readers. */
package io.rafty.vertx.node.changes;
