package io.rafty.vertx.http;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.internal.transport.dns.ResolvConf;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.dns.DnsClientOptions;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;

/**
 * Finds servers through DNS: every address that a name has at the moment is a server, all on the same port. This suits
 * names such as those of headless services, whose servers come and go. DNS never affects the quorum, and a new server
 * that finds only its own address waits for others.
 */
public final class DnsPeersProvider implements PeersProvider, BuiltInMarker {

  private final NameResolver names;
  private final HttpPeers peers;
  private final String serviceName;
  private final int port;

  private DnsPeersProvider(Vertx vertx, HttpPeers peers, String serviceName, int port, DnsClientOptions dns) {
    if (serviceName.isBlank() || port < 1 || port > 65_535) {
      throw new IllegalArgumentException("a service needs a name, and a port from 1 to 65535: name '" + serviceName
        + "', port " + port);
    }
    this.serviceName = serviceName;
    this.port = port;
    this.peers = peers;
    this.names = dns.getHost() == null ? NameResolver.create(vertx) : new NameResolver(vertx, only(dns));
  }

  private static AddressResolverOptions only(DnsClientOptions dns) {
    return new AddressResolverOptions().addServer(dns.getHost() + ":" + (dns.getPort() < 0 ? ResolvConf.DNS_PORT
        : dns.getPort())).setQueryTimeout(dns.getQueryTimeout()).setRdFlag(dns.isRecursionDesired())
      .setSearchDomains(List.of()).setHostsValue(Buffer.buffer());
  }

  /** Resolves the name as the operating system does, with its search domains. */
  public static DnsPeersProvider create(Vertx vertx, RaftOptions options, String serviceName, int port) {
    return create(vertx, options, serviceName, port, new DnsClientOptions());
  }

  /** Uses the name server in {@code dns}. */
  public static DnsPeersProvider create(Vertx vertx, RaftOptions options, String serviceName, int port,
                                        DnsClientOptions dns) {
    return create(vertx, HttpPeers.create(vertx, options),
      Objects.requireNonNull(serviceName, "serviceName"), port, dns);
  }

  /**
   * Connects to the servers through {@code peers}, and closes them with this provider. Use this with keys or secrets.
   * With TLS, include the IP addresses in the certificates, or turn off {@code verifyHosts}.
   */
  public static DnsPeersProvider create(Vertx vertx, HttpPeers peers, String serviceName, int port,
                                        DnsClientOptions dns) {
    return new DnsPeersProvider(vertx, peers, serviceName, port, dns);
  }

  /**
   * Looks up the addresses of the name. If it has both kinds, these are the IPv4 addresses, unless this server's own is
   * an IPv6 address: otherwise each server would count twice.
   *
   * @return the sorted addresses. Fails if there are none
   */
  @Override
  public Future<List<String>> addresses() {
    return names.follow(serviceName, peers.ownAddress().startsWith("["))
      .map(found -> found.stream().map(this::address).sorted().toList())
      .recover(failure -> Future.failedFuture(new IllegalStateException("DNS has no address for service '"
        + serviceName + "': " + failure.getMessage(), failure)));
  }

  /** An IPv6 address has many spellings, and a server knows itself only in that of its options. */
  private String address(InetAddress ip) {
    String found = HostNames.address(ip.getHostAddress(), port);
    return found.startsWith("[") && Addresses.same(found, peers.ownAddress()) ? peers.ownAddress() : found;
  }

  @Override
  public void check(String address) {
    peers.check(address);
  }

  @Override
  public Peer connect(String address) {
    return peers.connect(address);
  }

  /** Closes all connections, including those of all peers. */
  public Future<Void> close() {
    return peers.close();
  }
}
