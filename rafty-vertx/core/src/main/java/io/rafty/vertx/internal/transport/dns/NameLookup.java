package io.rafty.vertx.internal.transport.dns;

import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.util.NetUtil;
import io.rafty.vertx.internal.transport.dns.DnsExchange.Kind;
import io.rafty.vertx.internal.transport.dns.DnsExchange.Reply;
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
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * One uncached lookup of a host name: first in the hosts file, then in DNS as the C library would, and last through the
 * JVM, which knows the system's other sources. The JVM comes last because it caches results for 30 seconds. The
 * resolvers of Vert.x and Netty are not used, because they search differently, and may fall back to a public name
 * server.
 */
public final class NameLookup {

  /** The name servers have confirmed that none of the candidate names has an address. */
  static final class Gone extends UnknownHostException {

    Gone(String message) {
      super(message);
    }
  }

  /**
   * The thread that reads the hosts file and {@code resolv.conf}. The Vert.x worker pool is not used, because an
   * application that occupies all workers must not disconnect its servers.
   */
  private static final Executor FILES = threads(1, new LinkedBlockingQueue<>());

  /**
   * The threads that call the JVM's resolver. They have no queue, because each call may block for as long as the name
   * servers do not respond.
   */
  private static final Executor JVM = threads(8, new SynchronousQueue<>());

  private static final AtomicInteger ROTATION = new AtomicInteger();
  private static final int MAX_ALIASES = 8;

  /** How long to wait for AAAA after the A query has returned NXDOMAIN: some servers never respond to AAAA. */
  private static final long AAAA_WAIT_MILLIS = 200;

  private record Sources(List<InetAddress> listed, ResolvConf dns) {
  }

  private final ContextInternal context;
  private final AddressResolverOptions options;
  private final String name;
  private final boolean wantIpv6;
  private final boolean ownServers;
  private final AtomicReference<String> origin;
  private final boolean whole;
  private final Promise<Void> over = Promise.promise();
  /** The error of the query in {@link #origin}; empty if that query has not failed. */
  private String originError = "";

  /**
   * Prepares a lookup.
   *
   * @param origin the query that gave the last result. While that query fails, no other query may replace it
   * @param whole  whether a truncated list of addresses counts as a failure
   */
  NameLookup(Vertx vertx, AddressResolverOptions options, String name, boolean wantIpv6,
             AtomicReference<String> origin, boolean whole) {
    this.origin = origin;
    this.whole = whole;
    this.context = (ContextInternal) vertx.getOrCreateContext();
    this.options = options;
    this.name = name;
    this.wantIpv6 = wantIpv6;
    this.ownServers = options.getServers() != null && !options.getServers().isEmpty();
  }

  /** The resolver options that the application has given to Vert.x. They override the system's settings. */
  public static AddressResolverOptions optionsOf(Vertx vertx) {
    return ((VertxInternal) vertx).nameResolver().options();
  }

  /**
   * Finds the addresses of a name, on the current context.
   *
   * @param wantIpv6 whether IPv6 is preferred
   * @return at least one address, all of one family. Fails with {@link UnknownHostException}
   */
  public static Future<List<InetAddress>> of(Vertx vertx, AddressResolverOptions options, String name,
    boolean wantIpv6) {
    return new NameLookup(vertx, options, name, wantIpv6, new AtomicReference<>(""), true).run();
  }

  Future<List<InetAddress>> run() {
    return find().onComplete(ended -> end()).map(this::ofOneFamily);
  }

  /** Closes the sockets, and sends no more queries. */
  void end() {
    over.tryComplete();
  }

