package io.rafty.vertx.http.exchange;

import io.vertx.ext.web.Router;

/** Marks the router that {@code RaftVerticle.mountOn} puts on an HTTP server whose TLS options it cannot see. */
public final class MountedRouter {

  private static final String KEY = "io.rafty.vertx.mounted";

  private MountedRouter() {
  }

  /** Must be called before the routes for servers are added. */
  public static void mark(Router router) {
    router.putMetadata(KEY, true);
  }

  public static boolean is(Router router) {
    return router.getMetadata(KEY) != null;
  }
}
