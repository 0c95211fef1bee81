package io.rafty.vertx.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the counted costs with their table. {@code -Drafty.cost.lower=true} writes costs that have fallen into the
 * table.
 */
class CostTest {

  private static final Path TABLE = SourceFile.root().resolve("rafty-vertx/tests/src/test/resources/costs.md");
  private static final double MAY_RISE = 0.03;
  /** A gain that is not recorded could be lost again without notice. */
  private static final double MAY_FALL = 0.1;

  @Test
  @Tag("full")
  void noCostHasRisen(@TempDir Path folder) throws IOException, InterruptedException {
    List<Cost> counted = count(folder);
    counted.forEach(cost -> System.out.println(cost.toRow()));
    if (Boolean.getBoolean("rafty.cost.lower")) {
      lowerTo(counted);
    }
    List<Cost> recorded = Cost.parse(Files.readString(TABLE));
    assertEquals(recorded.stream().map(Cost::of).toList(), counted.stream().map(Cost::of).toList());
    assertEquals(List.of(), IntStream.range(0, counted.size())
      .mapToObj(row -> differences(recorded.get(row), counted.get(row))).flatMap(List::stream).toList());
  }

  @Test
  void aRiseBeyondTheMarginIsNamedAndSoIsALargeFall() {
    List<Cost> costs = Cost.parse("""
      | cost of | bytes | turns | messages | writes | syncs |
      | a command | 2000 | 10 | 4 | 4 | 0 |
      | a command | 2116 | 10.2 | 3 | 3.9 | 0.001 |
      """);
    List<String> found = differences(costs.get(0), costs.get(1));
    assertEquals(List.of("a command: bytes have risen", "a command: messages have fallen",
      "a command: syncs have risen"), found.stream().map(line -> line.substring(0, line.indexOf(" from"))).toList());
  }

  private static List<String> differences(Cost recorded, Cost counted) {
    List<String> found = new ArrayList<>();
    for (int i = 0; i < counted.names().size(); i++) {
      double was = recorded.counts().get(i);
      double is = counted.counts().get(i);
      String change = String.format(Locale.ROOT, "%s: %s have %s from %s to %s. ", counted.of(),
        counted.names().get(i), is > was ? "risen" : "fallen", was, is);
      if (is > was * (1 + MAY_RISE)) {
        found.add(change + "Lower them again, or raise them in costs.md, and say in the commit what that buys\n");
      } else if (is < was * (1 - MAY_FALL)) {
        found.add(change + "Record that with -Dtest=CostTest -Drafty.cost.lower=true\n");
      }
    }
    return found;
  }

  /**
   * Counts the costs in a separate JVM, because JVM flags affect what is allocated. The C2 compiler is off, since it
   * would eliminate some allocations, starting at a time that differs from run to run.
   */
  private static List<Cost> count(Path folder) throws IOException, InterruptedException {
    List<Integer> ports = FreePorts.take(2);
    Process program = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx1g",
      "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
      CostProgram.class.getName(), ports.get(0).toString(), ports.get(1).toString(), folder.toString())
      .redirectErrorStream(true).start();
    try {
      String printed = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, program.waitFor(), printed);
      return Cost.parse(printed);
    } finally {
      program.destroyForcibly();
    }
  }

  private static void lowerTo(List<Cost> counted) throws IOException {
    String text = Files.readString(TABLE);
    for (Cost was : Cost.parse(text)) {
      Cost is = counted.stream().filter(cost -> cost.of().equals(was.of())).findFirst().orElse(was);
      text = text.replace(was.toRow(), new Cost(was.of(), was.names(), IntStream.range(0, was.names().size())
        .mapToObj(i -> Math.min(was.counts().get(i), is.counts().get(i))).toList()).toRow());
    }
    Files.writeString(TABLE, text);
  }
}
