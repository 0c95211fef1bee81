package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.input.WrittenJson;
import io.rafty.vertx.input.WrittenText;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** The ways to give options to a server. */
final class OptionsInUse {

  private OptionsInUse() {
  }

  static RaftOptions fluent() {
    // tag::fluent[]
    RaftOptions options = new RaftOptions().setNodeId("1").setPort(8081)
      .setPeers(List.of("localhost:8081", "localhost:8082", "localhost:8083"));
    // end::fluent[]
    return options;
  }

  static RaftOptions bounded() {
    return new RaftOptions().setNodeId("1").setMemoryBudget(64L << 20);
  }

  static Future<String> deployed(Vertx vertx, StateMachine machine, JsonObject config) {
    // tag::deployment[]
    return vertx.deployVerticle(RaftVerticle.create(machine), new DeploymentOptions().setConfig(config));
    // end::deployment[]
  }

  static Future<RaftOptions> read(Vertx vertx, String path) {
    // tag::file[]
    LoaderOptions strict = new LoaderOptions();
    strict.setAllowDuplicateKeys(false);
    return vertx.fileSystem().readFile(path).map(file -> WrittenText.ofFile(path, file.getBytes()))
      .map(text -> new RaftOptions(WrittenJson.ofParsed(path, new Yaml(strict).load(text))));
    // end::file[]
  }
}
