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
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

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
    Resolver decimal = new Resolver() {
      @Override
      public Tag resolve(NodeId kind, String text, boolean plain) { // else 0600 would be 384, and 10:00 would be 600
        return super.resolve(kind, text, plain && !String.valueOf(text).matches("[-+]?(0[\\d_]+|[\\d_]+:.*)"));
      }
    };
    DumperOptions unused = new DumperOptions();
    Yaml yaml = new Yaml(new SafeConstructor(strict), new Representer(unused), unused, strict, decimal);
    return vertx.fileSystem().readFile(path).map(file -> WrittenText.ofFile(path, file.getBytes()))
      .map(text -> new RaftOptions(WrittenJson.ofParsed(path, yaml.load(text))));
    // end::file[]
  }
}
