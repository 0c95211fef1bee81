package io.rafty.vertx.examples.custom;

import io.rafty.vertx.log.LogConformance;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

// tag::test[]
class SqlLogTest extends LogConformance {

  private final Vertx vertx = Vertx.vertx();
  @TempDir
  private Path folder;

  @Override
  protected Log create() {
    return new SqlLog(vertx, folder.resolve("log.db").toString());
  }

  @Override
  protected Log again(Log closed) {
    return create();
  }

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }
}
// end::test[]
