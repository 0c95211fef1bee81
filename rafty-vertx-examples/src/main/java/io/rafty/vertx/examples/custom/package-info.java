/** A server with its own log and its own transport. */
package io.rafty.vertx.examples.custom;
