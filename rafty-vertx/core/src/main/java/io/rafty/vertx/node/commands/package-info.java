/**
 * Turns commands into log entries, and returns their results. The entry point is
 * {@link io.rafty.vertx.node.commands.CommandRouter}.
 */
package io.rafty.vertx.node.commands;
