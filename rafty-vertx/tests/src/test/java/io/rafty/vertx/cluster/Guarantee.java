package io.rafty.vertx.cluster;

/** What the simulation of the cluster manager checks. The first six are the guarantees in the manual. */
enum Guarantee {
  /** All nodes see the same joins and leaves in the same order, each with the nodes at that event. */
  SAME_EVENTS,
  /** A node that has left, or was declared dead, has no registration anywhere. */
  NO_STALE_CONSUMER,
  /** Once a registration has succeeded, first sends find it; selectors have it a round trip later. */
  CONSUMER_FOUND,
  /** A lock has one holder, with a growing token; a counter counts each success once; a map keeps each write. */
  LOCKS_AND_COUNTERS,
  /** The registrations of a node come and go in the order in which it has made them. */
  OWN_ORDER,
  /** Without a majority, the event bus works between the nodes that reach each other. */
  BUS_WITHOUT_MAJORITY,
  /** A running node knows that it is isolated before the others take it for dead. */
  ISOLATED_FIRST,
  /** Unless they were founded apart, no two clusters run HA verticles at the same time. */
  ONE_CLUSTER,
  /** Of connected nodes with one folder, or the sides of a fork, one serves. The others keep their writes. */
  ONE_FOLDER,
  /** When a voter with a data folder has been silent for a node timeout, the other nodes save a new marker. */
  SILENCE_IS_MARKED,
  /** A node is not removed before it has been silent for most of a node timeout, whatever has happened to it before. */
  FULL_TIMEOUT,
  /** Three to five voters, and no loss of the majority, while deaths are a node timeout apart. */
  MAJORITY,
  /** In a rolling update, a node that is ready stays so until its own turn. */
  STAYS_READY,
  /** Leaving, lookups, messages to the dead, and their removal are bounded in time. */
  IN_TIME,
  /** After the faults there is one cluster, of exactly the live nodes and their consumers. */
  HEALS,
  /** An election does not cause the next election, even on slow disks. */
  SETTLES,
  /** No Raft node reports that replicas differ: whether they do or not, it is a bug. */
  EQUAL_REPLICAS,
  /** No Raft node stops itself, and no handler throws. */
  NO_FAILURE
}
