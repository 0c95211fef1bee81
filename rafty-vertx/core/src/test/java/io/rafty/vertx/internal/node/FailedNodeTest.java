package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FailedNodeTest {

  /** An environment in which nothing can be logged, for lack of memory. */
  private static final class NoMemory extends PassingTime {

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      if (level == Level.ERROR) {
        throw new OutOfMemoryError("no memory for a log line");
      }
    }
  }

  private static LocalNode failed(PassingTime time, Log log) {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), log,
      InMemorySnapshots.create(), StateMachines.of((index, command) -> {
        throw new OutOfMemoryError("no memory for the command");
      }), InProcessPeers.create());
    node.start();
    time.pass(10_000);
    assertTrue(node.state().isLeader(), () -> "" + node.state());
    node.request(Buffer.buffer("large"));
    time.pass(1_000);
    assertFalse(node.state().running());
    return node;
  }

  /** Otherwise a node that is started next on the same folder would find it locked. */
  @Test
  void aFailedNodeHasStoppedOnceItsLogIsClosed() {
    Promise<Void> closed = Promise.promise();
    NoMemory time = new NoMemory();
    Future<Void> stopped = failed(time, new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<Void> close() {
        return closed.future();
      }
    }).stop();
    time.pass(1_000);
    assertFalse(stopped.isComplete());
    closed.complete();
    time.pass(1_000);
    assertTrue(stopped.succeeded());
  }

  /** Otherwise nothing would restart the server, and it would answer 503 until somebody looks. */
  @Test
  void aNodeThatCannotLogItsFailureStillReportsItsEnd() {
    assertTrue(failed(new NoMemory(), InMemoryLog.create()).ended().failed(), "the node's end is not reported");
  }

  /** Otherwise this server would skip a command that the others have applied. */
  @Test
  void aNodeWhoseLogLeavesOutAnEntryStopsBeforeItAppliesAny() {
    PassingTime time = new PassingTime();
    AtomicBoolean faulty = new AtomicBoolean();
    Log log = new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
        return super.read(fromIndex, maxEntries, maxBytes).map(entries -> entries.stream()
          .filter(entry -> !faulty.get() || !entry.data().toString().endsWith("second")).toList());
      }
    };
    List<String> applied = new ArrayList<>();
    LocalNode first = recording(time, log, applied);
    List.of("first", "second", "third").forEach(command -> first.request(Buffer.buffer(command)));
    time.pass(1_000);
    assertEquals(List.of("first", "second", "third"), applied);
    first.stop();
    time.pass(10_000);

    applied.clear();
    faulty.set(true);
    Future<Void> ended = recording(time, log, applied).ended();
    assertTrue(ended.failed(), "the node runs on");
    assertTrue(ended.cause().getMessage().contains("must return contiguous entries"), ended.cause()::toString);
    assertEquals(List.of(), applied);
  }

  private static LocalNode recording(PassingTime time, Log log, List<String> applied) {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), log,
      InMemorySnapshots.create(), StateMachines.of((index, command) -> {
        applied.add(command.toString());
        return Future.succeededFuture(command);
      }), InProcessPeers.create());
    node.start();
    time.pass(10_000);
    return node;
  }
}
