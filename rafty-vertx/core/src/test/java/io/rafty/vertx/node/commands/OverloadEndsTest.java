package io.rafty.vertx.node.commands;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.ApplyStopwatch;
import io.rafty.vertx.node.PassingTime;
import io.rafty.vertx.session.Envelope;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** A link is slow for some seconds. Afterwards small and large commands take turns. */
class OverloadEndsTest {

  private static final int LARGE = 500_000;

  private final PassingTime time = new PassingTime();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final OverloadGuard overloadGuard =
    new OverloadGuard(options, new ApplyStopwatch(time, options, warning -> { }), command -> false);
  private long index;

  private void commit(long before, long bytes, long millis) {
    overloadGuard.appended(time.now(), 1, ++index, before, before + bytes);
    time.pass(millis);
    overloadGuard.committed(time, index);
  }

  private void admitBehind(long bytes) {
    overloadGuard.admitToCommit(time.now(), 1, bytes, new Envelope.Writer().plain(Buffer.buffer()));
  }

  @Test
  void aSmallCommandBehindALargeOneIsAdmittedOnceCommitsAreQuickAgain() {
    commit(0, 100, 3);
    commit(LARGE, LARGE, 800);
    overloadGuard.appended(time.now(), 1, ++index, LARGE, 2 * LARGE);
    time.pass(1_500);
    assertThrows(RejectedException.class, () -> admitBehind(20 * LARGE));

    overloadGuard.committed(time, index);
    commit(0, 100, 3);
    assertDoesNotThrow(() -> admitBehind(LARGE));
  }
}
