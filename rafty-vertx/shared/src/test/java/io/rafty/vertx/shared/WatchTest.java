package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when a watch ends, and what the application then learns about it. */
class WatchTest {

  private static final String LARGE = "x".repeat(100_000);

  private final Solo solo = new Solo();
  private final StateAccess access = solo.access(new SharedDataOptions());
  private final RaftMap<String, String> carts = map("carts");

  @Test
  void burstsInAnotherMapDoNotEndAWatch() {
    List<String> seen = new ArrayList<>();
    Watch watch = solo.ended(carts.watch("", change -> seen.add(change.key()))).await();

    for (int round = 0; round < 4; round++) {
      burst(map("documents"), "");
      solo.clock.pass(1100);
    }
    carts.put("before", "a burst in the same turn");
    burst(map("documents"), "");
    solo.ended(carts.put("after", "it"));
    solo.clock.pass(1);

    assertEquals(List.of("before", "after"), seen);
    assertFalse(watch.ended().isComplete());
  }

  @Test
  void burstsUnderAnotherPrefixDoNotEndAQuietWatch() {
    Watch watch = solo.ended(carts.watch("quiet/", change -> { })).await();

    for (int round = 0; round < 4; round++) {
      burst(carts, "busy/");
      solo.clock.pass(1100);
    }

    assertFalse(watch.ended().isComplete());
  }

  @Test
  void aFollowerThatMissesChangesStartsAgainFromAFreshState() {
    fill();
    Map<String, String> copy = new TreeMap<>();
    List<Integer> states = new ArrayList<>();
    Watch watch = solo.ended(carts.follow("", all -> {
      states.add(all.entries().size());
      copy.clear();
      copy.putAll(all.entries());
    }, change -> copy.compute(change.key(), (key, old) -> change.value().orElse(null)))).await();

    solo.ended(carts.clear());
    solo.clock.pass(1000);
    solo.ended(carts.put("later", "on"));
    solo.clock.pass(1);

    assertEquals(List.of(Limits.CHANGES + 1, 0), states);
    assertEquals(Map.of("later", "on"), copy);
    assertFalse(watch.ended().isComplete());
  }

  @Test
  void aFollowerWhoseHandlerThrowsDoesNotBegin() {
    RuntimeException broken = new IllegalStateException("broken");

    assertSame(broken, solo.ended(carts.follow("", all -> {
      throw broken;
    }, change -> { })).cause());
    assertTrue(access.watches().isEmpty());
  }

  @Test
  void onlyAWatchWhoseEndNobodyAsksForIsLogged() {
    fill();
    solo.ended(carts.watch("", change -> { }));
    Future<Void> heeded = solo.ended(carts.watch("", change -> { })).await().ended();

    solo.ended(carts.clear());
    solo.clock.pass(1000);

    assertTrue(heeded.failed());
    assertEquals(1, solo.logged.stream().filter(line -> line.startsWith("WARNING a watch of map 'carts' has ended")
      && line.contains("follow()")).count(), solo.logged::toString);
  }

  private void fill() {
    IntStream.rangeClosed(0, Limits.CHANGES).forEach(key -> solo.ended(carts.put("k" + key, "")).await());
  }

  /** Makes more changes than the history keeps. */
  private void burst(RaftMap<String, String> map, String prefix) {
    solo.ended(Future.all(IntStream.range(0, 50).mapToObj(key -> map.put(prefix + key, LARGE)).toList())).await();
  }

  private RaftMap<String, String> map(String name) {
    return new SharedMap<>(access, SharedMap.KIND + name, Codec.text(), Codec.text());
  }
}
