package io.rafty.vertx.http.names;

import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DefaultDnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsErrorCauseException;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.io.StringReader;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One lookup of a host name, which remembers nothing: in the hosts file, then in DNS with the search domains of the
 * system, and last through the JVM, which knows the system's other sources. The JVM does not come first because it
 * keeps answers for 30 seconds; the resolver of Vert.x reads the system's files only once, and ignores {@code ndots}.
 */
public final class NameLookup {

  /** The name servers have not said whether the name exists. */
  static final class Unanswered extends UnknownHostException {

    private static final long serialVersionUID = 1;

    Unanswered(String message) {
      super(message);
    }
  }

  /** Not the workers of Vert.x: an application that occupies them all must not cut its servers off. */
  private static final Executor FILES = threads(1, new LinkedBlockingQueue<>());

  /** Without a queue, since each call may block for as long as name servers are silent. */
  private static final Executor JVM = threads(8, new SynchronousQueue<>());

  private record Sources(List<InetAddress> listed, ResolvConf dns) {
  }

  private final ContextInternal context;
  private final AddressResolverOptions options;
  private final String name;
  private final boolean six;

  private NameLookup(Vertx vertx, AddressResolverOptions options, String name, boolean six) {
    this.context = (ContextInternal) vertx.getOrCreateContext();
    this.options = options;
    this.name = name;
    this.six = six;
  }

  /** What the application has told Vert.x about names. It overrides the settings of the system. */
  public static AddressResolverOptions optionsOf(Vertx vertx) {
    return ((VertxInternal) vertx).nameResolver().options();
  }

  /**
   * Finds the addresses of a name, on the current context.
   *
   * @param six whether IPv6 is preferred
   * @return at least one address, all of one family. Fails with {@link UnknownHostException}
   */
  public static Future<List<InetAddress>> of(Vertx vertx, AddressResolverOptions options, String name, boolean six) {
    NameLookup lookup = new NameLookup(vertx, options, name, six);
    return lookup.find().map(lookup::ofOneFamily);
  }

