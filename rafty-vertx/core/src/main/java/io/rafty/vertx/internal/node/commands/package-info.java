/**
 * Turns commands into log entries, and returns their results. The entry point is
 * {@link CommandRouter}.
 */
package io.rafty.vertx.internal.node.commands;
