/**
 * Keeps a node in a Raft group; not API. A {@code Group} makes the decisions that Raft cannot, such as which cluster to
 * join. It polls the other nodes with a {@code RollCall}, and uses its {@code Merger} and its {@code LostMajority}.
 */
package io.rafty.vertx.cluster.internal.group;
