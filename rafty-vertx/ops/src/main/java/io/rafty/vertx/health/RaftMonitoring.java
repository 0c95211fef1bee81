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
import io.vertx.ext.healthchecks.CheckResult;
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
   * @param probes    gets {@code /health/live} and {@code /health/ready}. On the node's router, they need no
   *                  secret, and show details only to a caller with a credential. If that port demands certificates,
   *                  pass the router of the application's own port
   * @param operators gets {@code /metrics} and {@code /health/cluster}, which should not be public
   * @return the registry behind {@code /metrics}, to which the application may add its own meters
   */
  public static MeterRegistry mount(Vertx vertx, RaftNode node, Router probes, Router operators) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RaftMeters.create(node, registry, new RaftMetersOptions().setHistograms(true));
    Routes.reading(operators, "/metrics").handler(context ->
      context.response().putHeader(HttpHeaders.CONTENT_TYPE, PROMETHEUS_TEXT).end(registry.scrape()));
    probe(probes, "/health/live", checks(vertx, PROBE_MILLIS, RaftHealth.liveness(node)));
    probe(probes, "/health/ready", checks(vertx, PROBE_MILLIS, RaftHealth.readiness(node)));
    HealthChecks cluster = checks(vertx, CLUSTER_CHECK_MILLIS, RaftHealth.cluster(node));
    Routes.reading(operators, "/health/cluster").handler(HealthCheckHandler.createWithHealthChecks(cluster));
    return registry;
  }

  private static void probe(Router router, String path, HealthChecks checks) {
    Routes.probe(router, path, () -> checks.checkStatus().map(CheckResult::getUp));
    Routes.reading(router, path).handler(HealthCheckHandler.createWithHealthChecks(checks));
  }

  private static HealthChecks checks(Vertx vertx, long timeoutMillis, Handler<Promise<Status>> procedure) {
    return HealthChecks.create(vertx).register("rafty", timeoutMillis, procedure);
  }
}
