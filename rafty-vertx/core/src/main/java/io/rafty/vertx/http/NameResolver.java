package io.rafty.vertx.http;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.dns.CachedHost;
import io.rafty.vertx.internal.transport.dns.NameLookup;
import io.rafty.vertx.internal.transport.exchange.Dispatcher;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Resolves the host names of servers, for all modules of this library. It uses the current contents of the hosts file
 * and {@code resolv.conf}, or the {@link AddressResolverOptions} of Vert.x where these are set. It never blocks an
 * event loop, and may be called from any thread.
 *
 * <p>Names are looked up in the hosts file, in DNS as {@code /etc/resolv.conf} says, and last by the JVM, unless the
 * application sets those options or {@code -Dvertx.disableDnsResolver=true}.
 */
public final class NameResolver {

  /** Remote servers can supply names, so only the most recently used names are cached. */
  private static final int MAX_CACHED_NAMES = 1024;

  private final Vertx vertx;
  private final Context context;
  private final AddressResolverOptions options;
  /** Confined to the context. */
  private final Map<String, CachedHost> hosts = new LinkedHashMap<>(16, 0.75f, true);

  NameResolver(Vertx vertx, AddressResolverOptions options) {
    this.vertx = vertx;
    this.context = Env.withoutRequest(vertx.getOrCreateContext());
    this.options = options;
  }

  /** Creates a resolver on the current context. It needs no closing. */
  public static NameResolver create(Vertx vertx) {
    return new NameResolver(vertx, NameLookup.optionsOf(vertx));
  }

  /**
   * Looks a name up now.
   *
   * @param ipv6 whether IPv6 is preferred, if the name has addresses of both families
   * @return at least one address, all of one family. Fails with an {@link UnknownHostException} that lists the name
   *     servers that were queried
   */
  public Future<List<InetAddress>> lookUp(String name, boolean ipv6) {
    return NameLookup.of(vertx, options, name, ipv6);
  }

  /** Like {@link #lookUp}, for a name that is resolved repeatedly: see {@link CachedHost#all}. */
  Future<List<InetAddress>> follow(String name, boolean ipv6) {
    return ask(name, host -> host.all(ipv6));
  }

  /**
   * Wraps a client so that each request goes to the current address of its host. An unwrapped client would keep the
   * first address for as long as it is in use.
   *
   * @param settings the client's options. If they set a proxy, the proxy resolves the names
   */
  public HttpClient following(HttpClient client, HttpClientOptions settings) {
    return settings.getProxyOptions() == null ? new Following(client, this) : client;
  }

  /**
   * A client that resolves the host name for each request. Connections are pooled by IP address, so a request never
   * reuses a connection to a host's former address.
   */
  private record Following(HttpClient client, NameResolver names) implements HttpClient {

    @Override
    public Future<HttpClientRequest> request(RequestOptions request) {
      return NameLookup.isLiteral(request.getHost()) ? client.request(request) : names.direct(request)
        .compose(directed -> client.request(directed).onFailure(unreached -> names.failed(directed)));
    }

    @Override
    public Future<Void> shutdown(Duration timeout) {
      return client.shutdown(timeout);
    }
  }

  /**
   * Directs a request to the current address of its host, within the request's connect timeout. The name is still sent,
   * and must be in the server's certificate.
   */
  public Future<RequestOptions> direct(RequestOptions request) {
    if (NameLookup.isLiteral(request.getHost())) {
      return Future.succeededFuture(request);
    }
    // time out before the caller's own timeout expires, because that timeout would hide the cause
    return ask(request.getHost(), host -> host.address(request.getConnectTimeout() / 4 * 3))
      .map(address -> address.contains(":") ? "[" + address + "]" : address) // IPv6 needs brackets, as in a URI
      .map(host -> new RequestOptions(request).setServer(SocketAddress.inetSocketAddress(request.getPort(), host)));
  }

  /**
   * True if the client uses this resolver, and the request's host resolves to addresses other than the connected one.
   */
  static Future<Boolean> hasLeft(HttpClient client, RequestOptions request, Supplier<String> connected) {
    if (!(client instanceof Following following) || NameLookup.isLiteral(request.getHost())) {
      return Future.succeededFuture(false);
    }
    String address = connected.get();
    return following.names.ask(request.getHost(),
      host -> host.address(request.getConnectTimeout()).map(any -> !host.has(address))).otherwise(false);
  }

  /** The result arrives on the caller's context. */
  private <T> Future<T> ask(String name, Function<CachedHost, Future<T>> question) {
    Context caller = vertx.getOrCreateContext();
    Promise<T> answer = Promise.promise();
    with(name, host -> Dispatcher.on(caller, question.apply(host), answer::complete));
    return answer.future();
  }

  /** Reports that a request from {@link #direct} could not connect. */
  void failed(RequestOptions directed) {
    if (directed.getServer() instanceof SocketAddress server) {
      with(directed.getHost(), host -> host.failed(server.host().replaceAll("[\\[\\]]", "")));
    }
  }

  private void with(String name, Consumer<CachedHost> work) {
    Dispatcher.on(context, Future.succeededFuture(), (nothing, never) -> {
      CachedHost host = hosts.computeIfAbsent(name, first -> new CachedHost(vertx, name, options));
      if (hosts.size() > MAX_CACHED_NAMES) {
        hosts.remove(hosts.keySet().iterator().next());
      }
      work.accept(host);
    });
  }
}
