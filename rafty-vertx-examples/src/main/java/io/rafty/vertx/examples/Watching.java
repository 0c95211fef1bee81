package io.rafty.vertx.examples;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.health.RaftHealth;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;

/** Serves Prometheus and load balancers: {@code /metrics}, and the checks under {@code /health}. */
final class Watching {

  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

  private Watching() {
  }

  static void mount(Vertx vertx, Router router, RaftNode node) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    // tag::meters[]
    RaftMeters.create(node, registry, new RaftMetersOptions().setHistograms(true));
    // end::meters[]
    Routes.reading(router, "/metrics").handler(context ->
      context.response().putHeader(HttpHeaders.CONTENT_TYPE, PROMETHEUS_TEXT).end(registry.scrape()));
    // tag::health[]
    HealthChecks live = HealthChecks.create(vertx).register("rafty", RaftHealth.liveness(node));
    HealthChecks ready = HealthChecks.create(vertx).register("rafty", RaftHealth.readiness(node));
    HealthChecks cluster = HealthChecks.create(vertx).register("rafty", 5_000, RaftHealth.cluster(node));
    Routes.reading(router, "/health/live").handler(HealthCheckHandler.createWithHealthChecks(live));
    Routes.reading(router, "/health/ready").handler(HealthCheckHandler.createWithHealthChecks(ready));
    Routes.reading(router, "/health/cluster").handler(HealthCheckHandler.createWithHealthChecks(cluster));
    // end::health[]
  }
}
