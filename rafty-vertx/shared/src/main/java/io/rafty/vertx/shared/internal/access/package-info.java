/** How a server sends commands and queries to the shared state, and keeps its leases. Not API. */
package io.rafty.vertx.shared.internal.access;
