/** The HTTP server around the nodes: ports, their TLS keys, and limits of connections. Not for applications. */
package io.rafty.vertx.internal.server;
