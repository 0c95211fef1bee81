package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * A secret as the password of Basic authentication. A browser adds that password to all requests for this server, also
 * to those that another site's page makes. So it counts only for requests that provably come from this origin or from
 * the user, and for opening a {@linkplain Routes#page page}.
 */
final class BrowserLogin {

  static final String CHALLENGE = "Basic realm=\"Any user name, and the secret as the password\"";
  /** Marks a request for a route of {@link Routes#page}. */
  static final String PAGE = "io.rafty.vertx.page";

  private BrowserLogin() {
  }

  /** The password of a request, if it has one and may use it. */
  static Optional<String> password(RoutingContext context) {
    return Secrets.credentials(context.request(), "Basic")
      .filter(any -> !BrowserGate.mayBeBrowser(context.request()) || mayAsk(context)).flatMap(BrowserLogin::decode);
  }

  private static Optional<String> decode(String base64) {
    try {
      String userAndPassword = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
      return Optional.of(userAndPassword.substring(userAndPassword.indexOf(':') + 1).strip());
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /** True if a browser has sent the request, and its login would count. */
  static boolean mayAsk(RoutingContext context) {
    HttpServerRequest request = context.request();
    return BrowserGate.mayBeBrowser(request) && (context.get(PAGE) != null || isOwn(request));
  }

  /** Browsers send {@code Sec-Fetch-Site} only over HTTPS and to the loopback. No page can forge these headers. */
  private static boolean isOwn(HttpServerRequest request) {
    String site = request.getHeader("Sec-Fetch-Site");
    if (site != null) {
      return site.equals("same-origin") || site.equals("none");
    }
    String referrer = request.getHeader(HttpHeaderNames.REFERER);
    HostAndPort own = request.authority();
    return referrer != null && own != null
      && referrer.replaceFirst("^https?://([^/]*)/.*", "$1").equalsIgnoreCase(own.toString());
  }
}
