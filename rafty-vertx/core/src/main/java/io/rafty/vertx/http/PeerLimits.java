package io.rafty.vertx.http;

import io.rafty.vertx.RaftOptions;

/**
 * The limits and timeouts of the connection to one server.
 *
 * @param connectTimeout milliseconds to connect, and to agree on an exchange
 * @param idleTimeout    milliseconds after which a connection that owes an answer, and has no incoming data, is closed
 * @param idleGrace      milliseconds for which an unused connection stays open beyond that
 * @param pause          milliseconds between two attempts to connect
 */
record PeerLimits(WireLimits wire, long connectTimeout, long idleTimeout, long idleGrace, long pause) {

  static PeerLimits of(RaftOptions options, WireLimits wire) {
    // longer than any request waits for its answer, so silence means that the server is gone
    long idleTimeout = options.getRequestTimeout() + options.getMaxElectionTimeout();
    // an idle leader's heartbeats are rare, and its followers would take the end of the exchange for its death
    long idleGrace = options.getMaxElectionTimeout() * Math.max(0, options.getIdleSlowdown() - 1);
    return new PeerLimits(wire, options.getMaxElectionTimeout(), idleTimeout, idleGrace,
      options.getHeartbeatInterval());
  }
}
