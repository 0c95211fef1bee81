package io.rafty.vertx.tck;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;

public class EventBusTrial extends ClusteredEventBusTest {

  private final Managers managers = new Managers();

  @Override
  protected ClusterManager getClusterManager() {
    return managers.create();
  }
}
