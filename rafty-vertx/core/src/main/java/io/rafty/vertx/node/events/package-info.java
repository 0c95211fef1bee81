/** What operators see of a node: {@link io.rafty.vertx.node.events.NodeEventPublisher}, reports and measurements. */
package io.rafty.vertx.node.events;
