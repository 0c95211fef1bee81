package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.DnsPeersProvider;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.spi.PeersProvider;

/**
 * Decides whether a new server that knows no other server may bootstrap a cluster. Beyond the loopback, an empty list
 * of peers is often a mistake that all servers share, and each of them would bootstrap its own cluster.
 */
public final class LoneBootstrapRule {

  private LoneBootstrapRule() {
  }

  /** Returns why a new server with these options must not bootstrap alone; empty if it may. */
  public static String objection(RaftOptions options) {
    return isOnLoopback(options) || isRequested(options) ? ""
      : "this new server knows no other server: list all servers in option 'peers' or RAFTY_PEERS. To bootstrap a"
        + " cluster with this server alone, list only its own address, " + options.getAddress();
  }

  /** True if the option {@code peers} lists only the server itself. */
  public static boolean isRequested(RaftOptions options) {
    return !options.getPeers().isEmpty()
      && options.getPeers().stream().allMatch(peer -> Addresses.same(peer, options.getAddress()));
  }

  /** An address without a port belongs to a custom transport, so only the host can show that others reach it. */
  private static boolean isOnLoopback(RaftOptions options) {
    return Addresses.isLoopback(HostNames.address(options.getHost(), options.getPort()))
      && (Addresses.isLoopback(options.getAddress()) || Addresses.parse(options.getAddress()).isEmpty());
  }

  /** Adds the objection of a provider. DNS lists servers only as they start, so it never shows that one is alone. */
  static HostSettings withProvider(HostSettings hosting, PeersProvider peers) {
    return !(peers instanceof DnsPeersProvider) ? hosting : hosting.withLoneObjection(() -> "DNS lists no other server"
      + " yet, so this new server waits. To bootstrap a cluster, list all servers in option 'peers', and start them"
      + " without DnsPeersProvider");
  }
}
