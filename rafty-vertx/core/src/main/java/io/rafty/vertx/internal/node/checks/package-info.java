/** Checks a log or a snapshot store of the application against its contract, while the node uses it. */
package io.rafty.vertx.internal.node.checks;
