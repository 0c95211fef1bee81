package io.rafty.vertx.metrics;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.Manual;
import io.rafty.vertx.cluster.ManagedNodes;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.health.ClusterManagerHealth;
import io.rafty.vertx.shared.PeriodicJob;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.healthchecks.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The meters and the health check of a cluster manager. */
class ClusterManagerMetersTest {

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  private final MeterRegistry registry = new SimpleMeterRegistry();

  private void shows(String gauge, double value) {
    until(gauge + " is " + value, () -> registry.get("rafty.cluster." + gauge).gauge().value() == value);
  }

  private static Status health(Vertx node) {
    return await(Future.future(ClusterManagerHealth.readiness(node)));
  }

  @Test
  @Tag("full")
  void aNodeIsReadyExceptWhileItIsIsolatedAndAfterItHasLeft() throws IOException {
    RaftClusterOptions options = ManagedNodes.loopback(2).setNodeTimeout(1000);
    Vertx first = nodes.start(options);
    Vertx second = nodes.start(options);
    Stream.of(first, second, second).forEach(node -> await(node.eventBus().consumer("news", any -> { }).completion()));
    await(second.eventBus().localConsumer("local", any -> { }).completion());
    until("both vote", () -> ManagedNodes.overview(second).voters() == 2);
    ClusterManagerMeters.create(second, registry);
    Map.of("ready", 1, "nodes", 2, "voters", 2, "addresses", 1, "registrations", 3, "own.registrations", 2)
      .forEach(this::shows);

    ManagedNodes.whileFrozen(first, () -> {
      until("it is down", () -> !health(second).isOk());
      shows("ready", 0);
      until("it says why", () -> health(second).getData().getString("reason", "").contains("cannot reach a quorum"));
    });
    until("this is counted", () -> registry.get("rafty.cluster.isolations").functionCounter().count() > 0);
    until("it is up", () -> health(second).isOk());

    await(second.close());
    assertFalse(health(second).isOk());
    assertEquals("this node has left the cluster", health(second).getData().getString("reason"));
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  @Tag("full")
  void aJobHasMetersUntilItIsClosed() throws IOException {
    Vertx vertx = nodes.start(ManagedNodes.loopback(1));
    ClusterManagerMeters.create(vertx, registry);
    PeriodicJob job = RaftClusterManager.of(vertx).every("report", Duration.ofDays(1),
      run -> Future.failedFuture("failed"));
    until("the job has all its meters", () -> registry.find("rafty.cluster.job.blocked.threads").gauge() != null);

    shows("job.failing", 1);
    assertEquals(1, registry.get("rafty.cluster.job.failures").tag("name", "report").functionCounter().count());

    await(job.close());
    until("the meters are gone", () -> registry.find("rafty.cluster.job.failing").gauge() == null);
  }

  @Test
  void theManualHasATableOfThem() throws IOException {
    Vertx vertx = nodes.start(ManagedNodes.loopback(1));
    RaftClusterManager.of(vertx).every("report", Duration.ofDays(1), run -> Future.succeededFuture());
    ClusterManagerMeters.create(vertx, registry);
    until("the job has all its meters", () -> registry.find("rafty.cluster.job.blocked.threads").gauge() != null);
    Manual.says("monitoring.adoc", "cluster-meters", registry.getMeters().stream().map(Meter::getId)
      .map(id -> "| `" + id.getName() + "` | " + id.getDescription() + "\n").sorted()
      .collect(Collectors.joining("", "[cols=\"2,3\"]\n|===\n| Meter | Description\n\n", "|===\n")));
  }

  @Test
  void anInstanceThatIsNotClusteredIsRefused() {
    Vertx plain = Vertx.vertx();
    assertTrue(assertThrows(IllegalArgumentException.class, () -> ClusterManagerMeters.create(plain, registry))
      .getMessage().contains("buildClustered"));
    await(plain.close());
  }
}
