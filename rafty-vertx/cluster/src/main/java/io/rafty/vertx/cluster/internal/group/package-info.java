/**
 * Keeps a node in a Raft group; not API. Whatever Raft cannot decide, such as which cluster to join, a {@code Group}
 * decides by a {@code RollCall}, with its {@code Merger} and its {@code LostMajority}.
 */
package io.rafty.vertx.cluster.internal.group;
