package io.rafty.vertx.tck;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.ha.ComplexHATest;

public class ComplexHaTrial extends ComplexHATest {

  private final Managers managers = new Managers();

  @Override
  protected ClusterManager getClusterManager() {
    return managers.create();
  }
}
