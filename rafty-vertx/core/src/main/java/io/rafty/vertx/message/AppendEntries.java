package io.rafty.vertx.message;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.spi.LogEntry;
import java.util.List;

/**
 * The leader's request to store entries; without entries, its heartbeat (Raft paper, figure 2).
 *
 * @param clusterId     the leader's cluster
 * @param to            the member that must answer; any other server at this address rejects the request
 * @param term          the leader's term
 * @param leaderId      the leader, so that a follower can forward requests
 * @param prevLogIndex  the index of the entry just before {@code entries}
 * @param prevLogTerm   the term of that entry
 * @param entries       contiguous from {@code prevLogIndex + 1}
 * @param leaderCommit  the leader's commit index
 * @param timeoutNow    true if the follower has all entries and must take over: it starts an election at once
 *                      (dissertation, section 3.10)
 * @param timeoutFactor the factor by which the follower must extend its election timeout until the next request: 1, or
 *                      more while the cluster is idle and the leader sends fewer heartbeats
 */
public record AppendEntries(String clusterId, ServerId to, long term, ServerId leaderId, long prevLogIndex,
                            long prevLogTerm, List<LogEntry> entries, long leaderCommit, boolean timeoutNow,
                            int timeoutFactor) {

  /** A request without transfer of leadership, with the usual election timeout. */
  public AppendEntries(String clusterId, ServerId to, long term, ServerId leaderId, long prevLogIndex, long prevLogTerm,
                       List<LogEntry> entries, long leaderCommit) {
    this(clusterId, to, term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit, false, 1);
  }

  /** Copies the entries. */
  public AppendEntries {
    entries = EncodedEntryList.of(entries);
  }
}
