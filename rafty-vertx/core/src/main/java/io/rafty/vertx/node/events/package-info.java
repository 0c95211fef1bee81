/** Events, status reports and metrics for operators. See {@link io.rafty.vertx.node.events.NodeEventPublisher}. */
package io.rafty.vertx.node.events;
