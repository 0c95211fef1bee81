package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.session.Envelope;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests when a leader's commands enter its log. */
class CommandBatcherTest {

  private static final boolean WRITING = true;

  private final RaftOptions options = new RaftOptions().setMaxEntriesPerAppend(100);
  private final AtomicInteger busyLeaders = new AtomicInteger();
  private final CommandBatcher batcher = new CommandBatcher(busyLeaders, options,
    new GroupCommitDelay(new PassingTime()));

  private void hold(String command) {
    batcher.hold(0,
      new CommandBatcher.Command(new Envelope.Writer().plain(Buffer.buffer(command)), 0, 0, Promise.promise()),
      batcher.size() + 1);
  }

  @Test
  void aCommandWaitsForNothingButTheWriteInProgress() {
    assertFalse(batcher.isDue(0, !WRITING), "there is none");
    batcher.busy(true);
    hold("a");
    hold("b");
    assertFalse(batcher.isDue(0, WRITING));
    assertTrue(batcher.isDue(0, !WRITING), "the commit of earlier entries may take a round trip");
    assertEquals(List.of("a", "b"),
      batcher.release(0).stream().map(held -> held.envelope().command().toString()).toList());
    assertEquals(0, batcher.size());
  }

  @Test
  void aSlowDiskHoldsCommandsOnlyBriefly() {
    hold("a");
    assertFalse(batcher.isDue(1, WRITING));
    assertTrue(batcher.isDue(2, WRITING));
  }

  @Test
  void aFullMessageDoesNotWait() {
    for (int i = 0; i < options.getMaxEntriesPerAppend(); i++) {
      assertFalse(batcher.isDue(0, WRITING));
      hold("small");
    }
    assertTrue(batcher.isDue(0, WRITING));
    batcher.release(0);
    hold("x".repeat(options.getMaxBytesPerAppend()));
    assertTrue(batcher.isDue(0, WRITING));
  }

  @Test
  void amongManyBusyGroupsCommandsWaitForTheCommit() {
    busyLeaders.set(100);
    batcher.busy(true);
    hold("a");
    assertFalse(batcher.isDue(options.getHeartbeatInterval() - 1, !WRITING));
    assertTrue(batcher.isDue(options.getHeartbeatInterval(), !WRITING), "but not for ever");
    batcher.busy(false);
    assertTrue(batcher.isDue(0, !WRITING));
    assertEquals(100, busyLeaders.get());
  }
}
