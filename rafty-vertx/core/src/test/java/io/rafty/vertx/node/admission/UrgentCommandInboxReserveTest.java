package io.rafty.vertx.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.options.FixedLimits;
import io.rafty.vertx.safecalls.ThreadSafeIsUrgentMarker;
import io.rafty.vertx.session.SessionMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who gets room in a full inbox. */
class UrgentCommandInboxReserveTest {

  private static final Buffer PUT = Buffer.buffer("put");
  private static final Buffer RENEW = Buffer.buffer("renew");

  private static final class Locks implements StateMachine, ThreadSafeIsUrgentMarker {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.equals(RENEW);
    }
  }

  private static UrgentCommandInboxReserve of(StateMachine machine) {
    return new UrgentCommandInboxReserve(SessionMachine.of(StateMachines.of(machine)).machines());
  }

  @Test
  void aFloodOnTheSameThreadTakesNoRoomFromTheRenewalsOfSharedData() {
    UrgentCommandInboxReserve reserve = of(new Locks());
    assertEquals(Optional.empty(), reserve.take("", PUT));
    assertEquals(FixedLimits.URGENT_REQUESTS,
      Stream.generate(() -> reserve.take("", RENEW)).limit(5_000).filter(Optional::isPresent).count());
  }

  @Test
  void aThreadGetsItsShareBackWhenItsRequestsEnd() {
    UrgentCommandInboxReserve reserve = of((index, command) -> Future.succeededFuture(command));
    for (int round = 0; round < 2; round++) {
      List<Runnable> taken = Stream.generate(() -> reserve.take("", PUT)).limit(100).flatMap(Optional::stream).toList();
      assertEquals(UrgentCommandInboxReserve.REQUESTS_PER_THREAD, taken.size());
      taken.forEach(Runnable::run);
    }
    assertEquals(Optional.empty(), reserve.take("unknown", PUT));
  }
}
