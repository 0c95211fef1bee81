package io.rafty.vertx.tck;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.NodeInfoTest;

public class NodeInfoTrial extends NodeInfoTest {

  private final Managers managers = new Managers();

  @Override
  protected ClusterManager getClusterManager() {
    return managers.create();
  }
}
