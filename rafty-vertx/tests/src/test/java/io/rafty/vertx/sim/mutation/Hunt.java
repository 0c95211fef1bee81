package io.rafty.vertx.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SeedReport;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.fault.Selection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Named;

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
  private static final Checksums TODAY = new Checksums(SourceFile.root());
  private static final Map<String, List<Mutation>> STALE = new ConcurrentHashMap<>();

  /**
   * The bugs that {@code verify} plants: those whose sources have changed since the table was renewed. The edits of
   * all others were fitted to the code when they were listed.
   */
  Stream<Named<Mutation>> due() {
    MutationTable known = known();
    return (WORDS.isEmpty() ? stale().stream().filter(bug -> !known.isLong(bug)) : named())
      .map(bug -> Named.of(bug.name(), bug));
  }

  void mustCatch(Mutation bug) {
    assertCaught(List.of(hunt(bug, known())));
  }

  /** Fails if the table lacks a bug. If it is only stale, the test is skipped, which the end of the build repeats. */
  void checkTable() {
    MutationTable known = known();
    known.assertComplete(all);
    List<Mutation> stale = stale();
    Assumptions.assumeTrue(stale.isEmpty(), () -> table + " is stale for " + stale.size() + " of " + all.size()
      + " bugs, so each build plants " + stale.stream().filter(bug -> !known.isLong(bug)).count()
      + " of them again. Renew it, and commit it: " + MutationTable.RENEW);
  }

  /** Plants every bug, whatever the checksums say; or, to renew the table, the stale ones. */
  void runLong() throws IOException {
    MutationTable known = known();
    Function<List<Mutation>, List<Finding>> hunt = bugs -> huntSideBySide(bugs, known);
    if (RENEW) {
      assertCaught(known.renew(all, TODAY, hunt));
    } else {
      known.assertComplete(all);
      assertCaught(hunt.apply(named().toList()));
    }
  }

  private Stream<Mutation> named() {
    return all.stream().filter(bug -> bug.name().contains(WORDS));
  }

  private MutationTable known() {
    return MutationTable.read(SourceFile.root().resolve(FOLDER).resolve(table));
  }

  private List<Mutation> stale() {
    return STALE.computeIfAbsent(table, key -> known().stale(all, TODAY));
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
