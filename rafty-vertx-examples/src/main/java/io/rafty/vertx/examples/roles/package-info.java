/** Roles for the callers of a server, as a handler for {@code authenticate}. */
package io.rafty.vertx.examples.roles;
