package io.rafty.vertx.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.session.Envelope;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When a leader's commands enter its log. */
class GatheringTest {

  private static final boolean WRITING = true;

  private final RaftOptions options = new RaftOptions().setMaxEntriesPerAppend(100);
  private final AtomicInteger busyLeaders = new AtomicInteger();
  private final Gathering gathering = new Gathering(busyLeaders, options);

  private void hold(String command) {
    gathering.hold(0, new Gathering.Command(new Envelope.Writer().plain(Buffer.buffer(command)), 0, Promise.promise()));
  }

  @Test
  void aCommandWaitsForNothingButTheWriteInProgress() {
    assertFalse(gathering.isDue(0, !WRITING), "there is none");
    gathering.busy(true);
    hold("a");
    hold("b");
    assertFalse(gathering.isDue(0, WRITING));
    assertTrue(gathering.isDue(0, !WRITING), "the commit of earlier entries may take a round trip");
    assertEquals(List.of("a", "b"),
      gathering.release().stream().map(held -> held.envelope().command().toString()).toList());
    assertEquals(0, gathering.size());
  }

  @Test
  void aSlowDiskHoldsCommandsOnlyBriefly() {
    hold("a");
    assertFalse(gathering.isDue(1, WRITING));
    assertTrue(gathering.isDue(2, WRITING));
  }

  @Test
  void aFullMessageDoesNotWait() {
    for (int i = 0; i < options.getMaxEntriesPerAppend(); i++) {
      assertFalse(gathering.isDue(0, WRITING));
      hold("small");
    }
    assertTrue(gathering.isDue(0, WRITING));
    gathering.release();
    hold("x".repeat(options.getMaxBytesPerAppend()));
    assertTrue(gathering.isDue(0, WRITING));
  }

  @Test
  void amongManyBusyGroupsCommandsWaitForTheCommit() {
    busyLeaders.set(100);
    gathering.busy(true);
    hold("a");
    assertFalse(gathering.isDue(options.getHeartbeatInterval() - 1, !WRITING));
    assertTrue(gathering.isDue(options.getHeartbeatInterval(), !WRITING), "but not for ever");
    gathering.busy(false);
    assertTrue(gathering.isDue(0, !WRITING));
    assertEquals(100, busyLeaders.get());
  }
}
