package io.rafty.vertx.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.sim.Plant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes make the rows of a table stale, and what renews them; in a small project with two bugs. */
class MutationTableTest {

  private static final String TESTS = "tests/src/test/java/io/rafty/vertx/";
  private static final String RESOURCES = "tests/src/test/resources/";
  private static final String VOTING = TESTS + "sim/mutation/VotingMutations.java";
  private static final String TABLE = RESOURCES + "mutations/node.md";
  private static final String EDITED = "core/src/main/java/io/rafty/vertx/protocol/Voting.java";
  private static final Mutation VOTE = bug("A vote is lost", List.of("protocol/Voting"));
  private static final Mutation READ = bug("A read is stale", List.of());
  private static final List<Mutation> BUGS = List.of(VOTE, READ);

  @TempDir
  private Path project;

  @BeforeEach
  void bothBugsWereCaught() throws IOException {
    append(VOTING, "import io.rafty.vertx.sim.Run;\n\"A vote is lost\"\n");
    append(TESTS + "sim/mutation/ReadMutations.java", "\"A read is stale\"\n");
    append(TESTS + "sim/Run.java", "new Judge(World.ONE); // unlike RunTest\n");
    append(TESTS + "sim/Judge.java", "class Judge {\n}\n");
    append(TESTS + "sim/RunTest.java", "new Run();\n");
    append(TESTS + "explore/Fuzzer.java", "class Fuzzer {\n}\n");
    append("testkit/src/main/java/io/rafty/vertx/sim/World.java", "class World {\n}\n");
    append(RESOURCES + "META-INF/services/Trial", "io.rafty.vertx.explore.Fuzzer\n");
    append(RESOURCES + "scenarios/split.scenario", "isolate 1\n");
    append(EDITED, "class Voting {\n}\n");
    append(TABLE, "| A read is stale | trials | safety | 7 |\n");
    assertEquals(BUGS, renew("safety"));
    assertEquals(List.of(), stale());
  }

  @ParameterizedTest
  @ValueSource(strings = {EDITED, VOTING})
  void aBugIsStaleWhenItsFileOrItsListChanges(String file) throws IOException {
    append(file, "changed\n");

    assertEquals(List.of(VOTE), renew("safety"));
    assertEquals(List.of(), stale());
  }

  @ParameterizedTest
  @ValueSource(strings = {TESTS + "sim/Run.java", TESTS + "sim/Judge.java", TESTS + "explore/Fuzzer.java",
    "testkit/src/main/java/io/rafty/vertx/sim/World.java", RESOURCES + "scenarios/split.scenario"})
  void allBugsAreStaleWhenAJudgeChanges(String file) throws IOException {
    append(file, "changed\n");

    assertEquals(BUGS, stale());
  }

  @Test
  void aTestThatNoJudgeUsesMayChange() throws IOException {
    append(TESTS + "sim/RunTest.java", "changed\n");

    assertEquals(List.of(), stale());
  }

  @Test
  void lineEndingsDoNotCount() throws IOException {
    try (Stream<Path> files = Files.walk(project)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(file, Files.readString(file).replace("\n", "\r\n"));
      }
    }

    assertEquals(List.of(), stale());
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "another invariant"})
  void aBugThatIsNotCaughtAsExpectedStaysStale(String caughtBy) throws IOException {
    String judges = table().judges();
    append(TESTS + "sim/Judge.java", "blind\n");

    renew(caughtBy);

    assertNotEquals(judges, table().judges());
    assertEquals(BUGS, stale());
  }

  @Test
  void renewingKeepsWhoPlantsABugAndRecordsItsSeed() {
    assertTrue(table().isLong(READ));
    assertEquals(2, table().seeds(READ, 10)[0]);
  }

  /** Returns the bugs that were hunted. */
  private List<Mutation> renew(String caughtBy) throws IOException {
    return table().renew(BUGS, new Checksums(project),
      bugs -> bugs.stream().map(bug -> new Finding(bug, 3, caughtBy, "")).toList())
      .stream().map(Finding::mutation).toList();
  }

  private List<Mutation> stale() {
    return table().stale(BUGS, new Checksums(project));
  }

  private MutationTable table() {
    return MutationTable.read(project.resolve("rafty-vertx/" + TABLE));
  }

  private void append(String name, String text) throws IOException {
    Path file = project.resolve("rafty-vertx/" + name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, (Files.exists(file) ? Files.readString(file) : "") + text);
  }

  private static Mutation bug(String name, List<String> files) {
    return new Mutation(name, "", files, () -> () -> Plant.NONE, Mutation.CHAOS, Set.of("safety"));
  }
}
