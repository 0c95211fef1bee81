package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the page, run as they are written in one shell and an empty folder, print what the page says. Two
 * things differ for this test: the project is already built, and the ports of the page are replaced by free ones. In
 * {@link NewcomerTrial} nothing differs.
 */
@DisabledOnOs(OS.WINDOWS)
class GettingStartedTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path PAGE = ROOT.resolve("src-docs/getting-started.adoc");
  private static final String PORTS = "900";
  private static final Duration AT_MOST = Duration.ofMinutes(4);

  @TempDir
  private Path folder;

  @Test
  @Tag("full")
  void everyCommandPrintsWhatThePageSays() throws IOException {
    String ports = FreePorts.prefix(6);
    List<Step> steps = Typist.steps(PAGE).stream().filter(step -> !step.build())
      .map(step -> step.with(PORTS, ports).with("-jar target/inventory.jar", "example.Inventory")
        .with("../rafty-vertx/rafty-vertx/ops/bin/rafty", "java io.rafty.vertx.tool.Rafty")).toList();
    Typist.in(folder, Map.of("CLASSPATH", System.getProperty("java.class.path"),
      "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m")).run(steps, AT_MOST);
  }

  @Test
  void thePageAndTheStarterProjectNameTheVersionThatIsBuilt() throws IOException {
    for (Path file : List.of(PAGE, ROOT.resolve("rafty-vertx-examples/starter/pom.xml"))) {
      assertTrue(Files.readString(file).contains("<version>" + Pom.root().first("version") + "<"), file::toString);
    }
  }
}
