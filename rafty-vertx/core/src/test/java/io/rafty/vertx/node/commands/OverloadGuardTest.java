package io.rafty.vertx.node.commands;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.ApplyStopwatch;
import io.rafty.vertx.node.PassingTime;
import io.rafty.vertx.session.Envelope;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which rejections make the leader keep its queue short. The state machine takes 100 ms for a command. */
class OverloadGuardTest {

  private static final Envelope SMALL = new Envelope.Writer().plain(Buffer.buffer(new byte[100]));
  private static final Envelope URGENT = new Envelope.Writer().plain(Buffer.buffer("renew"));
  private static final Envelope LARGE = new Envelope.Writer().plain(Buffer.buffer(new byte[1_000_000]));

  private final PassingTime time = new PassingTime();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final ApplyStopwatch stopwatch = new ApplyStopwatch(time, options, warning -> { });
  private final OverloadGuard guard =
    new OverloadGuard(options, stopwatch, command -> command.length() == URGENT.length());

  @BeforeEach
  void measureTheStateMachine() {
    stopwatch.begin();
    for (int applied = 1; applied <= 10; applied++) {
      time.pass(100);
      stopwatch.reached(applied);
    }
  }

  @Test
  void aRejectedSmallCommandShortensTheQueueForCommandsOfAnySize() {
    assertThrows(RejectedException.class, () -> admitBehind(40, SMALL));
    assertThrows(RejectedException.class, () -> admitBehind(10, SMALL));
    assertThrows(RejectedException.class, () -> admitBehind(10, LARGE));
  }

  @Test
  void largeCommandsAloneDoNotShortenTheQueue() {
    assertThrows(RejectedException.class, () -> admitBehind(40, LARGE));
    assertTrue(guard.expired(guard.maxQueueMillis(), LARGE).isPresent());
    assertDoesNotThrow(() -> admitBehind(10, LARGE));
  }

  @Test
  void largeCommandsShortenTheQueueForAMinuteAfterAnUrgentCommand() {
    admitBehind(40, URGENT);
    time.pass(RecentSmallCommands.MEMORY_MILLIS);
    assertThrows(RejectedException.class, () -> admitBehind(40, LARGE));
    assertThrows(RejectedException.class, () -> admitBehind(10, LARGE));
    time.pass(OverloadGuard.CALM_MILLIS / 2);
    assertThrows(RejectedException.class, () -> admitBehind(10, LARGE));
    time.pass(OverloadGuard.CALM_MILLIS / 2);
    assertDoesNotThrow(() -> admitBehind(10, LARGE));
  }

  private void admitBehind(int commands, Envelope command) {
    guard.admitToQueue(time.now(), commands, 1000, command);
  }
}
