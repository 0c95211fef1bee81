package io.rafty.vertx.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SeedReport;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.fault.Selection;
import io.rafty.vertx.sim.script.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;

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

  /** Plants the bugs that are left to {@code verify}. */
  void run() throws IOException {
    run(false);
  }

  /** Plants the bugs that are left to the trials. */
  void runLong() throws IOException {
    run(true);
  }

  private void run(boolean inTrials) throws IOException {
    MutationTable known = MutationTable.read(table);
    List<Finding> findings = all.stream().filter(mutation -> MutationTable.REGENERATE || (WORDS.isEmpty()
      ? known.isLong(mutation) == inTrials : mutation.name().contains(WORDS))).parallel()
      .map(mutation -> hunt(mutation, known)).toList();
    Assumptions.assumeFalse(findings.isEmpty(), () -> "no bug of " + table + " has a name with '" + WORDS + "'");
    if (MutationTable.REGENERATE) {
      known.write(findings);
    } else {
      known.assertComplete(all);
    }
    if (!WORDS.isEmpty()) {
      findings.forEach(System.out::println);
    }
    assertEquals(List.of(), findings.stream().filter(finding -> !finding.asExpected()).toList());
  }

  /** A failed expectation of a scenario is not enough: an invariant must catch the bug, which may need another seed. */
  private Finding hunt(Mutation mutation, MutationTable known) {
    Supplier<Plant> plants = mutation.prepare().get();
    int[] order = known.seeds(mutation, seeds);
    for (int seed : order) {
      try {
        mutation.trial().run(seed, plants.get());
      } catch (Violation caught) {
        if (caught.invariant().equals(Scenario.EXPECTATION)) {
          continue;
        }
        if (!WORDS.isEmpty() && mutation.trial() == Mutation.CHAOS) {
          System.out.println(new SeedReport(seed, plants, Selection.ALL).write(Path.of("target", "sim")));
        }
        if (seed != order[0] && !MutationTable.REGENERATE) {
          System.out.println("To save time, write " + (seed + 1) + " seeds into " + table + " for: " + mutation.name());
        }
        return new Finding(mutation, seed + 1, caught.invariant(), caught.getMessage());
      }
    }
    return new Finding(mutation, seeds, "nothing", "");
  }
}
