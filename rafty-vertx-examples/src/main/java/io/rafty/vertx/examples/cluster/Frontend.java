package io.rafty.vertx.examples.cluster;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.health.ClusterManagerHealth;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.metrics.ClusterManagerMeters;
import io.rafty.vertx.page.ClusterManagerPage;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import java.util.Locale;

/** Passes {@code GET /hello/NAME} to the {@link Greeter} of any node. Also serves probes, Prometheus and the page. */
final class Frontend extends VerticleBase {

  private static final int SPARE_PORTS = 15;

  private final String host = System.getenv().getOrDefault("HTTP_HOST", "localhost");
  private final int firstPort = Integer.parseInt(System.getenv().getOrDefault("HTTP_PORT", "8080"));

  @Override
  public Future<?> start() {
    Router router = Router.router(vertx);
    router.get("/hello/:name").handler(request ->
      vertx.eventBus().request(Greeter.ADDRESS, request.pathParam("name")).onComplete(
        reply -> text(request, 200, reply.body() + "\n"), failure -> text(request, 503, failure.getMessage() + "\n")));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Routes.reading(router, "/metrics").handler(request -> text(request, 200, registry.scrape()));
    // tag::monitoring[]
    Routes.reading(router, "/health/ready").handler(HealthCheckHandler.create(vertx)
      .register("cluster", ClusterManagerHealth.readiness(vertx)));
    ClusterManagerMeters.create(vertx, registry);
    ClusterManagerPage.create(vertx).mount(router, "/cluster");
    // end::monitoring[]
    return listen(router, firstPort).onSuccess(server -> System.out.printf(Locale.ROOT,
      "Try http://%1$s:%2$s/hello/Ann and http://%1$s:%2$s/cluster/%n", host, server.actualPort()));
  }

  private static void text(RoutingContext request, int status, String body) {
    request.response().setStatusCode(status).putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8").end(body);
  }

  /** A second process on the same machine takes the next port. */
  private Future<HttpServer> listen(Router router, int port) {
    return vertx.createHttpServer().requestHandler(router).listen(port, host)
      .recover(failure -> port < firstPort + SPARE_PORTS ? listen(router, port + 1) : Future.failedFuture(failure));
  }
}
