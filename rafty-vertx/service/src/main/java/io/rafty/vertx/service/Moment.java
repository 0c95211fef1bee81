package io.rafty.vertx.service;

/**
 * The context of a query: time, version and event position.
 *
 * @param clusterMillis this server's estimate of the cluster time
 * @param version the version that all members have reached
 * @param lastChange the number of the last event in this state: {@link ServiceNode#changes} continues after it
 */
public record Moment(long clusterMillis, int version, long lastChange) {
}
