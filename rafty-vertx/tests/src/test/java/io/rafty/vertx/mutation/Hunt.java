package io.rafty.vertx.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.scenario.faults.SeedReport;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.fault.Selection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plants known bugs, one at a time. The expected invariant must catch each within some seeds. The seed from the
 * table is tried first. {@code -Drafty.sim.mutation=words} tries only bugs whose name contains the words,
 * prints what was seen, and writes a page about it.
 *
 * @param table the file of the {@link MutationTable}
 * @param seeds the number of seeds to try
 * @param all   the bugs of that table
 */
record Hunt(String table, int seeds, List<Mutation> all) {

  private static final String WORDS = System.getProperty("rafty.sim.mutation", "");
  private static final boolean RENEW = Boolean.getBoolean("rafty.sim.regenerate");
  private static final String FOLDER = "rafty-vertx/tests/src/test/resources/mutations";

  void mustCatch(Mutation bug) {
    assertCaught(List.of(hunt(bug, known())));
  }

  /** Fails if the table lacks a bug, or lists one that no longer exists. */
  void checkTable() {
    known().assertComplete(all);
  }

  /** Fails if a bug no longer compiles. Its edit may still apply after a method has got another parameter. */
  void compileAll() {
    all.parallelStream().forEach(bug -> bug.prepare().get());
  }

  /** Plants every bug. With {@code -Drafty.sim.regenerate=true}, records the seeds that have caught them. */
  void runLong() throws IOException {
    MutationTable known = known();
    List<Mutation> named = all.stream().filter(bug -> bug.name().contains(WORDS)).toList();
    List<Finding> findings = huntSideBySide(named, known);
    if (RENEW) {
      known.renew(all, findings);
    }
    assertCaught(findings);
  }

  private MutationTable known() {
    return MutationTable.read(SourceFile.root().resolve(FOLDER).resolve(table));
  }

  private static void assertCaught(List<Finding> findings) {
    if (!WORDS.isEmpty()) {
      findings.forEach(System.out::println);
    }
    assertEquals(List.of(), findings.stream().filter(finding -> !finding.asExpected()).toList());
  }

  /** Each core takes the next bug: a parallel stream would leave one core with all the slow bugs of a list. */
  private List<Finding> huntSideBySide(List<Mutation> bugs, MutationTable known) {
    Queue<Mutation> open = new ConcurrentLinkedQueue<>(bugs);
    return IntStream.range(0, Runtime.getRuntime().availableProcessors()).parallel()
      .mapToObj(core -> Stream.generate(open::poll).takeWhile(Objects::nonNull).map(bug -> hunt(bug, known)).toList())
      .flatMap(List::stream).toList();
  }

  /** Neither a scenario's expectation nor another invariant is enough: the expected one may need another seed. */
  private Finding hunt(Mutation mutation, MutationTable known) {
    Supplier<Plant> plants = mutation.prepare().get();
    int[] order = known.seeds(mutation, seeds);
    Finding unexpected = new Finding(mutation, seeds, "nothing", "");
    for (int seed : order) {
      try {
        mutation.trial().run(seed, plants.get());
      } catch (Violation caught) {
        Finding finding = new Finding(mutation, seed + 1, caught.invariant(), caught.getMessage());
        if (!finding.asExpected()) {
          unexpected = finding;
          continue;
        }
        if (!WORDS.isEmpty() && mutation.trial() == Mutation.CHAOS) {
          System.out.println(new SeedReport(seed, plants, Selection.ALL).write(Path.of("target", "sim")));
        }
        if (seed != order[0]) {
          System.out.println(table + " has another seed than " + seed + ", which catches: " + mutation.name());
        }
        return finding;
      }
    }
    return unexpected;
  }
}
