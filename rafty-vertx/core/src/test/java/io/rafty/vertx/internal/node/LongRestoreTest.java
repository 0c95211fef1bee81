package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what a starting node logs about a restore that takes longer than the time limit for a call. */
class LongRestoreTest {

  private static final int CHUNK_BYTES = 1_000;
  private static final int CHUNKS = 35;

  private final List<String> progress = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final InMemoryLog log = InMemoryLog.create();
  private final InMemorySnapshots snapshots = InMemorySnapshots.create();
  private final PassingTime time = new PassingTime() {
    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      if (level == Level.WARNING) {
        warnings.add(line);
      } else if (level == Level.INFO && line.contains("restoring a snapshot")) {
        progress.add(line.substring(line.indexOf("note=")));
      }
    }
  };

  /** Reads one chunk per second, and hangs after {@code hangsAfter} chunks. */
  private StateMachine machine(int hangsAfter) {
    return new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(new byte[CHUNKS * CHUNK_BYTES]))));
      }

      @Override
      public Future<Void> restore(long index, ChunkSource chunks) {
        return read(chunks, hangsAfter);
      }
    };
  }

  private Future<Void> read(ChunkSource chunks, int left) {
    return left == 0 ? Future.future(never -> { }) : chunks.next().compose(chunk -> chunk.isEmpty()
      ? Future.succeededFuture()
      : Future.<Void>future(later -> time.schedule(1_000, later::complete)).compose(due -> read(chunks, left - 1)));
  }

  private LocalNode start(int hangsAfter) {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a")
      .setSnapshots(new SnapshotOptions().setChunkBytes(CHUNK_BYTES)), log, snapshots,
      StateMachines.of(machine(hangsAfter)), InProcessPeers.create());
    node.start();
    return node;
  }

  private LocalNode restart(int hangsAfter) {
    LocalNode first = start(0);
    time.pass(2_000);
    first.request(Buffer.buffer("x"));
    time.pass(100);
    first.snapshot().onSuccess(SnapshotStore.Reader::close);
    time.pass(100);
    first.stop();
    time.pass(2_000);
    warnings.clear();
    return start(hangsAfter);
  }

  @Test
  void aRestoreThatKeepsReadingReportsItsProgressAndCausesNoWarning() {
    LocalNode node = restart(Integer.MAX_VALUE);
    time.pass(34_000);
    assertFalse(node.state().running());
    time.pass(5_000);
    assertTrue(node.state().running());
    assertEquals(List.of("8", "14", "19"), progress.stream().limit(3)
      .map(line -> line.replaceAll(".*: (\\d+) % of 35\\d+ bytes read\"", "$1")).toList());
    assertEquals(CHUNKS / 2, progress.size(), "a line every two seconds");
    assertEquals(List.of(), warnings);
  }

  @Test
  void aRestoreThatStopsReadingIsReportedAsOverdue() {
    restart(15);
    time.pass(22_000);
    assertEquals(List.of(), warnings);
    time.pass(10_000);
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("the Future of restore() of the state machine"), warnings::toString);
  }
}
