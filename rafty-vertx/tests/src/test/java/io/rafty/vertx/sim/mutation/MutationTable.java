package io.rafty.vertx.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
 * A table in Markdown. It lists every planted bug, with the seed that has shown it before, which is tried first, and
 * with the {@link Checksums} of the sources at that time. It also says whether {@code verify} may plant the bug, or
 * only the {@code trials} because it takes too long. That choice is made by hand, in the table.
 *
 * @param judges the checksum of the judges that have caught the bugs
 */
record MutationTable(Path file, String judges, Map<String, Row> rows) {

  static final String RENEW = "./mvnw -B -Ptrials -f rafty-vertx test -Dtest=MutationTrial -Drafty.sim.regenerate=true";

  private static final String VERIFY = "verify";
  private static final String TRIALS = "trials";
  private static final String NONE = "none";
  private static final String JUDGES = "Checksum of the judges: ";
  private static final Pattern ROW =
    Pattern.compile("\\| (.+?) \\| (verify|trials) \\| ([^|]*) \\| (\\d+) \\|(?: (\\w+) \\|)?");
  private static final String HEAD = """
    | Bug | Planted by | Caught by | Seeds | Checksum |
    |---|---|---|---|---|
    """;

  /** The row of a bug. */
  record Row(String name, String plantedBy, String caughtBy, int seeds, String checksum) {

    private static Row of(Matcher line) {
      return new Row(line.group(1), line.group(2), line.group(3), Integer.parseInt(line.group(4)),
        Optional.ofNullable(line.group(5)).orElse(NONE));
    }

    private String line() {
      return "| " + String.join(" | ", name, plantedBy, caughtBy, String.valueOf(seeds), checksum) + " |\n";
    }
  }

  static MutationTable read(Path file) {
    try {
      List<String> lines = Files.readAllLines(file);
      return new MutationTable(file, lines.stream().filter(line -> line.startsWith(JUDGES))
        .map(line -> line.substring(JUDGES.length())).findFirst().orElse(NONE),
        lines.stream().map(ROW::matcher).filter(Matcher::matches).map(Row::of)
          .collect(Collectors.toMap(Row::name, Function.identity())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Row row(Mutation mutation) {
    return rows.getOrDefault(mutation.name(), new Row(mutation.name(), VERIFY, "nothing", 1, NONE));
  }

  /** True if a bug takes too long for {@code verify}. */
  boolean isLong(Mutation mutation) {
    return row(mutation).plantedBy().equals(TRIALS);
  }

  /** The bugs that nobody has seen caught with today's sources. */
  List<Mutation> stale(List<Mutation> all, Checksums today) {
    return judges.equals(today.ofJudges(all))
      ? all.stream().filter(bug -> !row(bug).checksum().equals(today.ofBug(bug))).toList() : all;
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

  /** Hunts the stale bugs, and writes the table. Only a bug that was caught as expected gets a checksum. */
  List<Finding> renew(List<Mutation> all, Checksums today, Function<List<Mutation>, List<Finding>> hunt)
    throws IOException {
    // summed first, so that a source that is edited during the hunt is stale afterwards
    String judgesToday = today.ofJudges(all);
    Map<String, String> bugsToday = all.stream().collect(Collectors.toMap(Mutation::name, today::ofBug));
    List<Finding> findings = hunt.apply(stale(all, today));
    Map<String, Row> hunted = findings.stream().map(found -> renewed(found, bugsToday.get(found.mutation().name())))
      .collect(Collectors.toMap(Row::name, Function.identity()));
    Files.writeString(file, JUDGES + judgesToday + "\n\n" + HEAD
      + all.stream().map(bug -> hunted.getOrDefault(bug.name(), row(bug)).line()).collect(Collectors.joining()));
    return findings;
  }

  private Row renewed(Finding found, String checksum) {
    Row old = row(found.mutation());
    return found.asExpected() ? new Row(old.name(), old.plantedBy(), found.invariant(), found.seeds(), checksum)
      : new Row(old.name(), old.plantedBy(), found.invariant(), old.seeds(), NONE);
  }
}
