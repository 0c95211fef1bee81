/** From a command to its entry and its answer, behind {@link io.rafty.vertx.node.commands.CommandRouter}. */
package io.rafty.vertx.node.commands;
