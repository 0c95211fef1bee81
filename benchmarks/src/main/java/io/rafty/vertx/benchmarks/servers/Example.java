package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.client.TypedClient;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The key-value example of rafty-vertx.
 *
 * @param program the command line before the example's arguments
 */
public record Example(List<String> program) implements Product {

  public static final Path JAR = Path.of("rafty-vertx-examples", "target", "example.jar");

  public static Example byLauncher() {
    return new Example(List.of("rafty-vertx-examples/bin/example"));
  }

  /** Without any option for the JVM. */
  public static Example byJava() {
    return new Example(List.of(Child.JAVA, "-jar", JAR.toString()));
  }

  @Override
  public String name() {
    return Contender.OURS;
  }

  @Override
  public List<List<String>> commands(Setup setup) {
    return IntStream.range(0, setup.nodes()).mapToObj(number -> Stream.concat(program.stream(), Stream.of(
      "--id", Setup.id(number), "--host", Setup.HOST, "--port", setup.ports().get(number).toString(),
      "--peers", String.join(",", setup.addresses()), "--data", setup.folderOf(number).toString())).toList()).toList();
  }

  @Override
  public HttpCall put(String key) {
    return new HttpCall("PUT", "/kv/" + key, VALUE);
  }

  @Override
  public boolean leads(int port) throws IOException {
    return new JsonObject(new HttpCall("GET", "/status", "").send(port)).getString("role").equals("LEADER");
  }

  /** Puts through a {@link RaftClient} with default options, which lasts as long as the process. */
  public static Request client(Setup setup) {
    TypedClient<KvCommand, KvResult> client = RaftClient.create(Vertx.vertx(),
      new RaftClientOptions().setServers(setup.addresses())).typed(KvCommand.CODEC, KvResult.CODEC);
    Buffer value = Buffer.buffer(VALUE);
    AtomicInteger made = new AtomicInteger();
    return answer -> client.request(KvCommand.put(KEYS.get(made.getAndIncrement() % KEYS.size()), value, KvCommand.ANY))
      .onComplete(result -> answer.answered(), answer::failed);
  }
}
