package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A verticle is deployed a second time. */
class RedeployedVerticleTest {

  private final Vertx vertx = Vertx.vertx();
  private final RaftVerticle server = RaftVerticle.create(KeyValueStateMachine.create());

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private JsonObject config(String id) {
    return new RaftOptions().setNodeId(id).setHost("127.0.0.1").setPort(0)
      .setDataFolder(folder.resolve(id).toString()).toJson();
  }

  private String deploy(JsonObject config) {
    return await(vertx.deployVerticle(server, new DeploymentOptions().setConfig(config)));
  }

  @Test
  void aFailedDeploymentCanBeRepeatedWithOtherOptions() {
    assertThrows(Exception.class, () -> deploy(config("a").put("host", "host.invalid")));
    deploy(config("b"));
    assertEquals("b", server.node().state().id());
  }

  /** Otherwise its log would be applied to a state that contains it already. */
  @Test
  void aServerThatHasRunIsNotDeployedAgain() {
    await(vertx.undeploy(deploy(config("a"))));
    assertThrows(IllegalStateException.class, () -> deploy(config("a")));
  }
}
