package bookings;

import io.micrometer.core.instrument.MeterRegistry;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.health.RaftHealth;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.ext.healthchecks.Status;
import jakarta.validation.Validator;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/** The beans of the node, its probes and its meters. */
@Configuration
class RaftConfiguration {

  private static final long PROBE_SECONDS = 5;

  @Bean
  Service<Bookings.Hotel, Void> service(Validator validator) {
    return Bookings.service(validator);
  }

  // tag::beans[]
  @Bean
  RaftServer raftServer(ConfigurableEnvironment environment, Service<Bookings.Hotel, Void> service) {
    return new RaftServer(RaftVerticle.create(RaftProperties.read(environment), service.newMachine()));
  }

  @Bean
  ServiceNode<Void> bookings(Service<Bookings.Hotel, Void> service, RaftServer server) {
    return service.on(server.node());
  }
  // end::beans[]

  // tag::monitoring[]
  @Bean
  RaftMeters raftMeters(RaftServer server, MeterRegistry registry) {
    return RaftMeters.create(server.node(), registry);
  }

  @Bean
  HealthIndicator raftLiveness(RaftServer server) {
    return indicator(RaftHealth.liveness(server.node()));
  }

  @Bean
  HealthIndicator raftReadiness(RaftServer server) {
    return indicator(RaftHealth.readiness(server.node()));
  }
  // end::monitoring[]

  /** The details are meant for operators, because they may name the data folder. Actuator hides them by default. */
  private static HealthIndicator indicator(Handler<Promise<Status>> check) {
    return () -> Future.future(check).timeout(PROBE_SECONDS, TimeUnit.SECONDS)
      .map(status -> (status.isOk() ? Health.up() : Health.down()).withDetails(status.getData().getMap()))
      .otherwise(failure -> Health.down().withException(failure)).await().build();
  }
}
