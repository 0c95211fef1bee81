package io.rafty.vertx.examples.rocks;

import io.rafty.vertx.RaftOptions;
import io.vertx.core.Vertx;
import java.nio.file.Path;

/** Starts the example on RocksDB for the tests of other packages. */
public final class Stores {

  private Stores() {
  }

  public static void serve(Vertx vertx, RaftOptions options) {
    vertx.deployVerticle(StoreServer.create(vertx, options, Path.of(options.getDataFolder()))).await();
  }
}
