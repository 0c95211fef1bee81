package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DepthTest {

  /** These tests sample a fixed list of cases, or compare a throughput with a limit that holds for known seeds. */
  private static final Set<String> WITHOUT_NEW_SEEDS = Set.of("ExplorerTest.java", "FaultyApplicationTest.java",
    "TypeChangeTableTest.java", "OverloadTest.java");
  private static final Pattern ASKS_FOR_DEPTH = Pattern.compile("Depth\\.of\\(");
  private static final Pattern ASKS_FOR_SEEDS =
    Pattern.compile("Depth\\.(seeds|firstSeed)\\(|Seeds\\.check\\(|Rounds\\.play\\(");

  @Test
  void eachDrawGivesOtherSeedsThatCanBeRepeated() {
    int[] drawn = IntStream.range(0, 10).map(draw -> Depth.parseFirstSeed("random")).distinct().toArray();

    assertTrue(drawn.length > 1);
    for (int seed : drawn) {
      assertEquals(seed, Depth.parseFirstSeed(String.valueOf(seed)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-1", "new", "100000001", "99999999999"})
  void anInvalidFirstSeedIsNamed(String text) {
    String message = assertThrows(IllegalArgumentException.class, () -> Depth.parseFirstSeed(text)).getMessage();

    assertTrue(message.contains("rafty.search.from is '" + text + "'"), message);
  }

  @Test
  void everySearchTakesItsSeedsFromDepth() {
    List<String> withOwnSeeds = SourceFile.ofProject().stream().filter(SourceFile::isJava)
      .filter(file -> ASKS_FOR_DEPTH.matcher(file.text()).find() && !ASKS_FOR_SEEDS.matcher(file.text()).find())
      .map(SourceFile::path).filter(path -> !WITHOUT_NEW_SEEDS.contains(path.substring(path.lastIndexOf('/') + 1)))
      .toList();

    assertEquals(List.of(), withOwnSeeds, "use Depth.seeds, or the long search repeats the same runs every night");
  }
}
