package io.rafty.vertx.health;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;

/**
 * Serves the probes and the Prometheus metrics of a node, at the paths that the Helm chart and the alert rules expect.
 * It needs {@code vertx-health-check} and {@code micrometer-registry-prometheus} among the application's dependencies.
 * For other paths or another registry, use {@link RaftHealth} and {@link RaftMeters} directly.
 */
public final class RaftMonitoring {

  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
  private static final long PROBE_MILLIS = 1_000;
  private static final long CLUSTER_CHECK_MILLIS = 5_000;

  private RaftMonitoring() {
  }

  /**
   * Adds the routes. Call it once for a node, usually in {@link io.rafty.vertx.RaftVerticle#routes}. The two routers
   * may be the same.
   *
   * @param probes    gets {@code /health/live} and {@code /health/ready}. Pass the router of the application's own
   *                  port, because a probe cannot send a secret or a certificate
   * @param operators gets {@code /metrics} and {@code /health/cluster}, which should not be public
   * @return the registry behind {@code /metrics}, to which the application may add its own meters
   */
  public static MeterRegistry mount(Vertx vertx, RaftNode node, Router probes, Router operators) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RaftMeters.create(node, registry, new RaftMetersOptions().setHistograms(true));
    Routes.reading(operators, "/metrics").handler(context ->
      context.response().putHeader(HttpHeaders.CONTENT_TYPE, PROMETHEUS_TEXT).end(registry.scrape()));
    Routes.reading(probes, "/health/live").handler(check(vertx, PROBE_MILLIS, RaftHealth.liveness(node)));
    Routes.reading(probes, "/health/ready").handler(check(vertx, PROBE_MILLIS, RaftHealth.readiness(node)));
    Routes.reading(operators, "/health/cluster").handler(check(vertx, CLUSTER_CHECK_MILLIS, RaftHealth.cluster(node)));
    return registry;
  }

  private static HealthCheckHandler check(Vertx vertx, long timeoutMillis, Handler<Promise<Status>> procedure) {
    HealthChecks checks = HealthChecks.create(vertx).register("rafty", timeoutMillis, procedure);
    return HealthCheckHandler.createWithHealthChecks(checks);
  }
}
