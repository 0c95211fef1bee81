/** The Raft group of maps, counters and locks; not API. It begins at {@code DataGroup}. */
package io.rafty.vertx.cluster.internal.shared;
