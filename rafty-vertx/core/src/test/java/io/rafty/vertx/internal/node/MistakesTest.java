package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.spi.Log;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a node reacts to a state machine that is slow, large, incomplete or used twice. */
class MistakesTest {

  private final List<String> warnings = new ArrayList<>();
  private long blockedMillis;
  private final PassingTime time = new PassingTime() {
    @Override
    public long now() {
      return super.now() + blockedMillis;
    }

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      if (level == Level.WARNING) {
        warnings.add(line);
      }
    }
  };

  private LocalNode created(StateMachine machine, Log log) {
    return LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a")
      .setSnapshots(new SnapshotOptions().setLogBytes(100_000)), log, InMemorySnapshots.create(),
      StateMachines.of(machine), InProcessPeers.create());
  }

  private void assertRefused(StateMachine machine, String text) {
    Future<Void> start = created(machine, InMemoryLog.create()).start();
    time.pass(10_000);
    assertTrue(start.failed() && start.cause().getMessage().contains(text), start::toString);
  }

  private LocalNode started(StateMachine machine, Log log) {
    LocalNode node = created(machine, log);
    node.start();
    time.pass(10_000);
    return node;
  }

  private LocalNode started(StateMachine machine) {
    return started(machine, InMemoryLog.create());
  }

  private void write(LocalNode node, int commands) {
    for (int i = 0; i < commands; i++) {
      node.request(Buffer.buffer(new byte[50_000]));
      time.pass(10);
    }
  }

  private void assertWarned(String text) {
    assertEquals(1, warnings.stream().filter(line -> line.contains(text)).count(), warnings::toString);
  }

  @Test
  void anApplyThatBlocksIsNamedWithItsEntryAndTime() {
    LocalNode node = started((index, command) -> {
      blockedMillis += index == 4 ? 1_500 : 0;
      return Future.succeededFuture();
    });
    write(node, 3);
    assertWarned("apply of entry 4 blocked the event loop for 1500 ms");
  }

  @Test
  void aCallThatHoldsUpTheStartIsNamedOnceAndForgottenWhenItCompletes() {
    Promise<Long> opened = Promise.promise();
    LocalNode node = started(new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Long> lastApplied() {
        return opened.future();
      }
    });
    time.pass(30_000);
    assertWarned("the Future of open() or lastApplied() of the state machine has not completed");

    List<String> notes = new ArrayList<>();
    node.onChange(state -> notes.add(state.note()));
    opened.complete(0L);
    time.pass(1_000);
    assertTrue(node.state().isLeader());
    assertTrue(notes.stream().noneMatch(note -> note.contains("has not completed")), notes::toString);
  }

  @Test
  void aLogThatGrowsForLackOfSnapshotsIsNamed() {
    LocalNode node = started((index, command) -> Future.succeededFuture());
    write(node, 3);
    assertEquals("", node.state().note());
    write(node, 3);
    time.pass(2_000);
    assertTrue(node.state().note().contains("must implement snapshot and restore"), node.state()::note);
    assertWarned("event=SnapshotsFailing");
  }

  @Test
  void anInstanceInTwoNodesIsRefused() {
    Journal shared = new Journal();
    LocalNode first = started(shared);
    assertRefused(shared, "is in use by another node");
    assertRefused(shared, "is in use by another node");
    assertTrue(first.state().isLeader());
  }

  @Test
  void anInstanceWithoutFieldsMayBeShared() {
    StateMachine echo = (index, command) -> Future.succeededFuture(command);
    assertTrue(started(echo).state().isLeader());
    assertTrue(started(echo).state().isLeader());
  }

  @Test
  void aUsedInstanceToWhichANewNodeWouldReplayItsLogIsRefused() {
    Journal reused = new Journal();
    started(reused).stop();
    time.pass(1_000);
    assertRefused(reused, "was used by an earlier node");
    assertRefused(reused, "was used by an earlier node");
  }

  @Test
  void aUsedInstanceThatKnowsItsLastAppliedEntryMayStartAgain() {
    List<Long> applied = new ArrayList<>();
    StateMachine durable = new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        applied.add(index);
        return Future.succeededFuture();
      }

      @Override
      public Future<Long> lastApplied() {
        return Future.succeededFuture(applied.isEmpty() ? 0 : applied.getLast());
      }
    };
    Log log = InMemoryLog.create();
    LocalNode first = started(durable, log);
    write(first, 1);
    first.stop();
    time.pass(1_000);

    assertTrue(started(durable, log).state().isLeader());
    assertEquals(1, applied.size());
  }

  private int snapshotsWhileWritingFourMegabytes(Log log) {
    LocalNode node = started(new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Optional<ChunkSource>> snapshot() {
        return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer(new byte[1_500_000]))));
      }
    }, log);
    List<RaftEvent> events = new ArrayList<>();
    node.onEvent(events::add);
    write(node, 80);
    return (int) events.stream().filter(RaftEvent.SnapshotStored.class::isInstance).count();
  }

  @Test
  @Tag("full")
  void aLargeStateIsCopiedNoFasterThanCommandsAreWrittenUnlessTheLogIsInMemory() {
    assertEquals(3, snapshotsWhileWritingFourMegabytes(new ForwardingLog(InMemoryLog.create())));
    assertEquals(40, snapshotsWhileWritingFourMegabytes(InMemoryLog.create()));
  }
}
