package io.rafty.vertx.spi;

import io.rafty.vertx.Member;
import io.vertx.core.Future;
import java.util.List;

/**
 * Discovery: finds the other servers, and connects to them. The result may change at any time. It never affects the
 * quorum, since the log contains the voters.
 */
public interface PeersProvider {

  /**
   * The addresses of servers to contact first. The node calls this repeatedly while it belongs to no cluster, and later
   * from time to time if members cannot be reached. The node's own address may be among them. If there is no other
   * address, a new node bootstraps alone only as {@link io.rafty.vertx.RaftOptions#getPeers()} describes.
   *
   * @return the addresses known now. After a failure, the node continues with those it knows
   */
  Future<List<String>> addresses();

  /**
   * Checks the form of an address that an operator has given to this server or a new one. By default every form is
   * accepted.
   *
   * @throws IllegalArgumentException if no server can be at such an address; the message says what one looks like
   */
  default void check(String address) {
  }

  /**
   * Creates the connection to a server. Called when the node first needs the server, and again after it has
   * closed the previous peer, because that was silent or unused. Return a new peer each time.
   *
   * @param address as {@link #addresses()} returned it, or from a {@link Member}
   */
  Peer connect(String address);
}
