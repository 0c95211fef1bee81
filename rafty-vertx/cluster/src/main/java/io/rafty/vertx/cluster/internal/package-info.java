/**
 * One node of the cluster manager; not API. A {@code ClusterNode} puts the parts together: {@code group},
 * {@code directory} and {@code shared}, each of which builds on those before it. All this runs on one thread and does
 * all I/O through a {@code Host}, so that a simulator can run it. The package {@code vertx} presents it to Vert.x.
 *
 * <p>There are two Raft groups: one for the nodes and their consumers, and one for the shared data.
 *
 * <p>The node with the smallest address bootstraps a cluster, once every discovered address has responded or has been
 * unreachable for 6 s. If unreachable addresses prevent that, a former member or a node with data in its folder
 * bootstraps after 2.2 times {@code nodeTimeout}, provided that {@code expectedNodes} nodes respond. Java reports the
 * kernel's timeout of a connection like a refusal, so a refusal counts only if it arrives within 2 s.
 *
 * <p>With data folders, each leader of the shared data commits a random marker, and roll calls carry the latest
 * markers. Different markers at one index prove a fork, so a replica compares markers before it sends Raft messages. If
 * both sides have a quorum, the side that was elected with a moved folder gives way. A node asks the others for their
 * folders before it opens its own, and gives way to a copy that serves or has a newer log.
 */
package io.rafty.vertx.cluster.internal;
