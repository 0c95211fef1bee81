package io.rafty.vertx.cluster;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.MalformedMessageException;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.json.DecodeException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.function.Supplier;

/**
 * The ways in which a request to a running node can fail, each with the exception that the real host reports. None of
 * them proves that the node is dead.
 */
enum PeerError {

  /**
   * The node responds with status 401 because the secret has changed, or the TLS handshake fails because a certificate
   * has expired.
   */
  DENIED(() -> new RejectedException(RejectedException.Reason.NOT_ALLOWED, "the node denies access")),
  /** A proxy responds with status 403 or 5xx, or the node does not know the route. */
  BAD_STATUS(() -> new MalformedMessageException("the node responded with status 503")),
  /** The response is not JSON, for example because it is a proxy's error page. */
  MALFORMED(() -> new DecodeException("Failed to decode: Unexpected character '<'")),
  /** The response is from a version with other fields. */
  UNKNOWN_VERSION(() -> new IllegalArgumentException("field 'seats' must be of type JsonArray")),
  RESET(() -> new SocketException("Connection reset")),
  /** A proxy closes the connection, or only one of the two nodes uses TLS. */
  CLOSED(() -> new HttpClosedException("Connection was closed")),
  /** A firewall rejects the connection. */
  REFUSED(() -> new ConnectException("Connection refused")),
  NO_ROUTE(() -> new NoRouteToHostException("No route to host")),
  UNKNOWN_HOST(() -> new UnknownHostException("Failed to resolve the host")),
  CONNECT_TIMEOUT(() -> new ConnectTimeoutException("connection timed out")),
  /** The caller resets a request that has had no response in time. */
  RESPONSE_TIMEOUT(() -> new StreamResetException(0));

  private final Supplier<Throwable> exception;

  PeerError(Supplier<Throwable> exception) {
    this.exception = exception;
  }

  /**
   * Returns the error for a seed. Consecutive seeds get consecutive errors, so that a known number of seeds covers all
   * errors.
   */
  static PeerError ofSeed(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  Throwable exception() {
    return exception.get();
  }

  /** How long the caller waits for this error. */
  long delayMillis() {
    return switch (this) {
      case CONNECT_TIMEOUT -> Fleet.NODE_TIMEOUT / 5;
      case RESPONSE_TIMEOUT -> Fleet.NODE_TIMEOUT;
      default -> 1;
    };
  }
}
