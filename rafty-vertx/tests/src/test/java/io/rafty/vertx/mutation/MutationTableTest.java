package io.rafty.vertx.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Plant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a mutation table is regenerated, using two sample bugs. */
@Simulated
class MutationTableTest {

  private static final Mutation VOTE = bug("A vote is lost");
  private static final Mutation READ = bug("A read is stale");
  private static final List<Mutation> BUGS = List.of(VOTE, READ);

  private Path file;

  @BeforeEach
  void theTableListsOneBug(@TempDir Path folder) throws IOException {
    file = Files.writeString(folder.resolve("node.md"), "| A read is stale | safety | 7 |\n");
  }

  @Test
  void renewingAddsNewBugsAndRecordsTheirSeeds() throws IOException {
    assertThrows(AssertionError.class, () -> MutationTable.read(file).assertComplete(BUGS));

    MutationTable.read(file).renew(BUGS, List.of(new Finding(VOTE, 3, "safety", "")));

    MutationTable.read(file).assertComplete(BUGS);
    assertEquals(2, MutationTable.read(file).seeds(VOTE, 10)[0]);
    assertEquals(6, MutationTable.read(file).seeds(READ, 10)[0]);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "another invariant"})
  void aBugThatIsNotCaughtAsExpectedKeepsItsSeed(String caughtBy) throws IOException {
    MutationTable.read(file).renew(BUGS, List.of(new Finding(READ, 3, caughtBy, "")));

    assertEquals(6, MutationTable.read(file).seeds(READ, 10)[0]);
  }

  private static Mutation bug(String name) {
    return new Mutation(name, "", () -> () -> Plant.NONE, Mutation.CHAOS, Set.of("safety"));
  }
}
