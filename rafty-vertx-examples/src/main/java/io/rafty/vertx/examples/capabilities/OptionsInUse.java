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

  // tag::file[]
  static Future<RaftOptions> read(Vertx vertx, String path) {
    LoaderOptions strict = new LoaderOptions();
    strict.setAllowDuplicateKeys(false);
    Resolver decimal = new Resolver() {
      @Override
      public Tag resolve(NodeId kind, String text, boolean plain) {
        // YAML 1.1 would read 0600 as 384 (octal), and 10:00 as 600 (base 60)
        boolean ambiguous = String.valueOf(text).matches("[-+]?(0[\\d_]+|[\\d_]+:.*)");
        return super.resolve(kind, text, plain && !ambiguous);
      }
    };
    DumperOptions unused = new DumperOptions();
    Yaml yaml = new Yaml(new SafeConstructor(strict), new Representer(unused), unused, strict, decimal);
    return vertx.fileSystem().readFile(path).map(file -> WrittenText.ofFile(path, file.getBytes()))
      .map(text -> new RaftOptions(WrittenJson.ofParsed(path, yaml.load(text))));
  }
  // end::file[]
}
