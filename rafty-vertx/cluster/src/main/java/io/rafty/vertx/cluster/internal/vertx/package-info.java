/** The threads, listeners, shared data and high availability that Vert.x expects of a cluster manager; not API. */
package io.rafty.vertx.cluster.internal.vertx;
