package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.link.Link;
import io.rafty.vertx.internal.transport.link.PeerLimits;
import io.rafty.vertx.internal.transport.link.PendingCall;
import io.rafty.vertx.internal.transport.link.Pulse;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Connects to other servers over HTTP, and contacts those in the options first. May be called from any thread. Peers
 * run on the context on which {@link #connect} is called; connections that groups share run on the context on which
 * this object was created. Creating it throws an {@link IllegalArgumentException} if a peer is not an address, or if
 * TLS must verify a host name that contains an underscore.
 */
public final class HttpPeers implements PeersProvider {

  /** Enough for one exchange, those of other peers, and second attempts while one is silent. */
  private static final int CONNECTIONS_PER_SERVER = 32;

  private static final int CHUNK_BYTES = 64 << 10;

  private static final int DOCUMENT_BYTES = 1 << 20;

  /** A link that several groups share. The first group opens it, and the last one closes it. */
  private record Shared(Link link, int users) {
  }

  private final Vertx vertx;
  private final Context context;
  private final RaftOptions options;
  private final HttpClient client;
  private final Security security;
  private final Runnable changes;
  private final Map<String, Shared> shared = new ConcurrentHashMap<>();

  private HttpPeers(Vertx vertx, RaftOptions options, HttpClientOptions clientOptions, Security security) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.security = security;
    this.options = new RaftOptions(options).validate();
    PeerAddress.of(options.getAddress()).ifPresent(this::checkVerifiable);
    options.getPeers().forEach(this::check);
    HttpClientBuilder builder = vertx.httpClientBuilder()
      .with(new HttpClientOptions(clientOptions).setTcpNoDelay(true).setMaxChunkSize(CHUNK_BYTES));
    security.client().ifPresent(builder::with);
    HttpClientAgent agent = builder
      .with(new PoolOptions().setHttp1MaxSize(CONNECTIONS_PER_SERVER))
      // the calls on it fail by themselves; without a handler, Vert.x would log an error for each server that dies
      .withConnectHandler(connection -> connection.exceptionHandler(broken -> { }))
      .build();
    this.client = NameResolver.create(vertx).following(agent, clientOptions);
    this.changes = security.addUser(() -> security.client().<Future<?>>map(tls -> agent.updateSSLOptions(tls, true))
      .orElse(Future.succeededFuture()));
  }

  /**
   * Connects to the servers in {@link RaftOptions#getPeers()} over plain HTTP.
   *
   * @throws IllegalArgumentException if the options name keys or secrets: use {@link #create(Vertx, RaftOptions,
   *     Security)}
   */
  public static HttpPeers create(Vertx vertx, RaftOptions options) {
    return create(vertx, options, new HttpClientOptions());
  }

  /**
   * Connects to the servers in {@link RaftOptions#getPeers()} with HTTP options of the application, for TLS, for
   * example.
   *
   * @throws IllegalArgumentException if the options name keys or secrets: use {@link #create(Vertx, RaftOptions,
   *     Security)}
   */
  public static HttpPeers create(Vertx vertx, RaftOptions options, HttpClientOptions clientOptions) {
    return Env.outsideRequest(
      () -> new HttpPeers(vertx, options, clientOptions, Security.open(vertx, options.getSecurity())));
  }

  /**
   * Connects to the servers in {@link RaftOptions#getPeers()}, with the keys and secrets of {@link
   * RaftOptions#getSecurity()}.
   *
   * @param security loaded with those options
   */
  public static HttpPeers create(Vertx vertx, RaftOptions options, Security security) {
    return Env.outsideRequest(
      () -> new HttpPeers(vertx, options, new HttpClientOptions().setSsl(security.options().isTls()), security));
  }

  /** The addresses in {@link RaftOptions#getPeers()}. */
  @Override
  public Future<List<String>> addresses() {
    return Future.succeededFuture(options.getPeers());
  }

  @Override
  public void check(String address) {
    checkVerifiable(PeerAddress.parse(address));
  }

  /** The JDK rejects such a name whatever the certificate says. The zone of an IPv6 address is no name. */
  private void checkVerifiable(PeerAddress address) {
    String host = address.host();
    if (security.options().isTls() && security.options().isVerifyHosts() && host.contains("_")
      && !host.startsWith("[")) {
      throw new IllegalArgumentException("the host name '" + host + "' contains an underscore, so Java cannot verify"
        + " its TLS certificate: give that host an alias such as '" + host.replace('_', '-') + "', add the alias to its"
        + " certificate, and use it in the addresses of all servers");
    }
  }

  @Override
  public Peer connect(String address) {
    Link link = link(Env.withoutRequest(vertx.getOrCreateContext()), address, WireLimits.of(options));
    return new HttpPeer(link, Frames.NO_GROUP, link::close);
  }

  /** The address of this server, as its options have it. */
  String ownAddress() {
    return options.getAddress();
  }

  private Link link(Context on, String address, WireLimits limits) {
    return HttpPeer.link(on, client, address, PeerLimits.of(options, limits), security);
  }

  /**
   * Connects to the nodes of one group. Their addresses are those of the servers, followed by {@code /groups/NAME}. All
   * groups share one connection to each server.
   *
   * @param servers the addresses of the servers to contact first, without the path of the group
   * @throws IllegalArgumentException if the name or an address is not valid
   */
  public PeersProvider group(String name, List<String> servers) {
    String path = GroupName.path(GroupName.check(name));
    servers.forEach(this::check);
    List<String> addresses = servers.stream().map(server -> server + path).toList();
    return new PeersProvider() {

      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(addresses);
      }

      @Override
      public void check(String address) {
        HttpPeers.this.check(address);
      }

      /** An address without the path of this group, as of a server with one node, gets its own connection. */
      @Override
      public Peer connect(String address) {
        if (!address.endsWith(path)) {
          return HttpPeers.this.connect(address);
        }
        Link link = take(address.substring(0, address.length() - path.length()));
        AtomicBoolean released = new AtomicBoolean();
        return new HttpPeer(link, name, () -> released.compareAndSet(false, true)
          ? release(link) : Future.succeededFuture());
      }
    };
  }

  /**
   * Creates the heartbeat that groups share. Run it at intervals, on the context on which this object was created.
   *
   * @param fellSilent gets the address of a server that has not answered from one run to the next
   */
  public Runnable pulse(Consumer<String> fellSilent) {
    Pulse pulse = new Pulse(server -> Optional.ofNullable(shared.get(server))
      .map(used -> used.link.call(new PendingCall<>(Frames.NO_GROUP, RaftCall.PULSE, 0L)))
      .orElse(Future.succeededFuture()), fellSilent);
    return () -> pulse.beat(shared.keySet());
  }

  private Link take(String server) {
    return shared.compute(server, (address, found) -> found == null
      ? new Shared(link(context, address, WireLimits.ofGroups(options)), 1)
      : new Shared(found.link, found.users + 1)).link;
  }

  private Future<Void> release(Link link) {
    Shared rest = shared.computeIfPresent(link.address(), (address, found) -> found.users == 1
      ? null : new Shared(found.link, found.users - 1));
    return rest == null ? link.close() : Future.succeededFuture();
  }

  /**
   * Reads a small document from a route for servers, behind {@link SecretGate#servers}.
   *
   * @return fails with {@link RejectedException} if keys or secrets do not match, and otherwise if the server does not
   *     answer with status 200 within {@link RaftOptions#getRequestTimeout()}
   */
  public Future<Buffer> get(String address, String route) {
    return get(address, route, true);
  }

  /** Like {@link #get}, but keeps no connection open. For addresses that others choose, whose number has no limit. */
  public Future<Buffer> getOnce(String address, String route) {
    return get(address, route, false);
  }

  private Future<Buffer> get(String address, String route, boolean keepAlive) {
    long timeout = options.getRequestTimeout();
    return Future.succeededFuture(address).map(PeerAddress::parse).compose(to -> {
      RequestOptions get = to.request(HttpMethod.GET, route, timeout)
        .putHeader(HttpHeaderNames.CONTENT_TYPE, WireCodec.CONTENT_TYPE);
      if (!keepAlive) {
        get.putHeader(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      }
      security.secrets().authorize(get);
      return client.request(get);
    }).compose(request -> {
      long timer = vertx.setTimer(timeout, over -> request.reset());
      return request.exceptionHandler(broken -> { }).send().compose(response -> document(address, response))
        .onComplete(end -> vertx.cancelTimer(timer)).onFailure(failure -> request.reset());
    }).recover(failure -> Future.failedFuture(Stream.of(failure.getCause(), failure)
      // only the cause says what is wrong; Netty appends all bytes that are not TLS
      .filter(SSLException.class::isInstance).findFirst().<Throwable>map(tls -> denied(address,
        ("TLS: " + tls.getMessage()).replaceFirst(": \\p{XDigit}+$", ""))).orElse(failure)));
  }

  private static Future<Buffer> document(String address, HttpClientResponse response) {
    response.exceptionHandler(broken -> { });
    if (response.statusCode() == 401) {
      return Future.failedFuture(denied(address, "status 401"));
    }
    String length = response.getHeader(HttpHeaderNames.CONTENT_LENGTH);
    return response.statusCode() == 200 && length != null && Long.parseLong(length) <= DOCUMENT_BYTES ? response.body()
      : Future.failedFuture(new MalformedMessageException(address + " responded with status " + response.statusCode()
        + " and a length of " + length));
  }

  private static RejectedException denied(String address, String how) {
    return new RejectedException(RejectedException.Reason.NOT_ALLOWED, address + " denies access (" + how
      + "): check that all servers have the same secret, and trust each other's certificates");
  }

  /** Closes all connections, including those of all peers. */
  public Future<Void> close() {
    changes.run();
    return client.close();
  }
}