  public static boolean isLiteral(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  public static boolean isSpelling(String literal, InetAddress address) {
    return Arrays.equals(NetUtil.createByteArrayFromIpAddressString(literal), address.getAddress());
  }

  private Future<List<InetAddress>> find() {
    if (Boolean.getBoolean("vertx.disableDnsResolver")) {
      return askJvm();
    }
    return on(FILES, this::read).compose(sources -> !sources.listed.isEmpty() ? Future.succeededFuture(sources.listed)
      : askDns(sources.dns).recover(failure -> {
        Future<List<InetAddress>> explained = Future.failedFuture(explain(failure, sources.dns));
        return isSet(options.getServers()) ? explained : askJvm().recover(unknown -> explained);
      }));
  }

  /** A machine with both kinds of address must not count as two. */
  private List<InetAddress> ofOneFamily(List<InetAddress> found) {
    List<InetAddress> preferred = found.stream().filter(each -> each instanceof Inet6Address == six).toList();
    return (preferred.isEmpty() ? found : preferred).stream().distinct().toList();
  }

  private Sources read() throws IOException {
    HostsFileEntriesProvider hosts = hosts();
    String key = name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    List<InetAddress> listed = Stream.of(hosts.ipv4Entries(), hosts.ipv6Entries())
      .flatMap(entries -> entries.getOrDefault(key, List.of()).stream()).toList();
    ResolvConf system = ResolvConf.read();
    return new Sources(listed, new ResolvConf(listed.isEmpty() ? servers(system) : List.of(),
      Objects.requireNonNullElse(options.getSearchDomains(), system.search()),
      options.getSearchDomains() == null || options.getNdots() < 0 ? system.ndots() : options.getNdots()));
  }

  private HostsFileEntriesProvider hosts() throws IOException {
    HostsFileEntriesProvider.Parser parser = HostsFileEntriesProvider.parser();
    if (options.getHostsPath() != null) {
      return parser.parseSilently(context.owner().fileResolver().resolve(options.getHostsPath()));
    }
    return options.getHostsValue() == null ? parser.parseSilently()
      : parser.parse(new StringReader(options.getHostsValue().toString()));
  }

  private List<InetSocketAddress> servers(ResolvConf system) {
    if (isSet(options.getServers())) {
      return options.getServers().stream().map(NameLookup::server).toList();
    }
    if (!system.servers().isEmpty()) {
      return system.servers();
    }
    DnsServerAddressStream platform = DefaultDnsServerAddressStreamProvider.defaultAddresses().stream();
    return Stream.generate(platform::next).limit(platform.size()).toList();
  }

  private static InetSocketAddress server(String text) {
    int colon = text.lastIndexOf(':');
    return colon < 0 ? new InetSocketAddress(text, ResolvConf.DNS_PORT)
      : new InetSocketAddress(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  private Future<List<InetAddress>> askDns(ResolvConf dns) {
    VertxInternal vertx = context.owner();
    DnsNameResolver resolver = new DnsNameResolverBuilder(context.nettyEventLoop())
      .datagramChannelFactory(vertx.transport().datagramChannelFactory())
      .socketChannelFactory(() -> (SocketChannel) vertx.transport().channelFactory(false).newChannel())
      .nameServerProvider(new SequentialDnsServerAddressStreamProvider(dns.servers()))
      .searchDomains(dns.search()).ndots(dns.ndots()).hostsFileEntriesResolver((host, types) -> null)
      .resolveCache(NoopDnsCache.INSTANCE).cnameCache(NoopDnsCnameCache.INSTANCE)
      .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
      .resolvedAddressTypes(six ? ResolvedAddressTypes.IPV6_PREFERRED : ResolvedAddressTypes.IPV4_PREFERRED)
      .completeOncePreferredResolved(true).queryTimeoutMillis(options.getQueryTimeout())
      .maxQueriesPerResolve(Math.max(options.getMaxQueries(), 4 * dns.servers().size()))
      .recursionDesired(options.getRdFlag()).optResourceEnabled(options.isOptResourceEnabled()).build();
    Promise<List<InetAddress>> found = context.promise();
    io.netty.util.concurrent.Future<List<InetAddress>> asked = resolver.resolveAll(name);
    asked.addListener(done -> {
      found.complete(asked.getNow(), asked.cause());
      resolver.close();
    });
    return found.future();
  }

  /** Netty's own text differs from one lookup to the next, and names neither the servers nor what they said. */
  private UnknownHostException explain(Throwable failure, ResolvConf dns) {
    String asked = "DNS at " + String.join(", ", dns.servers().stream().map(NetUtil::toSocketAddressString).toList());
    Throwable cause = failure instanceof UnknownHostException ? failure.getCause() : failure;
    if (cause == null || (cause instanceof DnsErrorCauseException error
      && error.getCode().equals(DnsResponseCode.NXDOMAIN))) {
      return new UnknownHostException("the host '" + name + "' is unknown to the hosts file and to " + asked
        + (dns.search().isEmpty() ? "" : ", also in the search domains " + String.join(", ", dns.search())));
    }
    return new Unanswered(asked + (DnsNameResolver.isTimeoutError(failure) ? " does not answer"
      : cause instanceof DnsErrorCauseException error ? " answers " + error.getCode()
      : " cannot be asked (" + cause.getClass().getSimpleName() + ")") + " for the host '" + name + "'");
  }

  private Future<List<InetAddress>> askJvm() {
    return on(JVM, () -> List.of(InetAddress.getAllByName(name)));
  }

  private <T> Future<T> on(Executor threads, Callable<T> work) {
    Promise<T> result = context.promise();
    try {
      threads.execute(() -> {
        Future<T> outcome = outcome(work);
        try {
          result.handle(outcome);
        } catch (RejectedExecutionException closed) {
          // Vert.x has ended meanwhile, so nobody waits
        }
      });
    } catch (RejectedExecutionException busy) {
      result.fail(new Unanswered("the system does not answer for the host '" + name + "'"));
    }
    return result.future();
  }

  private static <T> Future<T> outcome(Callable<T> work) {
    try {
      return Future.succeededFuture(work.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  private static boolean isSet(@Nullable List<String> option) {
    return option != null && !option.isEmpty();
  }

  private static Executor threads(int most, BlockingQueue<Runnable> queue) {
    return new ThreadPoolExecutor(0, most, 1, TimeUnit.SECONDS, queue, work -> {
      Thread thread = new Thread(work, "rafty-names");
      thread.setDaemon(true);
      return thread;
    });
  }
}
