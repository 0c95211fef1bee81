package io.rafty.vertx.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A table in Markdown. It lists every planted bug, with the seed that has shown it before, which is tried first. */
record MutationTable(Path file, Map<String, Row> rows) {

  static final String RENEW = "./mvnw -B -Ptrials -f rafty-vertx test -Dtest=MutationTrial -Drafty.sim.regenerate=true";

  private static final Pattern ROW = Pattern.compile("\\| (.+?) \\| ([^|]*) \\| (\\d+) \\|");
  private static final String HEAD = """
    | Bug | Caught by | Seeds |
    |---|---|---|
    """;

  /** The row of a bug. */
  record Row(String name, String caughtBy, int seeds) {

    private static Row of(Matcher line) {
      return new Row(line.group(1), line.group(2), Integer.parseInt(line.group(3)));
    }

    private String line() {
      return "| " + String.join(" | ", name, caughtBy, String.valueOf(seeds)) + " |\n";
    }
  }

  static MutationTable read(Path file) {
    try {
      return new MutationTable(file, Files.readAllLines(file).stream().map(ROW::matcher).filter(Matcher::matches)
        .map(Row::of).collect(Collectors.toMap(Row::name, Function.identity())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Row row(Mutation mutation) {
    return rows.getOrDefault(mutation.name(), new Row(mutation.name(), "nothing", 1));
  }

  /** The seeds to try: the known one, and then this many from 0 on. */
  int[] seeds(Mutation mutation, int seeds) {
    return IntStream.concat(IntStream.of(row(mutation).seeds() - 1), IntStream.range(0, seeds)).distinct().toArray();
  }

  /** Compares only names: invariants and seeds in the table may be outdated. */
  void assertComplete(List<Mutation> all) {
    assertEquals(all.stream().map(Mutation::name).sorted().toList(), rows.keySet().stream().sorted().toList(),
      "renew " + file + " with " + RENEW);
  }

  /** Writes the table. A bug keeps its row unless it was caught as expected. */
  void renew(List<Mutation> all, List<Finding> findings) throws IOException {
    Map<String, Row> caught = findings.stream().filter(Finding::asExpected)
      .map(found -> new Row(found.mutation().name(), found.invariant(), found.seeds()))
      .collect(Collectors.toMap(Row::name, Function.identity()));
    Files.writeString(file,
      HEAD + all.stream().map(bug -> caught.getOrDefault(bug.name(), row(bug)).line()).collect(Collectors.joining()));
  }
}
