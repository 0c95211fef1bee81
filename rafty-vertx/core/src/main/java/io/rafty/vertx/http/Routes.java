package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.exchange.BodyReservations;
import io.rafty.vertx.internal.transport.exchange.PausedBody;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.PlatformHandler;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Helpers for the rules of RFC 9110 and RFC 3986 that Vert.x Web leaves to each route. Applications may use them. */
public final class Routes {

  private static final Pattern ALTERED = Pattern.compile("./$|//|/(\\.|%2[eE]){1,2}(/|$)");
  /** Ordinary routes, which include the guard of a router, get orders from 0 on. */
  private static final int AHEAD_OF_GUARD = -1;
  /** The prefix of the keys under which a router's metadata has its probes. */
  private static final String PROBE = "io.rafty.vertx.probe:";

  private Routes() {
  }

  /** A route for GET that also handles HEAD. */
  public static Route reading(Router router, String path) {
    return router.get(path).method(HttpMethod.HEAD);
  }

  /**
   * A route for GET and HEAD that an operator may open from a link or the address bar, with the secret as the password
   * of the browser's prompt. Other routes accept that login only from pages of the same origin. Any site can make the
   * browser open this route, so it must change nothing, and return only a static page or a redirect.
   */
  public static Route page(Router router, String path) {
    reading(router, path).order(AHEAD_OF_GUARD).handler(context -> context.put(BrowserLogin.PAGE, true).next());
    return reading(router, path);
  }

  /**
   * Lets probes use a path of the node's router without a credential. They get status 200 or 503, and no details.
   * Callers with a credential go on to the ordinary route of that path.
   */
  public static void probe(Router router, String path, Supplier<Future<Boolean>> isUp) {
    Handler<RoutingContext> probe = context -> isUp.get().otherwise(false).onSuccess(up -> {
      context.response().setStatusCode(up ? 200 : 503);
      context.json(JsonObject.of("status", up ? "UP" : "DOWN"));
    });
    router.putMetadata(PROBE + path, probe);
    probes(router, path, context -> Optional.of(probe));
  }

  /** Lets a probe, if there is one for the request, respond to the callers that the router's guard would reject. */
  static void probes(Router router, String path, Function<RoutingContext, Optional<Handler<RoutingContext>>> find) {
    reading(router, path).order(AHEAD_OF_GUARD).handler(context -> find.apply(context)
      .filter(probe -> Guard.isStranger(router, context))
      .ifPresentOrElse(probe -> probe.handle(context), context::next));
  }

  /** The handler that {@link #probe} has created for a path. */
  static Optional<Handler<RoutingContext>> probeAt(Router router, String path) {
    return Optional.ofNullable(router.getMetadata(PROBE + path));
  }

  /**
   * A route whose body is read with {@link Bodies} or {@code ServiceNode.serveBody}. Its requests are paused until
   * then, ahead of all other handlers of this router, so that no bytes are lost during an asynchronous step. Any other
   * reader of these requests must resume them, as a {@code BodyHandler} does.
   */
  public static Route withBody(Router router, HttpMethod method, String path) {
    if (BodyReservations.supports(path)) {
      BodyReservations.add(router, Objects.requireNonNull(method, "method"), path);
    } else {
      PausedBody.reserve(router.route(method, path), Pattern.compile(path.endsWith("*")
        ? pattern(path.substring(0, path.length() - 1)) + "(/.*)?" : pattern(path) + "/?"));
    }
    // Vert.x lets a BodyHandler or an authentication handler follow only a handler of this type
    PlatformHandler onConnectionThread = context -> PausedBody.proceed(context, context::next);
    return router.route(method, path).handler(onConnectionThread);
  }

  /**
   * A handler that responds with 400 unless the path is percent-encoded UTF-8. Vert.x Web decodes every invalid byte as
   * the same replacement character, and an unescaped byte as Latin-1, so a path parameter could name the wrong key.
   */
  public static void requireUtf8(RoutingContext context) {
    if (hasUtf8Path(context)) {
      context.next();
    }
  }

  /**
   * Like {@link #requireUtf8}, but also responds with 400 if the path ends with a slash, or has a segment that is
   * empty, {@code .} or {@code ..}. The router normalizes such paths, so {@code users/} would become the key
   * {@code users}.
   */
  public static void requirePlainPath(RoutingContext context) {
    if (ALTERED.matcher(context.request().path()).find()) {
      Statuses.fail(context, new MalformedMessageException("the path ends with a slash, or has a part that is empty,"
        + " '.' or '..': write a slash in a name as %2F, and make sure that no proxy decodes it"));
    } else {
      requireUtf8(context);
    }
  }

  /** True if the path is percent-encoded UTF-8. Otherwise, responds with 400 and returns false. */
  public static boolean hasUtf8Path(RoutingContext context) {
    String path = context.request().path();
    boolean valid = isUtf8(path);
    if (!valid) {
      Statuses.fail(context, new MalformedMessageException("the path is not percent-encoded UTF-8: percent-encode the"
        + " UTF-8 bytes of each non-ASCII character"));
    }
    return valid;
  }

  private static boolean isUtf8(String path) {
    for (int i = 0; i < path.length(); i++) {
      if (path.charAt(i) >= 0x80) {
        return false;
      }
    }
    try {
      return path.indexOf('%') < 0
        || Bodies.isUtf8(Buffer.buffer(URLDecoder.decode(path, StandardCharsets.ISO_8859_1), "ISO-8859-1"));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The value of the header {@code Allow} for a path. Routes with regular expressions are not seen. */
  public static String allowed(Router router, String path) {
    SortedSet<String> methods = new TreeSet<>();
    collect(router, "", path, methods);
    return String.join(", ", methods);
  }

  /** True if a request matches a route that was created with {@link #withBody}. */
  static boolean keepsBody(Router router, HttpMethod method, String path) {
    return router.getRoutes().stream()
      .anyMatch(route -> BodyReservations.reserves(route, method, path) || PausedBody.reserves(route, method, path));
  }

  private static void collect(Router router, String above, String path, SortedSet<String> into) {
    for (Route route : router.getRoutes()) {
      String pattern = above + pattern(Objects.requireNonNullElse(route.getPath(), "/"));
      if (route.getSubRouter() != null) {
        collect(route.getSubRouter(), pattern, path, into);
      } else if ((route.getPath() != null || !route.isRegexPath())
        && path.matches(pattern + (route.getPath() != null && route.isExactPath() ? "/?" : "(/.*)?"))) {
        Objects.requireNonNullElse(route.methods(), Set.<HttpMethod>of()).forEach(method -> into.add(method.name()));
      }
    }
  }

  private static String pattern(String path) {
    StringBuilder pattern = new StringBuilder();
    for (String part : path.split("/", -1)) {
      if (!part.isEmpty()) {
        pattern.append('/').append(part.startsWith(":") ? "[^/]+" : Pattern.quote(part));
      }
    }
    return pattern.toString();
  }
}
