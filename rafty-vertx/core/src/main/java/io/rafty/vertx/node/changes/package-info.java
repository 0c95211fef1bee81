/** The events of state machines, on their way to readers. */
package io.rafty.vertx.node.changes;
