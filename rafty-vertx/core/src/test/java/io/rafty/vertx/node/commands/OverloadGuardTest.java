package io.rafty.vertx.node.commands;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.ApplyStopwatch;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.session.Envelope;
import io.vertx.core.buffer.Buffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which rejections make the leader keep its queue short. The state machine takes 100 ms for a command. */
class OverloadGuardTest implements Env {

  private static final Envelope SMALL = new Envelope.Writer().plain(Buffer.buffer(new byte[100]));
  private static final Envelope URGENT = new Envelope.Writer().plain(Buffer.buffer("renew"));
  private static final Envelope LARGE = new Envelope.Writer().plain(Buffer.buffer(new byte[1_000_000]));

  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final ApplyStopwatch stopwatch = new ApplyStopwatch(this, options, warning -> { });
  private final OverloadGuard guard =
    new OverloadGuard(options, stopwatch, command -> command.length() == URGENT.length());
  private long now;

  @BeforeEach
  void measureTheStateMachine() {
    stopwatch.begin();
    for (int applied = 1; applied <= 10; applied++) {
      now += 100;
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
    now += RecentSmallCommands.MEMORY_MILLIS;
    assertThrows(RejectedException.class, () -> admitBehind(40, LARGE));
    assertThrows(RejectedException.class, () -> admitBehind(10, LARGE));
    now += OverloadGuard.CALM_MILLIS / 2;
    assertThrows(RejectedException.class, () -> admitBehind(10, LARGE));
    now += OverloadGuard.CALM_MILLIS / 2;
    assertDoesNotThrow(() -> admitBehind(10, LARGE));
  }

  private void admitBehind(int commands, Envelope command) {
    guard.admitToQueue(now, commands, 1000, command);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    throw new AssertionError("the guard runs no tasks");
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    throw new AssertionError("the guard sets no timers");
  }

  @Override
  public RandomGenerator random() {
    return new SplittableRandom(1);
  }
}
