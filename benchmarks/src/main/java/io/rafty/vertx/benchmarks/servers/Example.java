package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.client.TypedClient;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The key-value example of rafty-vertx.
 *
 * @param checkout the folder of the project, after its build
 * @param launcher true for {@code bin/example}, false for {@code java -jar} without any option
 */
public record Example(String name, Path checkout, Path javaHome, boolean launcher) implements Product {

  private static final String LAUNCHER = "rafty-vertx-examples/bin/example";
  private static final String JAR = "rafty-vertx-examples/target/example.jar";

  /** The example of the current folder, on the JDK of this program. */
  public static Example ours(boolean launcher) {
    return new Example(Contender.OURS, Path.of(""), Path.of(System.getProperty("java.home")), launcher);
  }

  public Example of(Baseline baseline) {
    return new Example(Baseline.NAME, baseline.folder(), javaHome, launcher);
  }

  /** The same on another JDK, whose version becomes part of the name. */
  public Example on(Path jdk) throws IOException {
    Properties release = new Properties();
    try (Reader text = Files.newBufferedReader(jdk.resolve("release"))) {
      release.load(text);
    }
    String version = release.getProperty("JAVA_VERSION", "").replaceFirst("\\D*(\\d+).*", "$1");
    return new Example(Names.ON_JAVA + version, checkout, jdk, launcher);
  }

  /** A copy in {@code folder} with class data of its own, since an archive fits only the JDK that has made it. */
  public Example trainedIn(Path folder) throws IOException, InterruptedException {
    if (!launcher) {
      return this;
    }
    Example copy = new Example(name, folder.toAbsolutePath(), javaHome, true);
    for (String file : List.of(LAUNCHER, JAR)) {
      Files.createDirectories(copy.checkout.resolve(file).getParent());
      Files.copy(checkout.resolve(file), copy.checkout.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    // if this fails, it says why, and the measurement refuses an example without class data
    new ProcessBuilder("/bin/sh", checkout.resolve("rafty-vertx/ops/src/build/class-data").toString(),
      javaHome.resolve("bin/java").toString(), copy.jar().toString(), "io.rafty.vertx.examples.TrainingRun")
      .inheritIO().start().waitFor();
    return copy;
  }

  public Path jar() {
    return checkout.resolve(JAR);
  }

  private Stream<String> program() {
    return launcher ? Stream.of(checkout.resolve(LAUNCHER).toString())
      : Stream.of(javaHome.resolve("bin/java").toString(), "-jar", jar().toString());
  }

  @Override
  public List<List<String>> commands(Setup setup) {
    return IntStream.range(0, setup.nodes()).mapToObj(number -> Stream.concat(program(), Stream.of(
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
