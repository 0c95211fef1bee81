/** How Vert.x finds the cluster manager on the class path. Not API. */
package io.rafty.vertx.cluster.internal.provider;
