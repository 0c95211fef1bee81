package io.rafty.vertx.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Raft code does not depend on services. Comments may refer to them. */
class ServiceBoundaryTest {

  private static final Path CORE = SourceFile.root().resolve("rafty-vertx/core/src/main/java/io/rafty/vertx");

  @Test
  void nothingInTheCoreOutsideServiceDependsOnIt() throws IOException {
    List<String> dependencies = new ArrayList<>();
    try (Stream<Path> files = Files.walk(CORE)) {
      for (Path file : files.filter(Files::isRegularFile).filter(each -> !each.startsWith(CORE.resolve("service")))
        .toList()) {
        Files.readAllLines(file).stream()
          .filter(line -> line.contains("io.rafty.vertx.service.") && !line.matches(" */?\\*.*"))
          .forEach(line -> dependencies.add(CORE.relativize(file) + ": " + line));
      }
    }
    assertEquals(List.of(), dependencies);
  }
}
