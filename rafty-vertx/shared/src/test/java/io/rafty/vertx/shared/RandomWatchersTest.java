package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.shared.format.Change;
import io.rafty.vertx.shared.format.Limits;
import io.rafty.vertx.shared.format.Query;
import io.rafty.vertx.shared.format.SharedReply;
import io.rafty.vertx.shared.format.SharedReply.Status;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A watcher gets all changes after its revision, or learns that it lags. That must hold for any revision, with few maps
 * and with thousands, while old changes are dropped, and after a snapshot.
 */
class RandomWatchersTest {

  private static final int WRITES = 6_000;
  private static final String LARGE = "x".repeat((int) (Limits.CHANGE_BYTES / 16));

  private record Write(String map, long revision) {
  }

  @Test
  void aWatcherNeverMissesAChangeUnnoticed() {
    for (int seed : Depth.seeds(Depth.of(1, 4, 40)).toArray()) {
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

  /** Checks the answer to one poll. A poll that waits claims that there are no changes. */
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
