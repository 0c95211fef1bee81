/** A backend for Conduit, the blogging site of the RealWorld specification. */
package io.rafty.vertx.examples.conduit;
