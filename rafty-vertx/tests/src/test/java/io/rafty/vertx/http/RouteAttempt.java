package io.rafty.vertx.http;

import io.rafty.vertx.http.RouteCall.Conduct;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** One request for a {@link RouteCall}, and what its caller has seen. */
final class RouteAttempt {

  /** The status of an attempt whose connection has ended without a response. */
  static final int NO_STATUS = 0;

  final int number;
  final RouteCall call;
  final RouteCluster.Server server;
  final Conduct conduct;
  final boolean isRetry;
  /** The count or version that was acknowledged before this attempt was sent, and that a read must not fall below. */
  final long floor;
  /** Completes when the status has arrived, or can no longer arrive. */
  final Promise<Void> responded = Promise.promise();
  final Promise<Void> ended = Promise.promise();

  volatile boolean hasArrived;
  volatile int status = NO_STATUS;
  /** The version in the ETag; 0 if there is none. */
  volatile long version;
  /** Empty unless the whole body of the response has arrived. */
  volatile Optional<Buffer> body = Optional.empty();

  RouteAttempt(int number, RouteCall call, RouteCluster.Server server, Conduct conduct, boolean isRetry, long floor) {
    this.number = number;
    this.call = call;
    this.server = server;
    this.conduct = conduct;
    this.isRetry = isRetry;
    this.floor = floor;
  }

  boolean hasSucceeded() {
    return status / 100 == 2;
  }

  @Override
  public String toString() {
    String text = body.map(Buffer::toString).orElse("");
    return "\n  #" + number + " " + call + " " + conduct + " at " + server.id() + ": " + status + " "
      + text.substring(0, Math.min(text.length(), 250));
  }
}
