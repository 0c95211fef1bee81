package io.rafty.vertx.tck;

import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import java.util.UUID;

/** The managers of one test: default options, but a name and ports of their own. Each takes the first free port. */
final class Managers {

  /** Below the ports of other tests, and apart from most other runs on this machine. */
  private static final int FIRST_PORT = 12_000
    + (int) (ProcessHandle.current().pid() % 400) * RaftClusterOptions.DEFAULT_LOOPBACK_PORTS;

  private final String clusterName = UUID.randomUUID().toString();

  RaftClusterOptions options() {
    return new RaftClusterOptions().setClusterName(clusterName).setPort(FIRST_PORT);
  }

  ClusterManager create() {
    return RaftClusterManager.create(options());
  }
}
