package io.rafty.vertx.shared.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImmutableSortedTreeTest {

  private int comparisons;
  private ImmutableSortedTree<Integer> tree = ImmutableSortedTree.empty((one, other) -> {
    comparisons++;
    return one.compareTo(other);
  });

  private static List<Integer> list(Iterator<Integer> elements) {
    List<Integer> all = new ArrayList<>();
    elements.forEachRemaining(all::add);
    return all;
  }

  @Test
  void theTreeBehavesAsASortedSetAndEarlierVersionsStayAsTheyWere() {
    SplittableRandom random = new SplittableRandom(1);
    TreeSet<Integer> expected = new TreeSet<>();
    Map<ImmutableSortedTree<Integer>, List<Integer>> versions = new HashMap<>();
    for (int i = 0; i < 3_000; i++) {
      int element = random.nextInt(200);
      if (random.nextInt(3_000) > i) {
        tree = tree.with(element);
        expected.add(element);
      } else {
        tree = tree.without(element);
        expected.remove(element);
      }
      int sought = random.nextInt(200);
      assertEquals(Optional.ofNullable(expected.ceiling(sought)), tree.first(each -> each < sought));
      assertEquals(expected.headSet(sought).size(), tree.count(each -> each < sought));
      assertEquals(List.copyOf(expected.tailSet(sought)), list(tree.from(each -> each < sought)));
      assertEquals(List.copyOf(expected), IntStream.range(0, tree.size()).mapToObj(tree::at).toList());
      versions.put(tree, List.copyOf(expected));
    }
    versions.forEach((version, elements) -> assertEquals(elements, list(version.iterator())));
  }

  @Test
  void theTreeStaysFlatWhenItIsUsedAsAQueueInEitherDirection() {
    for (int direction : List.of(1, -1)) {
      for (int i = 1; i < 16_384; i++) {
        comparisons = 0;
        tree = tree.with(direction * i);
        assertTrue(comparisons <= 34, comparisons + " comparisons to add");
        comparisons = 0;
        tree = tree.without(direction * i / 2);
        assertTrue(comparisons <= 34, comparisons + " comparisons to remove");
      }
    }
  }
}
