/**
 * A cluster manager for Vert.x on top of Raft: {@link io.rafty.vertx.cluster.RaftClusterManager}.
 *
 * <p>The manual's page "Cluster manager" has the guarantees and the procedures. These are the edge cases.
 *
 * <h2>Discovery</h2>
 *
 * <p>An address is unreachable if it times out, responds with an error, or refuses or resets connections. With {@code
 * dns} or {@code peers}, that also holds on the loopback, because a stopped tunnel refuses connections too. Without
 * them, an address that refuses or resets connections, or responds like another program, has no node. A known node
 * there is confirmed dead once its port has been closed for 1 s longer than the lease of a lock.
 *
 * <p>Two values of {@code dns} name the same application if one is short for the other, so a short name matches in
 * every namespace. Without {@code dns}, {@code peers}, {@code port} and {@code clusterName}, all programs on a machine
 * form one cluster, except that each JVM of a test runner, or of Maven without {@code exec:java}, has its own. So has a
 * JVM that has run several nodes at once and closed them all. A program with a {@code dataFolder} clusters only with
 * the same main class or jar, and the same arguments before the first flag, ignoring digits.
 *
 * <p>A new cluster that is unconfirmed also waits for the addresses that other nodes have reported as missing, even if
 * discovery does not list them. Removal from DNS does not confirm it if the missing node had already joined. Calls on
 * shared data wait until {@code joinTimeout} has passed, and for at least 10 s, and then fail with the addresses. With
 * {@link io.rafty.vertx.cluster.OnLostMajority#CONTINUE}, unreachable addresses only delay the bootstrap.
 *
 * <h2>Event bus</h2>
 *
 * <p>The consumers of one node are registered and unregistered in the order of its calls. During an election, a node's
 * first message to an address waits for up to 50% of {@code nodeTimeout}, or 80% on a busy machine. If a firewall
 * refuses the connections from one node to another, the first treats the other as stopped, and sends nothing to its
 * consumers. The new consumers of an isolated node receive only local messages, and their {@code completion()} waits.
 * Its {@code NodeListener} sees all nodes leave, starting with the node itself. Later it sees the same nodes join
 * again, followed by the changes that it has missed.
 *
 * <h2>Shared data</h2>
 *
 * <p>A new node copies the data before {@code buildClustered} succeeds. If that takes longer than {@code joinTimeout},
 * it starts anyway, and is not ready until it has the data. A closing node waits up to {@code leaveTimeout} for copies
 * in progress. A node drops its copy in memory when it learns that it was removed. In a cluster of two, the survivor
 * loses no writes, and keeps its locks through a short outage.
 *
 * <p>Only a node that reads an object needs its class, which the class loader of the calling verticle loads. {@code
 * removeIfPresent} and {@code replaceIfPresent} compare values with {@code equals}. The bytes of two keys match their
 * {@code equals} for strings, numbers, enums, UUIDs, records of those, buffers, and JSON in any order of fields.
 * Strings, {@code Integer}, {@code Long}, byte arrays, JSON and {@code ClusterSerializable} do not use Java
 * serialization. Each write to a sync map copies the whole map.
 *
 * <p>A request for a lock that stays busy fails with "Timed out waiting to get lock". A free lock is normally granted
 * even with a timeout of 0. The timeout starts when the request leaves the node's queue of calls. A request can exceed
 * it by a few seconds during an election, by twice {@code nodeTimeout} while the node copies the data, and by {@code
 * joinTimeout} while it starts. A closing node waits a fifth of {@code leaveTimeout} for its locks to be released.
 *
 * <p>A single wrong clock can reach the fencing tokens if its node starts alone, if it jumps while its node is cut off
 * and continues alone, or if it is one of two clocks when the shared data is first used.
 *
 * <h2>Merges</h2>
 *
 * <p>The nodes of the smaller cluster join the larger one, or the older one if both have the same size, within about
 * {@code nodeTimeout}. Nodes that were disconnected from their quorum rejoin that quorum. For a few hundred
 * milliseconds, some nodes miss each other's consumers, and the nodes that move lose their sync maps. If only one
 * cluster has map entries, nonzero counters, paused jobs or held locks, all nodes normally use its data. If both have,
 * the receiving cluster keeps its data in service, unless it is the younger one and less than 10 minutes old.
 *
 * <p>A node whose data is quarantined, or whose folder is retired after a fork, is not ready, but its consumers still
 * receive messages. Their calls on shared data fail.
 *
 * <h2>Data folders</h2>
 *
 * <p>Nodes with empty folders create no shared data until more than half of the {@code peers}, or {@code expectedNodes}
 * nodes, are running. A damaged folder repairs itself if the other nodes have a quorum. If any node has survived an
 * outage, HA waits until the nodes with the other folders are back or confirmed dead. If a majority is lost soon after
 * a folder has moved, the survivors may wait for the folder's previous node: make sure that it has stopped, and declare
 * it dead.
 *
 * <h2>High availability</h2>
 *
 * <p>A deployment that is in progress when its node loses the quorum fails with {@code NO_MAJORITY}, and later
 * deployments wait. When the node is back, it redeploys the verticles that no other node has taken over, with new
 * deployment ids. In a cluster of two, the survivor therefore undeploys its own HA verticles until the other node is
 * back or confirmed dead. A verticle that fails to start on its new node is retried whenever a node joins or leaves the
 * HA group. If a node dies while it takes over, the next node still deploys each verticle once. A node that closes
 * while it is isolated counts as dead.
 */
package io.rafty.vertx.cluster;
