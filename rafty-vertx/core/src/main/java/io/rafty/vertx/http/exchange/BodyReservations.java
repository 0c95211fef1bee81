package io.rafty.vertx.http.exchange;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/**
 * The methods and paths of a router whose bodies {@link PausedBody} keeps. They share a single route at the front of
 * the router, because Vert.x compares each request with every route, and runs a regular expression and parses the query
 * for each route that has a path parameter.
 */
public final class BodyReservations implements Handler<RoutingContext> {

  private static final String KEY = BodyReservations.class.getName();
  private static final Pattern PLAIN_PATH = Pattern.compile("(/([\\w.~-]+|:\\w+))++");

  /** The segments of each path. An application may add routes while the router serves requests on other threads. */
  private final Map<HttpMethod, List<String[]>> paths = new ConcurrentHashMap<>();

  private BodyReservations() {
  }

  /** True if {@link #add} accepts the path of a route: each segment is plain text or a single parameter. */
  public static boolean supports(String path) {
    return PLAIN_PATH.matcher(path).matches();
  }

  /** Keeps the bodies of the requests that match a method and a {@linkplain #supports supported} path. */
  public static void add(Router router, HttpMethod method, String path) {
    of(router).paths.computeIfAbsent(method, first -> new CopyOnWriteArrayList<>()).add(path.substring(1).split("/"));
  }

  /** True if this is the shared route of its router, and keeps the body of such a request. */
  public static boolean reserves(Route route, HttpMethod method, String path) {
    Object metadata = route.getMetadata(KEY);
    return metadata instanceof BodyReservations reservations && reservations.contains(method, path, 0);
  }

  /** The reservations belong to the route, so that they disappear with it if the application clears the router. */
  private static BodyReservations of(Router router) {
    for (Route route : router.getRoutes()) {
      Object metadata = route.getMetadata(KEY);
      if (metadata instanceof BodyReservations existing) {
        return existing;
      }
    }
    BodyReservations created = new BodyReservations();
    PausedBody.moveToFront(router.route()).putMetadata(KEY, created).handler(created);
    return created;
  }

  @Override
  public void handle(RoutingContext context) {
    if (isReserved(context)) {
      PausedBody.pause(context);
    } else {
      context.next();
    }
  }

  private boolean isReserved(RoutingContext context) {
    try {
      return contains(context.request().method(), context.normalizedPath(), mountPointLength(context));
    } catch (IllegalArgumentException invalidEscape) {
      // the router responds with 400 when it reaches a route that has a path
      return false;
    }
  }

  /** The length of the part of the path that belongs to the parent routers, without its last slash. */
  static int mountPointLength(RoutingContext context) {
    String mountPoint = context.mountPoint();
    return mountPoint == null ? 0 : mountPoint.length() - (mountPoint.endsWith("/") ? 1 : 0);
  }

  private boolean contains(HttpMethod method, String path, int start) {
    for (String[] segments : paths.getOrDefault(method, List.of())) {
      if (matches(segments, path, start)) {
        return true;
      }
    }
    return false;
  }

  /** Matches as Vert.x does: a parameter is never empty, and a trailing slash is ignored. */
  private static boolean matches(String[] segments, String path, int start) {
    int position = start;
    for (String segment : segments) {
      if (!path.startsWith("/", position)) {
        return false;
      }
      int from = position + 1;
      int slash = path.indexOf('/', from);
      position = slash < 0 ? path.length() : slash;
      boolean matches = segment.startsWith(":") ? position > from
        : position - from == segment.length() && path.startsWith(segment, from);
      if (!matches) {
        return false;
      }
    }
    return position >= path.length() - 1;
  }
}
