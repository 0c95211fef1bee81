package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The methods and paths of a router whose bodies {@link PausedBody} keeps. They share a single route at the front of
 * the router, because Vert.x compares each request with every route, and runs a regular expression for each route that
 * has a path parameter.
 */
public final class BodyReservations implements Handler<RoutingContext> {

  private static final String KEY = BodyReservations.class.getName();

  /** An application may add routes while the router serves requests on other threads. */
  private final Map<HttpMethod, List<PathTemplate>> paths = new ConcurrentHashMap<>();

  private BodyReservations() {
  }

  /** True if {@link #add} accepts the path of a route: each segment is plain text or a single parameter. */
  public static boolean supports(String path) {
    return PathTemplate.supports(path);
  }

  /** Keeps the bodies of the requests that match a method and a {@linkplain #supports supported} path. */
  public static void add(Router router, HttpMethod method, String path) {
    of(router).paths.computeIfAbsent(method, first -> new CopyOnWriteArrayList<>()).add(new PathTemplate(path));
  }

  /** True if this is the shared route of its router, and keeps the body of such a request. */
  public static boolean reserves(Route route, HttpMethod method, String path) {
    Object metadata = route.getMetadata(KEY);
    return metadata instanceof BodyReservations reservations && reservations.contains(method, path);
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
    boolean reserved;
    try {
      reserved = matchAndSetParameters(context);
    } catch (IllegalArgumentException invalidEscape) {
      // otherwise, the first handler that reads the path or the query would throw, and cause status 500
      context.fail(400, invalidEscape);
      return;
    }
    if (reserved) {
      PausedBody.pause(context);
    } else {
      context.next();
    }
  }

  /**
   * True if the body of the request must be kept. Also sets the parameters of each matching path, as a route with that
   * path would. Applications may rely on them in a handler that has no path, for example to authorize a put by its key.
   */
  private boolean matchAndSetParameters(RoutingContext context) {
    String path = context.normalizedPath();
    int start = mountPointLength(context);
    boolean reserved = false;
    for (PathTemplate template : templates(context.request().method())) {
      if (template.matches(path, start)) {
        template.setParameters(context, path, start);
        reserved = true;
      }
    }
    return reserved;
  }

  /** The length of the part of the path that belongs to the parent routers, without its last slash. */
  public static int mountPointLength(RoutingContext context) {
    String mountPoint = context.mountPoint();
    return mountPoint == null ? 0 : mountPoint.length() - (mountPoint.endsWith("/") ? 1 : 0);
  }

  private boolean contains(HttpMethod method, String path) {
    return templates(method).stream().anyMatch(template -> template.matches(path, 0));
  }

  private List<PathTemplate> templates(HttpMethod method) {
    return paths.getOrDefault(method, List.of());
  }
}
