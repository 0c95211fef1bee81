package io.rafty.vertx.cluster.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Cause;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when the markers of two replicas prove a fork, and how the markers are stored. */
class MarkerHistoryTest {

  private static final Marker FIRST = new Marker(3, Cause.ELECTION, 1, 2, 17, 1);
  private static final Marker MOVE = new Marker(12, Cause.MOVE, 2, 10, 18, 2);
  private static final MarkerHistory MOVED = new MarkerHistory(0, 20, 2, List.of(FIRST, MOVE));
  /** Folders contain these bytes, so they must never change. */
  private static final String MARKER_2 =
    "{\"index\":12,\"cause\":\"MOVE\",\"term\":2,\"termBegin\":10,\"time\":18,\"random\":2}";
  private static final String SNAPSHOT_2 = "barrier 2\n{\"after\":0,\"markers\":[" + MARKER_2 + "]}";

  private static void assertFork(Optional<Long> index, MarkerHistory other) {
    assertEquals(index, MOVED.forkFrom(other));
    assertEquals(index, other.forkFrom(MOVED));
  }

  @Test
  void aReplicaThatIsBehindIsNoFork() {
    assertFork(Optional.empty(), new MarkerHistory(0, 9, 1, List.of(FIRST)));
    assertFork(Optional.empty(), new MarkerHistory(0, 11, 2, List.of(FIRST)));
  }

  @Test
  void markersThatAReplicaHasForgottenProveNothing() {
    assertFork(Optional.empty(), new MarkerHistory(12, 30, 2, List.of()));
  }

  @Test
  void aMissingOrDifferentMarkerProvesAFork() {
    assertFork(Optional.of(12L), new MarkerHistory(0, 12, 2, List.of(FIRST)));
    assertFork(Optional.of(11L),
      new MarkerHistory(0, 11, 2, List.of(FIRST, new Marker(11, Cause.ELECTION, 2, 10, 18, 3))));
  }

  @Test
  void anEntryOfAnEarlierTermProvesAForkBeforeTheFirstMarker() {
    assertFork(Optional.of(10L), new MarkerHistory(0, 10, 1, List.of(FIRST)));
  }

  @Test
  void commandsAndSnapshotsKeepTheirFormat() {
    MarkerStateMachine written = new MarkerStateMachine();
    MarkerStateMachine restored = new MarkerStateMachine();

    written.apply(12, Buffer.buffer("barrier 2\n" + MARKER_2));
    restored.restore(15, ChunkSource.of(Buffer.buffer(SNAPSHOT_2)));

    assertEquals("barrier 2\n" + MARKER_2, MarkerStateMachine.command(MOVE).toString());
    assertEquals(SNAPSHOT_2, written.snapshot().result().orElseThrow().next().result().orElseThrow().toString());
    assertEquals(new MarkerHistory(0, 15, 2, List.of(MOVE)), restored.history(15, 2));
  }

  @Test
  void theHistoryBeginsAtASnapshotOfAnOlderRelease() {
    MarkerStateMachine machine = new MarkerStateMachine();
    machine.apply(3, MarkerStateMachine.command(FIRST));

    machine.restore(15, ChunkSource.of(Buffer.buffer("barrier")));
    machine.apply(16, Buffer.buffer());

    assertEquals(new MarkerHistory(15, 16, 2, List.of()), machine.history(16, 2));
  }

  @Test
  void onlyTheLatestMarkersAreKept() {
    MarkerStateMachine machine = new MarkerStateMachine();

    for (int index = 1; index <= 100; index++) {
      machine.apply(index, MarkerStateMachine.command(FIRST));
    }

    assertEquals(36, machine.history(100, 1).after());
    assertEquals(64, machine.history(100, 1).markers().size());
  }

  @Test
  void aCauseOfALaterReleaseIsKeptAsItIs() {
    MarkerStateMachine machine = new MarkerStateMachine();

    machine.apply(12, Buffer.buffer("barrier 2\n" + MARKER_2.replace("MOVE", "NEW")));

    assertEquals(SNAPSHOT_2.replace("MOVE", "NEW"),
      machine.snapshot().result().orElseThrow().next().result().orElseThrow().toString());
    assertTrue(Marker.PREFERRED_FIRST.compare(machine.history(12, 2).markers().get(0), MOVE) < 0);
  }

  @Test
  void aFolderInAStageOfALaterReleaseCountsAsOpen() {
    Fields report = new Fields(FolderReport.UNREAD.toJson().put("stage", "NEW"));

    assertEquals(FolderReport.Stage.OPEN, FolderReport.of(report).stage());
  }

  @Test
  void aMalformedMarkerIsRejected() {
    assertThrows(CommandFailedException.class, () -> new MarkerStateMachine().apply(1, Buffer.buffer("barrier 2\n{")));
  }
}
