package io.rafty.vertx.testkit;

import io.vertx.core.Vertx;
import java.nio.file.Path;

/** The resources that a simulated server passes to the state machine factory each time it starts. */
public final class TestServer {

  private final String id;
  private final Path folder;
  private final Vertx vertx;

  TestServer(String id, Path folder, Vertx vertx) {
    this.id = id;
    this.folder = folder;
    this.vertx = vertx;
  }

  /** {@code s1}, {@code s2} and so on; {@code replay1} and so on for instances that run outside the cluster. */
  public String id() {
    return id;
  }

  /**
   * A real folder that only this server uses. It starts empty, survives crashes, and is deleted after the test.
   *
   * <p>At a crash, the kit closes a {@code DiskStateMachine} or an {@code AutoCloseable}, and then resets the folder to
   * its contents before the close.
   */
  public Path folder() {
    return folder;
  }

  /**
   * A real Vert.x, for {@code executeBlocking}. The state machine is called on one of its event loops.
   *
   * <p>Its Futures may complete on any thread. Simulated time stands still until they do.
   */
  public Vertx vertx() {
    return vertx;
  }
}
