package io.rafty.vertx.spi;

import java.util.Objects;

/**
 * The last entry that a server has applied, which is therefore both committed and durable on that server. After a
 * restart, the server applies its log up to this entry without waiting for a leader.
 *
 * @param clusterId the cluster that has committed the entry
 * @param index the index of the entry
 * @param term the term of the entry
 */
public record AppliedMark(String clusterId, long index, long term) {

  /** Rejects a missing cluster id. */
  public AppliedMark {
    Objects.requireNonNull(clusterId, "clusterId");
  }
}
