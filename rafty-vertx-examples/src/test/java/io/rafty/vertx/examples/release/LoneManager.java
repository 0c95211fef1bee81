package io.rafty.vertx.examples.release;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.Vertx;
import java.io.IOException;

/** A clustered Vert.x instance that looks for no other node. */
final class LoneManager {

  private LoneManager() {
  }

  static Vertx start() throws IOException {
    return Vertx.builder().withClusterManager(RaftClusterManager.create(new RaftClusterOptions()
      .setPort(FreePorts.take(1).get(0)).setLoopbackPorts(1).setJoinTimeout(Served.HANGS))).buildClustered().await();
  }
}
