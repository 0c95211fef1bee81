package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Golden;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests revisions, tokens and watchers after a restore or a recovery. */
class RaisedRevisionsTest {

  private static final long FLOOR = 1_800_000_000_000_000L;

  private final Shared shared = new Shared();

  private static Future<SharedReply> watch(Shared server, long after) {
    return server.ask(new Query.Changes(after, after, "m", ""));
  }

  private static List<Long> revisions(Future<SharedReply> poll) {
    return poll.result().changes().stream().map(Change::revision).toList();
  }

  @Test
  void aWatcherThatAlreadyWaitsAtALostRevisionIsTold() {
    long kept = shared.put("m", "a", "1").number();
    Future<SharedReply> current = watch(shared, kept);
    Future<SharedReply> ahead = watch(shared, kept + 1);
    shared.machine.raiseNumbers(2, FLOOR, 0);
    assertEquals(Status.LOST, ahead.result().status());
    assertFalse(current.isComplete());
    shared.put("m", "b", "2");
    assertEquals(List.of(FLOOR + 1), revisions(current));
  }

  @Test
  void aFloorBelowTheTokensIsAddedToThem() {
    shared.apply(new Command.Raise(FLOOR + 9));
    shared.machine.raiseNumbers(2, FLOOR, 0);
    assertTrue(shared.acquire(shared.open(1_000), "lock").number() > 2 * FLOOR + 9);
  }

  @Test
  void aSnapshotAfterARestoreKeepsItsFormat() throws IOException {
    shared.put("m", "a", "1");
    shared.machine.raiseNumbers(2, FLOOR, 0);
    try (Golden golden = Golden.open("shared-snapshot-2.txt")) {
      Buffer snapshot = golden.check("snapshot", shared.snapshot());
      Shared restored = new Shared();
      assertTrue(restored.machine.restore(2, Shared.cut(snapshot, 3)).succeeded());
      assertEquals(snapshot, restored.snapshot());
      restored.put("m", "b", "2");
      assertEquals(List.of(1L, FLOOR + 1), revisions(watch(restored, 0)));
      assertEquals(List.of(FLOOR + 1), revisions(watch(restored, FLOOR)));
      assertEquals(Status.LOST, watch(restored, 2).result().status());
      assertEquals(Status.LOST, watch(restored, FLOOR - 1).result().status());
    }
  }
}
