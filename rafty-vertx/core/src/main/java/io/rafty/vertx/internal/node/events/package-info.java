/** Events, status reports and metrics for operators. See {@link NodeEventPublisher}. */
package io.rafty.vertx.internal.node.events;
