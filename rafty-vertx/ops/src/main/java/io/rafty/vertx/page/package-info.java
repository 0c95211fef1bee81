/**
 * A web page that shows the cluster: {@link io.rafty.vertx.page.ClusterPage}. Its data comes from
 * {@link io.rafty.vertx.RaftNode#inspect}, so an application can build its own.
 */
package io.rafty.vertx.page;