  public static boolean isLiteral(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  private Future<List<InetAddress>> find() {
    if (isLiteral(name) || Boolean.getBoolean("vertx.disableDnsResolver")) {
      return askJvm();
    }
    return on(FILES, this::read).compose(sources -> !sources.listed.isEmpty() ? Future.succeededFuture(sources.listed)
      : askDns(sources.dns));
  }

  private Future<List<InetAddress>> askDns(ResolvConf dns) {
    if (dns.servers().isEmpty()) {
      return !ownServers ? askJvm() : Future.failedFuture(new UnknownHostException("none of the name servers "
        + options.getServers() + " has an address, so the host '" + name + "' cannot be looked up"));
    }
    return search(dns, dns.candidates(name), "").compose(
      found -> originError.isEmpty() ? Future.succeededFuture(found) : search(dns, List.of(), originError),
      // skip the JVM's resolver after such an error, because it would fall back to another domain or address family
      failure -> ownServers || !originError.isEmpty() || over.future().isComplete() ? Future.failedFuture(failure)
        : askJvm().recover(unknown -> Future.failedFuture(failure)));
  }

  /** A machine with both an IPv4 and an IPv6 address must not count as two servers. */
  private List<InetAddress> ofOneFamily(List<InetAddress> found) {
    List<InetAddress> preferred = found.stream().filter(each -> each instanceof Inet6Address == wantIpv6).toList();
    return (preferred.isEmpty() ? found : preferred).stream().distinct().toList();
  }

  private Sources read() throws IOException {
    HostsFileEntriesProvider hosts = hosts();
    String key = name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    List<InetAddress> listed = Stream.of(hosts.ipv4Entries(), hosts.ipv6Entries())
      .flatMap(entries -> entries.getOrDefault(key, List.of()).stream()).toList();
    // RFC 6761, section 6.3
    return new Sources(listed.isEmpty() && key.matches("(.*\\.)?localhost") ? List.of(InetAddress.getLoopbackAddress())
      : listed, overridden(ResolvConf.read()));
  }

  private ResolvConf overridden(ResolvConf system) {
    List<String> more = List.of(options.isOptResourceEnabled() ? "edns0" : "",
      options.getSearchDomains() == null ? "" : "ndots:" + options.getNdots());
    boolean ownTimeout = ownServers || options.getQueryTimeout() != AddressResolverOptions.DEFAULT_QUERY_TIMEOUT;
    // unresolved name servers are dropped, because Netty would resolve their names on the event loop
    return new ResolvConf(ownServers ? options.getServers().stream().map(NameLookup::server)
      .filter(server -> !server.isUnresolved()).toList() : system.servers(),
      Objects.requireNonNullElse(options.getSearchDomains(), system.search()),
      Stream.concat(system.options().stream(), more.stream()).toList(),
      ownTimeout ? options.getQueryTimeout() : system.timeout(), options.getRdFlag());
  }

  private HostsFileEntriesProvider hosts() throws IOException {
    HostsFileEntriesProvider.Parser parser = HostsFileEntriesProvider.parser();
    if (options.getHostsPath() != null) {
      return parser.parseSilently(context.owner().fileResolver().resolve(options.getHostsPath()));
    }
    return options.getHostsValue() == null ? parser.parseSilently()
      : parser.parse(new StringReader(options.getHostsValue().toString()));
  }

  private static InetSocketAddress server(String text) {
    int colon = text.lastIndexOf(':');
    return colon < 0 ? new InetSocketAddress(text, ResolvConf.DNS_PORT)
      : new InetSocketAddress(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  /** Tries these names in turn. {@code trouble} is the first error that leaves an earlier name undecided. */
  private Future<List<InetAddress>> search(ResolvConf dns, List<String> names, String trouble) {
    if (names.isEmpty()) {
      String who = "DNS at " + String.join(", ", dns.servers().stream().map(NetUtil::toSocketAddressString).toList());
      return Future.failedFuture(!trouble.isEmpty()
        ? new UnknownHostException(who + " " + trouble + " for the host '" + name + "'")
        : new Gone("the host '" + name + "' is unknown to the hosts file and to " + who
          + (dns.search().isEmpty() ? "" : ", also in the search domains " + String.join(", ", dns.search()))));
    }
    return askBoth(dns, names.get(0)).compose(reply -> {
      // continue after an error only if it is limited to one zone: a later domain may have another host with this name
      boolean on = reply.trouble().isEmpty() || reply.denies() || reply.kind() == Kind.ZONE_ERROR
        || names.get(0).equals(name);
      String last = Objects.requireNonNull(origin.get());
      return !reply.addresses().isEmpty() ? Future.succeededFuture(reply.addresses()) : search(dns,
        names.stream().skip(1).filter(next -> on || next.equals(name) || last.startsWith(next + " ")).toList(),
        trouble.isEmpty() ? reply.trouble() : trouble);
    });
  }

  /**
   * Only the A query can prove that a name does not exist: some servers wrongly return NXDOMAIN for AAAA (RFC 4074).
   */
  private Future<Reply> askBoth(ResolvConf dns, String candidate) {
    Future<Reply> preferred = ask(dns, candidate + ".", wantIpv6, MAX_ALIASES);
    Future<Reply> other = ask(dns, candidate + ".", !wantIpv6, MAX_ALIASES);
    return preferred.compose(first -> !recordOrigin(candidate, wantIpv6, first).addresses().isEmpty() ? preferred
      : (first.denies() && !wantIpv6 ? withAaaaTimeout(other, first) : other)
      .map(second -> {
        Reply four = wantIpv6 ? second : first;
        return !recordOrigin(candidate, !wantIpv6, second).addresses().isEmpty() ? second : four.denies() ? four
          : first.trouble().isEmpty() ? second : first;
      }));
  }

  private Future<Reply> withAaaaTimeout(Future<Reply> other, Reply denial) {
    Promise<Reply> sooner = context.promise();
    long timer = context.setTimer(AAAA_WAIT_MILLIS, late -> sooner.tryComplete(denial));
    other.onSuccess(sooner::tryComplete);
    return sooner.future().onComplete(ended -> context.owner().cancelTimer(timer));
  }

  private Reply recordOrigin(String candidate, boolean ipv6, Reply reply) {
    String question = candidate + (ipv6 ? " AAAA" : " A");
    boolean known = question.equals(origin.get());
    if (known && reply.addresses().isEmpty() && !reply.trouble().isEmpty()) {
      originError = reply.trouble();
    } else if (originError.isEmpty() && (known || !reply.addresses().isEmpty())) {
      origin.set(reply.addresses().isEmpty() ? "" : question);
    }
    return reply;
  }

  /** Queries each server in turn, until one gives a result or responds over TCP. Follows a CNAME without addresses. */
  private Future<Reply> ask(ResolvConf dns, String absolute, boolean ipv6, int aliases) {
    Future<DnsQuestion> question =
      outcome(() -> new DefaultDnsQuestion(absolute, ipv6 ? DnsRecordType.AAAA : DnsRecordType.A));
    // an invalid name has no address
    Future<Reply> reply = context.succeededFuture(question.failed() ? new Reply("", Kind.DENIAL) : DnsExchange.SILENCE);
    boolean tcp = dns.has("use-vc");
    int first = dns.has("rotate") && ipv6 == wantIpv6 ? ROTATION.getAndIncrement() : 0;
    for (int i = 0; i < dns.attempts() * dns.servers().size(); i++) {
      InetSocketAddress server = dns.servers().get(Math.floorMod(first + i, dns.servers().size()));
      // unlike the servers in resolv.conf, those in the Vert.x options may each know different names
      boolean tryNextAfterDenial = ownServers && i < dns.servers().size();
      reply = reply.compose(last -> over.future().isComplete() || (last.kind() == Kind.HEARSAY ? !tryNextAfterDenial
        : last.trouble().isEmpty() || (tcp && last.answered())) ? Future.succeededFuture(last)
        : DnsExchange.ask(context, server, question.result(), dns, tcp, over.future()).map(next -> better(last, next)));
    }
    return reply.compose(last -> last.alias().isEmpty() ? Future.succeededFuture(last)
      : aliases > 0 ? ask(dns, last.alias(), ipv6, aliases - 1)
      : Future.succeededFuture(new Reply("answers with endless aliases", Kind.ERROR)));
  }

  /**
   * Chooses the more useful of two replies. An error response is more useful than no response. A non-authoritative
   * NXDOMAIN is not final while another server fails.
   */
  private Reply better(Reply last, Reply next) {
    if (!next.addresses().isEmpty()) {
      return next.kind() == Kind.PART && whole ? new Reply(next.trouble(), Kind.PART)
        : new Reply(next.addresses(), "", Kind.PLAIN, "");
    } else if (last.kind() == Kind.HEARSAY && (next.kind() == Kind.HEARSAY || !next.trouble().isEmpty())) {
      return new Reply(last.trouble().isEmpty() ? next.trouble() : last.trouble(), Kind.HEARSAY);
    }
    return last.answered() && !next.answered() && next.alias().isEmpty() ? last : next;
  }

  private Future<List<InetAddress>> askJvm() {
    return on(JVM, () -> List.of(InetAddress.getAllByName(name)));
  }

  private <T> Future<T> on(Executor threads, Callable<T> work) {
    try {
      return Future.fromCompletionStage(CompletableFuture.supplyAsync(() -> outcome(work), threads), context)
        .compose(outcome -> outcome);
    } catch (RejectedExecutionException busy) {
      return context.failedFuture(new UnknownHostException("the system resolver is not responding for the host '" + name
        + "'"));
    }
  }

  private static <T> Future<T> outcome(Callable<T> work) {
    try {
      return Future.succeededFuture(work.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  private static Executor threads(int most, BlockingQueue<Runnable> queue) {
    return new ThreadPoolExecutor(0, most, 1, TimeUnit.SECONDS, queue,
      Thread.ofPlatform().name("rafty-names").daemon().factory());
  }
}
