package io.rafty.vertx.sim.transport;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The router of a process, behind a {@link Facade}: it matches only exact paths, and keeps only the last handler of
 * each path.
 */
final class Routes {

  private final Map<String, Handler<RoutingContext>> handlers = new HashMap<>();

  Router facade() {
    return Facade.of(Router.class, this, Meter.NONE);
  }

  Handler<RoutingContext> at(String path) {
    return Objects.requireNonNull(handlers.get(path), () -> "no route is mounted at " + path);
  }

  public Object getMetadata(String key) {
    return null;
  }

  public List<Route> getRoutes() {
    return List.of();
  }

  /** A route without a path is never called. */
  public Route route() {
    return route("");
  }

  public Route route(HttpMethod method, String path) {
    return route(path);
  }

  public Route route(String path) {
    return Facade.of(Route.class, new Object() {
      public void order(int order) {
      }

      public void putMetadata(String key, Object value) {
      }

      public void handler(Handler<RoutingContext> handler) {
        handlers.put(path, handler);
      }
    }, Meter.NONE);
  }
}
