/** The interface through which a node forwards batches of commands over the built-in transport. Internal. */
package io.rafty.vertx.batching;
