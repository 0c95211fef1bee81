package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.Depth;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * A watcher gets all changes after its revision, or learns that it lags. That must hold for any revision, with few maps
 * and with thousands, while old changes are dropped, and after a snapshot. A watch that catches up by itself ends with
 * the latest state.
 */
class RandomWatchersTest {

  private static final int WRITES = 6_000;
  private static final int ROUNDS = 8;
  private static final String LARGE = "x".repeat((int) (Limits.CHANGE_BYTES / 16));

  private record Write(String map, long revision) {
  }

  @Test
  void aWatcherNeverMissesAChangeUnnoticed() {
    for (int seed : Depth.seeds(Depth.seedCount(1, 4, 40)).toArray()) {
      play(seed, seed % 2 == 0 ? 2_000 : 20);
    }
  }

  private static void play(int seed, int maps) {
    SplittableRandom random = new SplittableRandom(seed);
    Shared shared = new Shared();
    List<Write> writes = new ArrayList<>();
    Map<String, List<Long>> revisionsByMap = new HashMap<>();
    int lagging = 0;
    for (int i = 0; i < WRITES; i++) {
      boolean large = random.nextInt(50) == 0;
      String map = large ? "large" : "map " + random.nextInt(maps);
      long revision = shared.put(map, "key", large ? LARGE : "small").number();
      writes.add(new Write(map, revision));
      revisionsByMap.computeIfAbsent(map, first -> new ArrayList<>()).add(revision);
      if (i == WRITES * 5 / 6) {
        Shared restored = new Shared();
        assertTrue(restored.machine.restore(i, shared.machine.snapshot().result().orElseThrow()).succeeded());
        shared.machine = restored.machine;
      }
      Write earlier = writes.get(random.nextInt(writes.size()));
      if (!earlier.map().equals("large")) {
        lagging += lags(shared, earlier.map(), earlier.revision() - random.nextInt(2),
          revisionsByMap.get(earlier.map()), "seed " + seed) ? 1 : 0;
      }
    }
    assertTrue(lagging > WRITES / 10 && lagging < WRITES * 9 / 10, "seed " + seed + ": " + lagging + " watchers lag");
  }

  @Test
  void aWatchThatHasMissedChangesEndsWithTheLatestState() {
    for (int seed : Depth.seeds(Depth.seedCount(1, 4, 40)).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      Solo solo = new Solo();
      RaftSharedData data = solo.sharedData();
      AtomicReference<List<ServiceInstance>> instances = new AtomicReference<>();
      data.services().watch("web", instances::set);
      RaftMap<String, String> map = solo.ended(data.getAsyncMap("map", Codec.text())).await();
      Map<String, String> copy = new TreeMap<>();
      AtomicInteger states = new AtomicInteger();
      solo.ended(map.follow("", state -> {
        states.incrementAndGet();
        copy.clear();
        copy.putAll(state.entries());
      }, change -> copy.compute(change.key(), (key, old) -> change.value().orElse(null)))).await();

      for (int round = 0; round < ROUNDS; round++) {
        changeAtOnce(solo.state, random, round % 2 == 1);
        solo.clock.pass(1_000);
        assertEquals(solo.ended(data.services().lookup("web")).await(), instances.get(), "seed " + seed);
        assertEquals(solo.ended(map.entries()).await(), copy, "seed " + seed);
      }
      assertTrue(states.get() > 1, "seed " + seed + ": the watch has never missed a change");
    }
  }

  /** Changes instances and entries before a watch can poll again, and may push those changes out of the history. */
  private static void changeAtOnce(Shared shared, SplittableRandom random, boolean overflowsHistory) {
    for (int i = 0; i < 20; i++) {
      String map = random.nextBoolean() ? "services" : "map/map";
      String key = "web/" + random.nextInt(8);
      if (random.nextBoolean()) {
        shared.put(map, key, "{\"port\":" + random.nextInt(100) + "}");
      } else {
        shared.apply(new Command.Remove(map, key, Condition.ANY));
      }
    }
    for (long bytes = 0; overflowsHistory && bytes <= Limits.CHANGE_BYTES; bytes += LARGE.length()) {
      shared.put("large", "key", LARGE);
    }
  }

  /**
   * Checks the answer to one poll, and returns true if the watcher lags. A poll that would wait counts as the answer
   * that there are no changes.
   */
  private static boolean lags(Shared shared, String map, long after, List<Long> revisions, String run) {
    Future<SharedReply> poll = shared.ask(new Query.Changes(1, after, map, ""));
    shared.ask(new Query.Forget(1));
    SharedReply reply = poll.result();
    if (reply.status() == Status.LOST) {
      return true;
    }
    assertEquals(revisions.stream().filter(revision -> revision > after && revision <= reply.number()).toList(),
      reply.changes().stream().map(Change::revision).toList(), () -> run + ": " + map + " after revision " + after);
    return false;
  }
}
