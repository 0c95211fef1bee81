package io.rafty.vertx.examples.cluster;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.health.ClusterManagerHealth;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.metrics.ClusterManagerMeters;
import io.rafty.vertx.page.ClusterManagerPage;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;

/** Passes {@code GET /hello/NAME} to the {@link Greeter} of any node. Also serves probes, Prometheus and the page. */
final class Frontend extends VerticleBase {

  private static final int SPARE_PORTS = 15;
  private static final int ATTEMPTS = 4;
  private static final long ATTEMPT_MILLIS = 1_000;

  private final Settings variables = Settings.of(System.getenv());
  private final String host = variables.text("HTTP_HOST").orElse("localhost");
  private final int firstPort =
    (int) Settings.whole("HTTP_PORT", variables.text("HTTP_PORT").orElse("8080"), 0, 65_535);

  @Override
  public Future<?> start() {
    Router router = Router.router(vertx);
    router.get("/hello/:name").handler(Routes::requireUtf8).handler(request ->
      greet(vertx, request.pathParam("name"), ATTEMPTS).onComplete((reply, failure) -> {
        request.response().setStatusCode(failure == null ? 200 : 503);
        Bodies.answerText(request, (failure == null ? reply.body() : failure.getMessage()) + "\n");
      }));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Routes.reading(router, "/metrics").handler(request -> Bodies.answerText(request, registry.scrape()));
    // tag::monitoring[]
    Routes.reading(router, "/health/ready").handler(HealthCheckHandler.create(vertx)
      .register("cluster", ClusterManagerHealth.readiness(vertx)));
    ClusterManagerMeters.create(vertx, registry);
    ClusterManagerPage.create(vertx).operators(this::hasOperatorToken).mount(router, "/cluster");
    // end::monitoring[]
    return listen(router, firstPort).onSuccess(server -> System.out.printf(Locale.ROOT,
      "Try http://%1$s:%2$s/hello/Ann and http://%1$s:%2$s/cluster/%n", host, server.actualPort()));
  }

  /**
   * A message to a node that is closing can be lost, and the default timeout would keep the caller waiting for 30 s.
   * The next attempt goes to another node. Repeat only requests that do no harm if they are handled twice.
   */
  static Future<Message<String>> greet(Vertx vertx, String name, int attempts) {
    return vertx.eventBus().<String>request(Greeter.ADDRESS, name, new DeliveryOptions().setSendTimeout(ATTEMPT_MILLIS))
      .recover(failure -> attempts > 1 ? greet(vertx, name, attempts - 1) : Future.failedFuture(failure));
  }

  /** Without the variable, nobody may declare nodes dead. */
  private boolean hasOperatorToken(RoutingContext request) {
    byte[] sent = String.valueOf(request.request().getHeader("Authorization")).getBytes(StandardCharsets.UTF_8);
    return variables.text("OPERATOR_TOKEN")
      .filter(token -> MessageDigest.isEqual(sent, ("Bearer " + token).getBytes(StandardCharsets.UTF_8))).isPresent();
  }

  /** A second process on the same machine takes the next port. */
  private Future<HttpServer> listen(Router router, int port) {
    return vertx.createHttpServer().requestHandler(router).listen(port, host)
      .recover(failure -> port < firstPort + SPARE_PORTS ? listen(router, port + 1) : Future.failedFuture(failure));
  }
}
