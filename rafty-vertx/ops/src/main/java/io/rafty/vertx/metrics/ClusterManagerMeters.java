package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.rafty.vertx.cluster.ClusterOverview;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The meters of a clustered Vert.x node, refreshed once a second. They have no tag for the node, so create them once
 * for each registry. The application adds the dependency {@code rafty-vertx-cluster} itself.
 */
public final class ClusterManagerMeters implements AutoCloseable {

  private static final long POLL_MILLIS = 1000;

  private final Vertx vertx;
  private final RaftClusterManager manager;
  private final MeterSet meters;
  private final JobMeters jobs;
  private final long timer;
  private Future<?> poll = Future.succeededFuture();
  private volatile Optional<ClusterOverview> latest = Optional.empty();
  private volatile int isolations;

  private ClusterManagerMeters(Vertx vertx, MeterRegistry registry) {
    this.vertx = vertx;
    this.manager = RaftClusterManager.of(vertx);
    this.meters = new MeterSet(registry, Tags.empty(), false);
    meters.gauge("rafty.cluster.ready", "", "1 while this node has joined, is up to date, and is not isolated",
      () -> NodeMeters.bit(latest.filter(ClusterOverview::ready).isPresent()));
    meters.total("rafty.cluster.isolations", "How often this node was isolated, or declared dead", () -> isolations);
    gauge("nodes", "Vert.x nodes in the cluster", cluster -> cluster.nodes().size());
    gauge("voters", "Nodes that vote; with fewer than three, no failure is tolerated", ClusterOverview::voters);
    gauge("addresses", "Event bus addresses that have a consumer", ClusterOverview::addresses);
    gauge("registrations", "Consumers on all nodes, without local ones", ClusterOverview::registrations);
    gauge("own.registrations", "Consumers on this node, without local ones", cluster -> cluster.nodes().stream()
      .filter(node -> node.id().equals(cluster.nodeId())).mapToInt(ClusterOverview.Node::registrations).sum());
    this.jobs = new JobMeters("rafty.cluster.job.", job -> meters.with("name", job.name()));
    this.timer = vertx.setPeriodic(1, POLL_MILLIS, due -> poll());
  }

  /**
   * Begins to measure, until the calling verticle is undeployed, or Vert.x or the result is closed.
   *
   * @throws IllegalArgumentException if the instance is not clustered by a {@link RaftClusterManager}
   */
  public static ClusterManagerMeters create(Vertx vertx, MeterRegistry registry) {
    ClusterManagerMeters made = Env.outsideRequest(() -> new ClusterManagerMeters(vertx, registry));
    // The timer ends with its context, and the gauges would show their last values for ever.
    Env.of(vertx).whenOver(made::close);
    return made;
  }

  private void gauge(String name, String description, ToDoubleFunction<ClusterOverview> value) {
    meters.gauge("rafty.cluster." + name, "", description, () -> latest.map(value::applyAsDouble).orElse(Double.NaN));
  }

  private void poll() {
    if (!poll.succeeded()) {
      latest = Optional.empty();
    }
    if (poll.isComplete()) {
      poll = manager.overview().onSuccess(cluster -> {
        isolations = cluster.isolations();
        latest = Optional.of(cluster);
      }).compose(cluster -> manager.jobMeasurements()).onSuccess(jobs::update);
    }
  }

  /** Removes all meters. From any thread. */
  @Override
  public void close() {
    vertx.cancelTimer(timer);
    jobs.close();
    meters.close();
  }
}
