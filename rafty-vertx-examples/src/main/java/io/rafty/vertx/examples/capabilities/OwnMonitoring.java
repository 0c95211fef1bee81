package io.rafty.vertx.examples.capabilities;

import io.micrometer.core.instrument.MeterRegistry;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.health.RaftHealth;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.vertx.core.Vertx;
import io.vertx.ext.healthchecks.CheckResult;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;

/** Health checks and meters for an application that has its own paths and registry. */
final class OwnMonitoring {

  private OwnMonitoring() {
  }

  static void mount(Vertx vertx, Router router, RaftNode node, MeterRegistry registry) {
    // tag::meters[]
    RaftMeters.create(node, registry, new RaftMetersOptions().setHistograms(true));
    // end::meters[]
    // tag::health[]
    HealthChecks live = HealthChecks.create(vertx).register("rafty", RaftHealth.liveness(node));
    HealthChecks ready = HealthChecks.create(vertx).register("rafty", RaftHealth.readiness(node));
    HealthChecks cluster = HealthChecks.create(vertx).register("rafty", 5_000, RaftHealth.cluster(node));
    // on the node's router, this lets probes without a secret see the status, but no details
    Routes.probe(router, "/health/live", () -> live.checkStatus().map(CheckResult::getUp));
    Routes.probe(router, "/health/ready", () -> ready.checkStatus().map(CheckResult::getUp));
    Routes.reading(router, "/health/live").handler(HealthCheckHandler.createWithHealthChecks(live));
    Routes.reading(router, "/health/ready").handler(HealthCheckHandler.createWithHealthChecks(ready));
    Routes.reading(router, "/health/cluster").handler(HealthCheckHandler.createWithHealthChecks(cluster));
    // end::health[]
  }
}
