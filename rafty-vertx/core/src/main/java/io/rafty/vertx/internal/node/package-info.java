/**
 * The event-driven shell around the protocol. This package has what all features of a node share; start reading at
 * {@code loop.NodeLoop}, which runs them. Everything runs on the node's one context. Internal.
 */
package io.rafty.vertx.internal.node;
