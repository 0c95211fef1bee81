/** The quota, which keeps the state of an application from exhausting a node. */
package io.rafty.vertx.internal.node.limits;
