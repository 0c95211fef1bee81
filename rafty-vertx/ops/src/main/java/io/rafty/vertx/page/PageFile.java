package io.rafty.vertx.page;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.http.Routes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Serves the file of a page from the jar, with the style sheet that all pages share. */
final class PageFile {

  /**
   * A whole page.
   *
   * @param policy its content security policy: a browser runs only the style and script of the page itself, and
   *               connects only to the server that it came from
   */
  private record Loaded(String html, String policy) {
  }

  private final Vertx vertx;
  private final String name;
  private volatile Optional<Loaded> loaded = Optional.empty();

  PageFile(Vertx vertx, String name) {
    this.vertx = vertx;
    this.name = name;
  }

  /**
   * Serves the page at a path, and returns the router for the routes below it.
   *
   * @param withBodies the paths of those routes that read the body of a POST
   */
  Router mount(Router router, String path, List<String> withBodies) {
    if (!path.matches("(/[A-Za-z0-9._~-]+)+")) {
      throw new IllegalArgumentException("'" + path + "' is not a valid path for the page; write one such as /cluster");
    }
    Router routes = Router.router(vertx);
    Routes.reading(routes, "/").handler(this::serve);
    // also matches the path with a trailing slash
    Routes.page(router, path).handler(PageFile::withSlash);
    // on the parent, since its handlers run first
    withBodies.forEach(own -> Routes.withBody(router, HttpMethod.POST, path + own).handler(RoutingContext::next));
    router.route(path + "/*").subRouter(routes);
    return routes;
  }

  /** The page uses relative URLs, so it needs the trailing slash; they also work behind a proxy with another path. */
  private static void withSlash(RoutingContext context) {
    String path = context.request().path();
    if (path.endsWith("/")) {
      context.next();
    } else {
      context.response().setStatusCode(302)
        .putHeader(HttpHeaderNames.LOCATION, path.substring(path.lastIndexOf('/') + 1) + "/").end();
    }
  }

  /** Loads the file for its first viewer, not while the server starts. */
  private void serve(RoutingContext context) {
    loaded.map(Future::succeededFuture).orElseGet(() -> vertx.executeBlocking(this::load)).onComplete(page -> {
      loaded = Optional.of(page);
      guarded(context).putHeader(HttpHeaderNames.CONTENT_TYPE, "text/html; charset=utf-8")
        .putHeader(HttpHeaderNames.CONTENT_SECURITY_POLICY, page.policy())
        .putHeader(HttpHeaderNames.X_FRAME_OPTIONS, "DENY")
        // without HTTPS, only the referrer shows that a request with the login comes from this page
        .putHeader("Referrer-Policy", "same-origin")
        .end(page.html());
    }, context::fail);
  }

  static HttpServerResponse guarded(RoutingContext context) {
    return context.response().putHeader(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
      .putHeader("X-Content-Type-Options", "nosniff");
  }

  private Loaded load() throws IOException, NoSuchAlgorithmException {
    String html = read(name).replace("<style>", "<style>\n" + read("page.css"));
    return new Loaded(html, "default-src 'none'; connect-src 'self'; img-src data:; style-src "
      + hash(html, "style") + "; script-src " + hash(html, "script")
      + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
  }

  private static String read(String resource) throws IOException {
    try (InputStream file = PageFile.class.getResourceAsStream(resource)) {
      if (file == null) {
        throw new IllegalStateException(resource + " is missing beside " + PageFile.class.getName());
      }
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String hash(String html, String tag) throws NoSuchAlgorithmException {
    String begin = "<" + tag + ">";
    String text = html.substring(html.indexOf(begin) + begin.length(), html.indexOf("</" + tag + ">"));
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
  }
}
