package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.transport.wire.WireLimits;

/**
 * The limits and timeouts of the connection to one server. All times are milliseconds.
 *
 * @param connectTimeout to connect, to agree on an exchange, and for an answer before another exchange is tried
 * @param answerTimeout  of silence after which an exchange that owes an answer is ended
 * @param unusedTimeout  of silence after which an exchange that owes nothing is ended
 * @param pause          between two attempts to connect
 */
public record PeerLimits(WireLimits wire, long connectTimeout, long answerTimeout, long unusedTimeout, long pause) {

  public static PeerLimits of(RaftOptions options, WireLimits wire) {
    // longer than any request waits for its answer, so silence means that the server is gone
    long answerTimeout = options.getRequestTimeout() + options.getMaxElectionTimeout();
    // well before the other server's port would end it, at twice the longest silence
    long unusedTimeout = longestSilence(options) * 3 / 2;
    return new PeerLimits(wire, options.getMaxElectionTimeout(), answerTimeout, unusedTimeout,
      options.getHeartbeatInterval());
  }

  /**
   * The milliseconds for which a healthy exchange may be silent. They cover two heartbeats of an idle leader, whose
   * followers would take the end of the exchange for its death.
   */
  public static long longestSilence(RaftOptions options) {
    return options.getRequestTimeout() + options.getMaxElectionTimeout() * Math.max(1, options.getIdleSlowdown());
  }
}
