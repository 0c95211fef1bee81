package io.rafty.vertx.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Replays the traces of fixed bugs: no judge may find a broken rule. */
@Simulated
class TracesTest {

  private static final Path FOLDER = Path.of("src/test/resources/traces");

  @TestFactory
  Stream<DynamicTest> fixedBugsDoNotReturn() {
    return play(FOLDER);
  }

  /** A test for each trace in a folder. */
  static Stream<DynamicTest> play(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".trace")).sorted().toList().stream()
        .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> assertEquals("", seen(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String seen(Path file) throws IOException {
    Set<Judge> judges = EnumSet.allOf(Judge.class);
    return Trace.read(Files.readAllLines(file)).play(judges).map(Verdict::toString).orElse("");
  }
}
