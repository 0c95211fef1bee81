package io.rafty.vertx.tck;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.FaultToleranceTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

public class FaultToleranceTrial extends FaultToleranceTest {

  private final Managers managers = new Managers();

  @Override
  protected ClusterManager getClusterManager() {
    return managers.create();
  }

  /** Other processes get their managers from the ServiceLoader, and their options from a file. */
  @Override
  protected List<String> getExternalNodeSystemProperties() {
    try {
      Path file = Files.writeString(Path.of("target", "rafty-cluster.json"), managers.options().toJson().encode());
      return List.of("-Drafty.cluster.config=" + file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
