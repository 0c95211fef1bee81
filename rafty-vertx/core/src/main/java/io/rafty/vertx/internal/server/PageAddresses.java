package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.options.HostNames;
import io.vertx.ext.web.Router;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Where browsers reach a page on the router that a node has for its clients. Members know only each other's address
 * for servers, so each puts the address of its page into its report.
 *
 * @param options    the options of the node, with its actual address
 * @param clientPort the actual port for clients; used only if they have a port of their own
 * @param toReport   receives the address of the page
 */
public record PageAddresses(RaftOptions options, int clientPort, Consumer<String> toReport) {

  private static final String KEY = PageAddresses.class.getName();

  /** Empty for a router of the application, which may be served anywhere. */
  public static Optional<PageAddresses> of(Router router) {
    return Optional.ofNullable(router.getMetadata(KEY));
  }

  public void attachTo(Router clients) {
    clients.putMetadata(KEY, this);
  }

  /** Tells the other members that this server has a page at that path of the router. */
  public void announce(String path) {
    pageOf(options.getAddress(), path).ifPresent(toReport);
  }

  /** The pages of the other configured peers by their addresses, for a server that knows no members yet. */
  public Map<String, String> ofPeers(String path) {
    Map<String, String> pages = new TreeMap<>();
    options.getPeers().stream().filter(peer -> !Addresses.same(peer, options.getAddress()))
      .forEach(peer -> pageOf(peer, path).ifPresent(page -> pages.put(peer, page)));
    return pages;
  }

  /** The client port of a peer is known only if that peer has the same ports as this server. */
  private Optional<String> pageOf(String address, String path) {
    if (!options.getSecurity().isClientPortOwn()) {
      return Optional.of(address + path + "/");
    }
    Optional<Integer> ownPort = Addresses.parse(options.getAddress()).map(Addresses.Parts::port);
    return Addresses.parse(address).filter(server -> ownPort.equals(Optional.of(server.port())))
      .flatMap(server -> hostOf(address, server.host()).map(host ->
        HostNames.address(host, clientPort) + server.path() + path + "/"));
  }

  /** If clients have an interface of their own, only the host of this server is known. */
  private Optional<String> hostOf(String address, String hostForServers) {
    String clientHost = options.getSecurity().getClientHost();
    return clientHost.isEmpty() || HostNames.isAllInterfaces(clientHost) ? Optional.of(hostForServers)
      : Optional.of(clientHost).filter(host -> address.equals(options.getAddress()));
  }
}
