package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs of changes keep the content of a collection right, and need no work for each pair of elements. */
class BulkChangesTest {

  private static final AtomicInteger COMPARISONS = new AtomicInteger();

  record Blob(byte[] bytes) {

    @Override
    public boolean equals(Object other) {
      COMPARISONS.incrementAndGet();
      return this == other;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }

  record State(List<Integer> list, List<Blob> blobs, NavigableMap<Integer, Integer> map) {
  }

  private final ScriptedService<State, Void> service = ScriptedService.of(State.class);

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(3, 10, 200));
  }

  private static void change(List<Integer> list, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int steps = 1 + random.nextInt(8); steps > 0; steps--) {
      int at = random.nextInt(3) == 0 ? random.nextInt(2) * list.size() : random.nextInt(list.size() + 1);
      int count = random.nextInt(random.nextBoolean() ? 4 : 300);
      List<Integer> range = list.subList(at, Math.min(list.size(), at + count));
      switch (random.nextInt(5)) {
        case 0, 1 -> list.addAll(at, random.ints(count, 0, 1000).boxed().toList());
        case 2 -> range.clear();
        case 3 -> range.removeIf(element -> element % 4 != 0);
        default -> range.replaceAll(element -> element + 1);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void changesAnywhereInAListSurviveUndoAndLeaveARunningSnapshotAlone(int seed) {
    List<Integer> model = new ArrayList<>();
    new SplittableRandom(seed).longs(60).forEach(command -> {
      String before = model.toString();
      Buffer snapshot = service.follower.snapshotDuring(() -> {
        service.run(state -> change(state.list, command));
        change(model, command);
      });
      assertEquals(before, new Replica<>(service.service).restore(snapshot).state().list.toString());
      service.assertFails((state, step) -> {
        change(state.list, ~command);
        throw new IllegalStateException();
      });
      service.assertEverywhere(model.toString(), State::list);
    });
  }

  @Test
  void removeAllFindsCopiesOfMutableValuesWithoutComparingAllPairs() {
    service.run(state -> IntStream.range(0, 1000)
      .forEach(i -> state.blobs.add(new Blob(Buffer.buffer().appendInt(i).getBytes()))));
    COMPARISONS.set(0);
    service.run(state -> state.blobs.removeAll(Set.copyOf(state.blobs.subList(1, 1000))));
    assertTrue(COMPARISONS.get() < 50_000, COMPARISONS::toString);
    service.assertEverywhere("1", state -> state.blobs.size());
  }

  @Test
  void aRangeOfARangeDoesNotGrow() {
    service.run(state -> IntStream.range(0, 30_000).forEach(key -> state.map.put(key, key)));
    assertEquals("{29999=29999}", service.read(service.leader, state -> {
      NavigableMap<Integer, Integer> rest = state.map;
      while (rest.size() > 1) {
        rest = rest.tailMap(rest.firstKey(), false);
      }
      return rest;
    }));
  }

  @Test
  void anEntryIsRemovedOnlyWithItsValueAndWithinItsRange() {
    service.run(state -> {
      state.map.putAll(Map.of(1, 1, 2, 2, 3, 3));
      assertFalse(state.map.entrySet().remove(Map.entry(1, 2)));
      assertFalse(state.map.headMap(3).entrySet().remove(Map.entry(3, 3)));
      assertTrue(state.map.entrySet().remove(Map.entry(2, 2)));
    });
    service.assertEverywhere("{1=1, 3=3}", State::map);
  }
}
