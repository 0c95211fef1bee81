/** The limits that keep an application from exhausting a node: the quota of the state, and the time of a handler. */
package io.rafty.vertx.node.limits;
