package io.rafty.vertx.cluster.internal.provider;

import io.rafty.vertx.cluster.RaftClusterManager;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxThreadFactory;

/**
 * Registers the cluster manager with Vert.x 5, without breaking Vert.x 4. Every Vert.x instance creates all providers
 * on the class path, clustered or not, and the manager itself cannot even be loaded with Vert.x 4.
 *
 * <p>Vert.x 4 calls another {@code init}, whose parameter is of a class that Vert.x 5 lacks. This class inherits that
 * method from {@link VertxThreadFactory}, where it installs the default factory unless one is set.
 */
public final class ManagerProvider implements VertxThreadFactory {

  @Override
  public void init(VertxBootstrap bootstrap) {
    new RaftClusterManager().init(bootstrap);
  }
}
