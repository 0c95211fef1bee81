package io.rafty.vertx.benchmarks.bus;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.ConfigUtil;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;

/** A cluster manager that takes a node for dead after five seconds of silence. */
public sealed interface Manager {

  String HAZELCAST = "vertx-hazelcast";
  List<String> NAMES = List.of(Contender.OURS, HAZELCAST);

  ClusterManager spi();

  /** Whether this node decides who is a member. */
  boolean leads();

  /** What a readiness probe would answer. */
  boolean ready();

  static Manager create(String name, String address, List<String> all) {
    URI own = URI.create("http://" + address);
    return name.equals(HAZELCAST) ? Hazelcast.create(own, all) : new Raft(own, RaftClusterManager.create(
      new RaftClusterOptions().setHost(own.getHost()).setPort(own.getPort()).setPeers(all)
        .setSecurity(new SecurityOptions().setInsecure(true))));
  }

  /** With its defaults, and without a secret, like the other manager. */
  record Raft(URI own, RaftClusterManager spi) implements Manager {

    @Override
    public boolean leads() {
      return presence().getJsonArray("seats").stream().limit(1).map(JsonObject.class::cast)
        .anyMatch(seat -> seat.getString("leader").equals(own.getAuthority()));
    }

    @Override
    public boolean ready() {
      return spi.overview().await().trouble().isEmpty();
    }

    /** The question of a roll call, which Raft's event loop answers. */
    JsonObject presence() {
      try (InputStream answer = own.resolve("/presence").toURL().openStream()) {
        return Buffer.buffer(answer.readAllBytes()).toJsonObject();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** With the default configuration of vertx-hazelcast, but for discovery and times. */
  record Hazelcast(HazelcastClusterManager spi) implements Manager {

    /** Hazelcast asks for these, for its best performance. */
    static final List<String> JVM = List.of("--add-modules=java.se",
      "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED", "--add-opens=java.base/java.lang=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED", "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

    static Hazelcast create(URI own, List<String> all) {
      Config config = ConfigUtil.loadConfig().setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false")
        .setProperty("hazelcast.max.no.heartbeat.seconds", "5")
        .setProperty("hazelcast.heartbeat.interval.seconds", "1")
        .setProperty("hazelcast.merge.first.run.delay.seconds", "5")
        .setProperty("hazelcast.merge.next.run.delay.seconds", "5");
      config.getNetworkConfig().setPort(own.getPort()).setPortAutoIncrement(false).setReuseAddress(true)
        .getInterfaces().setEnabled(true).addInterface(own.getHost());
      JoinConfig join = config.getNetworkConfig().getJoin();
      join.getAutoDetectionConfig().setEnabled(false);
      join.getMulticastConfig().setEnabled(false);
      join.getTcpIpConfig().setEnabled(true).setMembers(all);
      return new Hazelcast(new HazelcastClusterManager(config));
    }

    @Override
    public boolean leads() {
      return spi.getHazelcastInstance().getCluster().getMembers().iterator().next().localMember();
    }

    @Override
    public boolean ready() {
      return spi.getHazelcastInstance().getPartitionService().isClusterSafe();
    }
  }
}
