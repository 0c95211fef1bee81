/**
 * One node of the cluster manager; not API. A {@code ClusterNode} puts the parts together: {@code group},
 * {@code directory} and {@code shared}, each of which builds on those before it. All this runs on one thread and does
 * all I/O through a {@code Host}, so that a simulator can run it. The package {@code vertx} presents it to Vert.x.
 */
package io.rafty.vertx.cluster.internal;
