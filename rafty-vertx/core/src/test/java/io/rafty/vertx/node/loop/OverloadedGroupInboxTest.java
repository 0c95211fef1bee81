package io.rafty.vertx.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.LogLines;
import io.rafty.vertx.node.NodeBench;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.PassingTime;
import io.rafty.vertx.node.RequestLimits;
import io.rafty.vertx.node.SharedGroupHeapBudgets;
import io.rafty.vertx.node.events.Instrumentation;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The event loop of a group runs each task 600 ms late, while another group holds many requests. */
class OverloadedGroupInboxTest {

  private static final long HEAP = 1L << 30;
  private static final int LAG_MILLIS = 600;
  private static final int BURST = 2000;
  private static final int SMALL = 10;
  /** Too large for an urgent command. */
  private static final int LARGE = 2000;

  private final PassingTime time = new PassingTime() {
    @Override
    public boolean inContext() {
      return false;
    }

    @Override
    public void execute(Runnable task) {
      schedule(LAG_MILLIS, task);
    }
  };

  private NodeThreadInbox inbox() {
    SharedGroupHeapBudgets server = new SharedGroupHeapBudgets();
    server.join(HEAP).requests().add(0, 5 << 20);
    NodeContext context = NodeBench.context(time, new RaftOptions().setNodeId("a"));
    return new NodeThreadInbox(time, new RequestLimits(context, server.join(HEAP), () -> "a", () -> 0),
      new UrgentCommandInboxReserve(context.machines()),
      new Instrumentation(time, new LogLines(time, "a", "", false), "a", ""), () -> {
        throw new RejectedException(RejectedException.Reason.STOPPED, "this test has no running node");
      }, broken -> { });
  }

  private static long acceptedOfBurst(NodeThreadInbox inbox, int bytes) {
    return Stream.generate(() -> submit(inbox, RequestKind.COMMAND, bytes)).limit(BURST)
      .filter(request -> !request.isComplete()).count();
  }

  private static Future<Buffer> submit(NodeThreadInbox inbox, RequestKind kind, int bytes) {
    return inbox.requestWithCopy(kind, "", Buffer.buffer(new byte[bytes]), copy -> (loop, now, caller) -> { });
  }

  @Test
  void aLongWaitLimitsTheNextBurst() {
    NodeThreadInbox inbox = inbox();
    assertEquals(BURST, acceptedOfBurst(inbox, LARGE));
    time.pass(LAG_MILLIS);
    assertEquals(1024, acceptedOfBurst(inbox, LARGE));
  }

  @Test
  void someHundredWritersDoNotShutOutReads() {
    NodeThreadInbox inbox = inbox();
    acceptedOfBurst(inbox, SMALL);
    time.pass(LAG_MILLIS);
    for (int writer = 0; writer < 200; writer++) {
      submit(inbox, RequestKind.COMMAND, SMALL);
    }
    assertFalse(submit(inbox, RequestKind.READ, SMALL).isComplete());
  }

  @Test
  void eachThreadKeepsItsReserveForCommandsThatMayBeUrgent() {
    NodeThreadInbox inbox = inbox();
    acceptedOfBurst(inbox, SMALL);
    time.pass(LAG_MILLIS);
    assertEquals(1024 + UrgentCommandInboxReserve.REQUESTS_PER_THREAD, acceptedOfBurst(inbox, SMALL));
    long ofOtherThread = CompletableFuture.supplyAsync(() -> acceptedOfBurst(inbox, SMALL),
      task -> new Thread(task).start()).join();
    assertEquals(UrgentCommandInboxReserve.REQUESTS_PER_THREAD, ofOtherThread);
  }
}
