package io.rafty.vertx.internal.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.admission.RequestLimits.Load;
import io.rafty.vertx.internal.node.admission.RequestLimits.Priority;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Requests that never complete fill a server's limits, and then its reserve. */
class RequestLimitsTest {

  private static final int KIB = 1024;

  private static final class AllUrgent implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return true;
    }
  }

  private final RaftOptions options = new RaftOptions().setNodeId("a").setMaxCommandBytes(4 * KIB);
  private final RequestLimits limits = new RequestLimits(
    NodeBench.context(new PassingTime(), options, new AllUrgent(), broken -> { }), SharedHeapBudgets.Parts.ALONE,
      () -> "a",
    () -> 0);

  private int admitted(int bytes, Consumer<Buffer> admission) {
    Buffer body = Buffer.buffer(new byte[bytes]);
    int before = limits.open();
    assertThrows(RejectedException.class, () -> {
      for (int i = 0; i < 100_000; i++) {
        admission.accept(body);
        limits.enter(0, Load.COMMAND, body);
      }
    });
    return limits.open() - before;
  }

  @Test
  void noPriorityCrowdsOutAHigherOne() {
    options.setMaxPendingRequests(10);
    assertEquals(10, admitted(1, body -> limits.admit(Load.READ, body)));
    assertEquals(FixedLimits.URGENT_REQUESTS, admitted(KIB, body -> limits.admit("", body)));
    assertEquals(FixedLimits.RESERVED_REQUESTS, admitted(0, body -> limits.admit(Priority.READ_INDEX, body)));
    assertEquals(FixedLimits.RESERVED_REQUESTS,
      admitted(FixedLimits.OPERATION_BYTES, body -> limits.admit(Priority.OPERATOR, body)));
  }

  @Test
  void aLargeEstimateCausesNoRejectionWhileTheNodeHasPlentyOfRoom() {
    options.setMaxPendingBytes(6 * KIB);
    limits.enter(0, Load.COMMAND, Buffer.buffer(new byte[3 * KIB]));
    assertTrue(limits.refusalBeforeEncoding(1000 * KIB).isEmpty());
    Buffer more = Buffer.buffer(new byte[KIB]);
    limits.enter(0, Load.COMMAND, more);
    assertTrue(limits.refusalBeforeEncoding(2 * KIB).isEmpty());
    assertTrue(limits.refusalBeforeEncoding(2 * KIB + 1).isPresent());
    limits.leave(Load.COMMAND, more, 0, null);
    assertTrue(limits.refusalBeforeEncoding(2 * KIB + 1).isEmpty());
    options.setMaxPendingBytes(20 * KIB);
    limits.enter(0, Load.COMMAND, Buffer.buffer(new byte[13 * KIB]));
    assertTrue(limits.refusalBeforeEncoding(1000 * KIB).isEmpty(), "the largest valid command still fits");
  }

  @Test
  void theReserveIsAsLargeBeyondTheLimitOfBytes() {
    options.setMaxPendingBytes(8 * KIB);
    assertEquals(2, admitted(4 * KIB, body -> limits.admit("", body)), "a large command is never urgent");
    assertEquals(FixedLimits.URGENT_REQUESTS, admitted(KIB, body -> limits.admit("", body)), 1);
    assertEquals(FixedLimits.RESERVED_REQUESTS, admitted(KIB, body -> limits.admit(Priority.READ_INDEX, body)));
    assertEquals(FixedLimits.RESERVED_REQUESTS,
      admitted(FixedLimits.OPERATION_BYTES, body -> limits.admit(Priority.OPERATOR, body)));
  }
}
