package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs programs on the module path. It uses each JDK in {@code -Drafty.jdks=FOLDER,FOLDER}, or by default the JDK that
 * runs the test.
 */
@DisabledOnOs(OS.WINDOWS)
class ModulePathTest {

  @TempDir
  private Path folder;

  static Stream<String> jdks() {
    return Stream.of(System.getProperty("rafty.jdks", System.getProperty("java.home")).split(","));
  }

  @Test
  void onlyTheApiIsExportedToAll() {
    assertEquals(Stream.of("", ".client", ".cluster", ".health", ".http", ".input", ".kv", ".log", ".message",
        ".metrics", ".page", ".service", ".shared", ".spi", ".status", ".testkit", ".tool")
        .map("io.rafty.vertx"::concat).toList(),
      NamedModules.ours().stream().flatMap(module -> module.descriptor().exports().stream())
        .filter(export -> !export.isQualified()).map(ModuleDescriptor.Exports::source).sorted().toList());
  }

  /** The command line runs without Micrometer, the health checks and the cluster manager. */
  @ParameterizedTest
  @MethodSource("jdks")
  @Tag("full")
  void theStarterRunsWithTheDescriptorOfTheManualAndAnswersTheCommandLine(String jdk) throws IOException {
    String descriptor = Pattern.compile("(?s)module example \\{.*?}")
      .matcher(Files.readString(Path.of("../src-docs/raft-library.adoc"))).results().findFirst().orElseThrow().group();
    String path = modules(name -> !name.matches("io.rafty.vertx.(cluster|shared|client|testkit)|io.vertx.healthcheck"));
    String monitoring = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
      .filter(jar -> jar.matches(".*/(micrometer|prometheus-metrics|vertx-health-check)-[^/]*"))
      .collect(Collectors.joining(File.pathSeparator));
    String starter = compiled(descriptor, Path.of("starter/src/main/java/example/Inventory.java"),
      path + File.pathSeparator + monitoring);

    type(jdk, path, """
      java -p '%3$s' -m example/example.Inventory 1 %1$d %2$d > 1.log 2>&1 &
      curl -sf --retry 200 --retry-delay 1 --retry-connrefused localhost:%1$d/stock/screws && echo
      curl -s -X POST localhost:%1$d/stock/screws/7; echo
      curl -s localhost:%2$d/metrics | grep -c '^rafty_term'
      java -p "$MODULES" --add-modules info.picocli,io.vertx.web.client \\
        -m io.rafty.vertx.ops/io.rafty.vertx.tool.Rafty status -s localhost:%2$d > status.log && echo works"""
      .formatted(Stream.concat(FreePorts.take(2).stream(), Stream.of(starter)).toArray()),
      """
      {"article":"screws","pieces":0}
      {"article":"screws","pieces":7}
      1
      works
      """);
  }

  @ParameterizedTest
  @MethodSource("jdks")
  @Tag("full")
  void vertxFindsTheClusterManagerWhichTheProgramDoesNotName(String jdk) throws IOException {
    String path = compiled("module example { requires io.vertx.core; exports example to io.rafty.vertx.cluster; }",
      Files.writeString(folder.resolve("Note.java"), """
        package example;

        import io.vertx.core.Vertx;
        import io.vertx.core.buffer.Buffer;

        public class Note implements io.vertx.core.shareddata.ClusterSerializable {
          public void writeToBuffer(Buffer to) { }
          public int readFromBuffer(int at, Buffer from) { return at; }

          public static void main(String[] args) {
            try {
              var map = Vertx.builder().buildClustered().await().sharedData().getClusterWideMap("notes").await();
              map.put("first", new Note()).await();
              System.out.println(map.get("first").await().getClass());
            } catch (Throwable failure) {
              failure.printStackTrace();
            }
            System.exit(0);
          }
        }"""), modules(name -> !name.equals("io.rafty.vertx.ops")));

    type(jdk, path, "java -p \"$MODULES\" -Drafty.cluster.port=" + FreePorts.take(1).get(0)
      + " -Drafty.cluster.loopbackPorts=1 -m example/example.Note", "class example.Note\n");
  }

  @ParameterizedTest
  @MethodSource("jdks")
  @Tag("full")
  void aCustomStateMachineNeedsOnlyTheCore(String jdk) throws IOException {
    String path = compiled("module example { requires io.rafty.vertx.core; }",
      Files.writeString(folder.resolve("Echo.java"), """
        package example;

        import io.rafty.vertx.RaftOptions;
        import io.rafty.vertx.RaftVerticle;
        import io.rafty.vertx.StateMachine;
        import io.vertx.core.Future;
        import io.vertx.core.Vertx;
        import io.vertx.core.buffer.Buffer;

        public class Echo {
          public static void main(String[] args) {
            try {
              StateMachine echo = (index, command) -> Future.succeededFuture(command);
              var raft = RaftVerticle.create(
                new RaftOptions().setNodeId("a").setPort(Integer.parseInt(args[0])).setDataFolder("data"), echo);
              Vertx.vertx().deployVerticle(raft).await();
              System.out.println(raft.node().request(Buffer.buffer("hello")).await());
            } catch (Throwable failure) {
              failure.printStackTrace();
            }
            System.exit(0);
          }
        }"""), modules(name -> !name.startsWith("io.rafty.") || name.equals("io.rafty.vertx.core")));

    type(jdk, path, "java -p \"$MODULES\" -m example/example.Echo " + FreePorts.take(1).get(0), "hello\n");
  }

  private static String modules(Predicate<String> available) {
    return NamedModules.ALL.stream().filter(module -> available.test(module.descriptor().name()))
      .map(module -> NamedModules.place(module).toString()).collect(Collectors.joining(File.pathSeparator));
  }

  /** Compiles a module of one class. Returns its module path. */
  private String compiled(String descriptor, Path source, String path) throws IOException {
    String classes = folder.resolve("classes").toString();
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "--release", "25", "-p", path, "-d",
      classes, Files.writeString(folder.resolve("module-info.java"), descriptor).toString(), source.toString()));
    return classes + File.pathSeparator + path;
  }

  private void type(String jdk, String modulePath, String commands, String shown) throws IOException {
    Typist.in(folder, Map.of("JAVA_HOME", jdk, "MODULES", modulePath,
        "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m"))
      .run(List.of(new Step("", false, commands, shown)), Duration.ofMinutes(4));
  }
}
