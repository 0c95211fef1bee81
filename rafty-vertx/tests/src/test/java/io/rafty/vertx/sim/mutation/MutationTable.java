package io.rafty.vertx.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A table in Markdown. It lists every planted bug, with the seed that has shown it before, which is tried first. It
 * also says whether {@code verify} plants the bug, or only the {@code trials} because it takes too long. That choice is
 * made by hand, in the table.
 */
record MutationTable(Path file, Map<String, Row> rows) {

  /** True if the table is to be generated again. */
  static final boolean REGENERATE = Boolean.getBoolean("rafty.sim.regenerate");

  private static final String VERIFY = "verify";
  private static final String TRIALS = "trials";
  private static final String FOLDER = "rafty-vertx/tests/src/test/resources/mutations";
  private static final Pattern ROW = Pattern.compile("\\| (.+?) \\| (verify|trials) \\| [^|]* \\| (\\d+) \\|");
  private static final String HEAD = """
    | Bug | Planted by | Caught by | Seeds |
    |---|---|---|---|
    """;

  /** The row of a bug. */
  record Row(String name, String plantedBy, int seeds) {

    private static Row of(Matcher line) {
      return new Row(line.group(1), line.group(2), Integer.parseInt(line.group(3)));
    }
  }

  static MutationTable read(String table) {
    Path file = SourceFile.root().resolve(FOLDER).resolve(table);
    try {
      return new MutationTable(file, Files.readAllLines(file).stream().map(ROW::matcher).filter(Matcher::matches)
        .map(Row::of).collect(Collectors.toMap(Row::name, Function.identity())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<Row> row(Mutation mutation) {
    return Optional.ofNullable(rows.get(mutation.name()));
  }

  /** True if a bug takes too long for {@code verify}. */
  boolean isLong(Mutation mutation) {
    return row(mutation).filter(row -> row.plantedBy().equals(TRIALS)).isPresent();
  }

  /** The seeds to try: the known one, and then this many from 0 on. */
  int[] seeds(Mutation mutation, int seeds) {
    IntStream known = row(mutation).map(Row::seeds).filter(tried -> !REGENERATE && tried <= seeds).stream()
      .mapToInt(tried -> tried - 1);
    return IntStream.concat(known, IntStream.range(0, seeds)).toArray();
  }

  /** Compares only names: invariants and seeds in the table may be outdated. */
  void assertComplete(List<Mutation> all) {
    assertEquals(all.stream().map(Mutation::name).sorted().toList(), rows.keySet().stream().sorted().toList(),
      "renew " + file + " with -Drafty.sim.regenerate=true");
  }

  void write(List<Finding> findings) throws IOException {
    Files.writeString(file, HEAD + findings.stream().map(finding -> "| " + finding.mutation().name() + " | "
      + (isLong(finding.mutation()) ? TRIALS : VERIFY) + " | "
      + finding.invariant() + " | " + finding.seeds() + " |\n").collect(Collectors.joining()));
  }
}
