package io.rafty.vertx.client;

import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.HostNames;

/** A server, and how it has behaved towards this client. */
final class Server {

  private final PeerAddress address;
  private int failures;
  private long backoffUntil = Long.MIN_VALUE;
  private long lastWorked = Long.MIN_VALUE;
  private boolean witness;
  private boolean foreign;

  Server(PeerAddress address) {
    this.address = address;
  }

  PeerAddress address() {
    return address;
  }

  /** True for a witness, which has no state to answer queries from. */
  boolean witness() {
    return witness;
  }

  void witness(boolean is) {
    witness = is;
  }

  /**
   * True if the server belonged to another cluster, or to none, when last asked. It is then only asked for its status.
   */
  boolean foreign() {
    return foreign;
  }

  void foreign(boolean is) {
    foreign = is;
  }

  /** When the server may be tried again. */
  long backoffUntil() {
    return backoffUntil;
  }

  boolean free(long now) {
    return backoffUntil <= now;
  }

  /** The server has carried out a request. */
  void worked(long now) {
    failures = 0;
    lastWorked = now;
  }

  boolean hasWorkedSince(long time) {
    return lastWorked >= time;
  }

  /** An attempt failed. Failures during a back-off count as one, since they have the same cause. */
  void failed(long now, Backoff backoff) {
    if (free(now)) {
      backoffUntil = now + backoff.bound(++failures);
    }
  }

  /** The server asked not to be contacted until then. */
  void backoffUntil(long until) {
    backoffUntil = Math.max(backoffUntil, until);
  }

  @Override
  public String toString() {
    return HostNames.address(address.host(), address.port()) + address.path();
  }
}
