package io.rafty.vertx.examples.release;

import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.metrics.ClusterManagerMeters;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.metrics.RaftMetersOptions;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Meters keep their names, types, units and tags, and the names that Prometheus gets. */
@Tag("full")
class ReleasedMetersTest {

  private static final Pattern FOR_PROMETHEUS = Pattern.compile("(?m)^# TYPE (\\w+) (\\w+)");
  /** The tags whose values differ from one application to the next. */
  private static final String FREE_TAGS = "node|peer|version";

  private final Listing listing = new Listing();
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  @Test
  void everyReleasedMeterIsKept(@TempDir Path folder) throws IOException {
    Vertx vertx = LoneManager.start();
    try {
      ClusterManagerMeters.create(vertx, registry);
      InProcessPeers peers = InProcessPeers.create();
      List<RaftNode> nodes = Stream.of("1", "2").map(id -> join(vertx, peers, id, folder)).toList();
      Served.until(vertx, () -> registry.getMeters().stream().anyMatch(meter -> meter.getId().getTag("peer") != null));
      Served.until(vertx, () -> registry.getMeters().stream()
        .anyMatch(meter -> meter.getId().getName().contains("certificate")));
      // waits for the end of the loop iteration in which a leader adds the meters of its follower
      nodes.forEach(node -> node.vitals().await());
      registry.getMeters().forEach(meter -> list(meter.getId()));
      FOR_PROMETHEUS.matcher(registry.scrape()).results()
        .forEach(family -> listing.add(family.group(1), "for Prometheus a " + family.group(2)));
    } finally {
      vertx.close().await();
    }
    listing.assertKeeps("meters.txt");
  }

  private RaftNode join(Vertx vertx, InProcessPeers peers, String id, Path folder) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId(id).setPort(0).setAddress("node:" + id)
      .setDataFolder(folder.resolve(id).toString()), KeyValueStateMachine.create()).peers(peers);
    vertx.deployVerticle(server).await();
    RaftNode node = server.node();
    // only a server with a certificate has a meter for its expiry
    ((LocalNode) node).certificate(Integer.MAX_VALUE, false, "");
    peers.register("node:" + id, node);
    RaftMeters.create(withEveryKindOfRequest(node), registry, new RaftMetersOptions().setHistograms(true));
    Served.until(vertx, () -> node.state().leaderId().isPresent());
    return node;
  }

  /** The timer of a kind and an outcome exists only after such a request, so this node reports one of each. */
  private static RaftNode withEveryKindOfRequest(RaftNode node) {
    return (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, args) -> {
        if (args != null && args[0] instanceof RaftMeasurements measurements) {
          for (RaftMeasurements.RequestKind kind : RaftMeasurements.RequestKind.values()) {
            for (RaftMeasurements.Outcome outcome : RaftMeasurements.Outcome.values()) {
              measurements.requestEnded(kind, outcome, 1);
            }
          }
        }
        return method.invoke(node, args);
      });
  }

  private void list(Meter.Id meter) {
    listing.add(meter.getName(), "type " + meter.getType().name().toLowerCase(Locale.ROOT));
    if (meter.getBaseUnit() != null) {
      listing.add(meter.getName(), "unit " + meter.getBaseUnit());
    }
    meter.getTags().forEach(tag -> listing.add(meter.getName(), "tag " + tag.getKey()
      + (tag.getKey().matches(FREE_TAGS) ? "" : " = " + tag.getValue())));
  }
}
