package io.rafty.vertx.spi;

import io.rafty.vertx.InProcessPeers;
import io.vertx.core.Future;
import io.vertx.core.Handler;

/**
 * A connection to another server. {@link io.rafty.vertx.http.HttpPeers} uses HTTP, {@link InProcessPeers} stays within
 * the process.
 *
 * <p>To write your own, see <a href="../../../../../raft-library.html#_write_a_transport">Write a transport</a>.
 * {@link io.rafty.vertx.http.WireCodec#peer} makes a peer from a function that sends bytes, and {@code PeerConformance}
 * tests any peer. Without that codec, pass incoming requests to {@code RaftNode.endpoint()}, and preserve every field of
 * each message, and the reason of each {@code RejectedException}. If addresses can change, as those of pods do, connect
 * to the result of {@code NameResolver.lookUp}, because a Vert.x client may keep the first IP address of a name.
 *
 * <p>Implementations need no timeouts: the node closes a peer that stays silent, and asks its {@link PeersProvider} for
 * a new peer. Futures may complete on any thread. On any transport error they must fail; the node then treats the
 * outcome as unknown, as it does for an exception or a null result.
 *
 * <p>On a slow link, entries and chunks of snapshots should arrive in order, as should an empty message that names the
 * last of these entries as its previous one. Other heartbeats, and votes, should not wait behind them.
 *
 * <p>The node replaces a peer that does not respond for 10 x {@code maxElectionTimeout}.
 */
public interface Peer extends RaftRequests {

  /**
   * Prepares the connection, because there may soon be a request, such as one for a vote. This is only a hint; a peer
   * without connections ignores it.
   */
  default void warmUp() {
  }

  /**
   * The server has introduced itself, so it is up. This is only a hint; a peer that pauses after a failed attempt to
   * connect may end the pause.
   */
  default void heardFrom() {
  }

  /**
   * Calls a handler when no connection can be opened for a reason that an operator may have to fix, such as a wrong key
   * or an unknown host. It is called once for each reason, and with an empty text when there is a connection again. A
   * node that waits for other servers adds the reason to its note. By default there are no such reasons.
   *
   * @param handler called on any thread
   */
  default void onFailing(Handler<String> handler) {
  }

  /** Closes the connection; open requests fail. Closing twice is allowed. */
  Future<Void> close();
}
