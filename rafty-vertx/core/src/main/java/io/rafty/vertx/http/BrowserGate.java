package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Rejects requests that a browser makes on behalf of other sites' pages. A visitor of such a page may be logged in
 * here, or have access to a server that others cannot reach, as on a developer's machine. Requests that do not come
 * from browsers pass.
 */
public final class BrowserGate implements Handler<RoutingContext> {

  private static final Set<HttpMethod> READING = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

  /** Nobody can register a name that ends like this, or a name without a dot. */
  private static final List<String> PRIVATE = List.of(".localhost", ".local", ".internal", ".svc");

  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[.*]");
  private static final Set<String> IPV6_LOOPBACK = Set.of("0:0:0:0:0:0:0:1", "::1");

  private static final Pattern BROWSER_HEADER =
    Pattern.compile("(?i)Origin|Referer|Cookie|Accept-Language|Upgrade-Insecure-Requests|Sec-.*");
  private static final Pattern BROWSER_AGENT = Pattern.compile("(?i)Mozilla/|Opera/");

  private final Predicate<HttpServerRequest> passes;
  private final String why;

  private BrowserGate(Predicate<HttpServerRequest> passes, String why) {
    this.passes = passes;
    this.why = why;
  }

  /**
   * Protects routes that change something: rejects requests from pages of other origins, whatever credentials the
   * browser adds.
   */
  public static BrowserGate origins() {
    return new BrowserGate(request -> READING.contains(request.method()) || sameOrigin(request),
      "a page of another site made this request: serve the page from the same origin as the routes, and let a proxy"
        + " forward the Host header");
  }

  /**
   * Protects all routes from DNS rebinding: another site could give its name the address of this machine, and its page
   * would then count as one of this server. On connections from its own machine, the server therefore accepts only its
   * own names.
   */
  public static BrowserGate hosts(RaftOptions options) {
    Set<String> own = new HashSet<>(options.getSecurity().getHostNames());
    own.add(PeerAddress.of(options.getAddress()).map(PeerAddress::host).orElse(options.getAddress()));
    own.add(options.getHost());
    own.add(options.getSecurity().getClientHost());
    return new BrowserGate(request -> !isLoopback(request.localAddress()) || knows(own, request.authority()),
      "the Host header does not match any name of this server: if a proxy on this machine passes the header on, add the"
        + " name to option 'security.hostNames'. The server then needs a secret");
  }

  @Override
  public void handle(RoutingContext context) {
    if (passes.test(context.request())) {
      context.next();
    } else {
      Statuses.fail(context, new HttpException(403, why));
    }
  }

  /**
   * True if a request has any mark of a browser. The origin is not enough: browsers send {@code Sec-Fetch-*} only over
   * HTTPS and to the loopback, older ones send no {@code Origin} with a form, and a page can suppress {@code Referer}.
   * A form cannot change {@code User-Agent} or {@code Accept-Language}.
   */
  static boolean mayBeBrowser(HttpServerRequest request) {
    return request.headers().names().stream().anyMatch(BROWSER_HEADER.asMatchPredicate())
      || request.headers().getAll(HttpHeaderNames.USER_AGENT).stream().anyMatch(BROWSER_AGENT.asPredicate());
  }

  /** Browsers name the origin of a request, and a page cannot change that. */
  private static boolean sameOrigin(HttpServerRequest request) {
    String site = request.getHeader("Sec-Fetch-Site");
    if (site != null) {
      return site.equals("same-origin");
    }
    String origin = request.getHeader(HttpHeaderNames.ORIGIN);
    HostAndPort own = request.authority();
    return origin == null || own != null && origin.replaceFirst("^https?://", "").equalsIgnoreCase(own.toString());
  }

  private static boolean isLoopback(SocketAddress address) {
    return address != null && address.hostAddress() != null
      && (address.hostAddress().startsWith("127.") || IPV6_LOOPBACK.contains(address.hostAddress()));
  }

  private static boolean knows(Set<String> own, HostAndPort authority) {
    if (authority == null) {
      return true;
    }
    String name = authority.host().toLowerCase(Locale.ROOT);
    return !name.contains(".") || own.contains(name) || ADDRESS.matcher(name).matches()
      || PRIVATE.stream().anyMatch(name::endsWith) || own.stream().anyMatch(name::equalsIgnoreCase);
  }
}
