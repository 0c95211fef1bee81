package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.spi.Log;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class FileLogConformanceTest extends LogConformance {

  private Vertx vertx;

  @TempDir
  private Path folder;

  @BeforeEach
  void startVertx() {
    vertx = Vertx.vertx();
  }

  @AfterEach
  void stopVertx() throws Exception {
    await(vertx.close());
  }

  @Override
  protected Log create() {
    return FileLog.create(vertx, folder.resolve("log").toString(), 4096);
  }

  @Override
  protected Log again(Log closed) {
    return create();
  }
}
