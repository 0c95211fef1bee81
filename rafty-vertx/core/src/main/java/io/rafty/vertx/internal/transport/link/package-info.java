/** The connection to another server: the routing of requests, and the detection of dead exchanges. Internal. */
package io.rafty.vertx.internal.transport.link;
