package io.rafty.vertx.spi;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.ServerId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a server must never forget besides its entries (Raft paper, figure 2, "persistent state"). The {@link Log}
 * stores it as one record with a checksum, before the server sends any message that depends on it.
 *
 * @param server    the server that owns the log; {@link ServerId#NONE} in a log that was never used
 * @param clusterId the server's cluster, or {@link Configuration#NO_CLUSTER} if it belongs to none yet
 * @param term      the latest term that the server has seen
 * @param votedFor  the candidate that got the server's vote in that term, or {@link ServerId#NONE}
 */
public record HardState(ServerId server, String clusterId, long term, ServerId votedFor) {

  private static final int SUFFIX_DIGITS = 10;

  /** The state of a new log. */
  public static final HardState EMPTY = new HardState(ServerId.NONE, Configuration.NO_CLUSTER, 0, ServerId.NONE);

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if the term is negative
   */
  public HardState {
    Objects.requireNonNull(server, "server");
    Objects.requireNonNull(clusterId, "clusterId");
    Objects.requireNonNull(votedFor, "votedFor");
    if (term < 0) {
      throw new IllegalArgumentException("term " + term + " must not be negative");
    }
  }

  /**
   * The end of the id of every cluster that a recovery or a restore makes out of the given one. By this suffix, servers
   * of the old cluster recognize that it was replaced.
   */
  public static String successorSuffix(String clusterId) {
    return "-from-" + clusterId.substring(0, Math.min(SUFFIX_DIGITS, clusterId.length()));
  }

  /** Written out, since each write is checked with it, and the generated method takes long to link and compile. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other == this || (other instanceof HardState state && term == state.term && server.equals(state.server)
      && votedFor.equals(state.votedFor) && clusterId.equals(state.clusterId));
  }

  @Override
  public int hashCode() {
    return Objects.hash(server, clusterId, term, votedFor);
  }

  /** True if the server does not belong to a cluster yet. */
  public boolean fresh() {
    return clusterId.isEmpty();
  }
}
