/** Checks the keys and certificates for TLS, and that no route is open beyond the loopback. */
package io.rafty.vertx.internal.transport.security;
