/** The Raft group of maps, counters and locks; not API. {@code DataGroup} is the entry point. */
package io.rafty.vertx.cluster.internal.shared;
