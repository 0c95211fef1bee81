/** A clustered Vert.x application: two verticles that talk over the event bus. */
package io.rafty.vertx.examples.cluster;
