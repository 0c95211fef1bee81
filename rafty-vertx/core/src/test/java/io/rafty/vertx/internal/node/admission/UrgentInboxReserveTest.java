package io.rafty.vertx.internal.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which commands get room in a full inbox. */
class UrgentInboxReserveTest {

  private static final Buffer PUT = Buffer.buffer("put");
  private static final Buffer RENEW = Buffer.buffer("renew");

  private static final class Locks implements StateMachine, BuiltInStateMachine {

    @Override
    public boolean hasThreadSafeUrgency() {
      return true;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.equals(RENEW);
    }
  }

  private static UrgentInboxReserve of(StateMachine machine) {
    return new UrgentInboxReserve(SessionMachine.of(StateMachines.of(machine)).machines());
  }

  @Test
  void aFloodOnTheSameThreadTakesNoRoomFromTheRenewalsOfSharedData() {
    UrgentInboxReserve reserve = of(new Locks());
    assertEquals(Optional.empty(), reserve.take("", PUT, () -> false));
    assertEquals(FixedLimits.URGENT_REQUESTS,
      Stream.generate(() -> reserve.take("", RENEW, () -> false)).limit(5_000)
        .filter(Optional::isPresent).count());
  }

  @Test
  void aThreadGetsItsShareBackWhenItsRequestsEnd() {
    UrgentInboxReserve reserve = of((index, command) -> Future.succeededFuture(command));
    for (int round = 0; round < 2; round++) {
      List<Completable<Buffer>> taken =
        Stream.generate(() -> reserve.take("", PUT, () -> false)).limit(100).flatMap(Optional::stream).toList();
      assertEquals(UrgentInboxReserve.REQUESTS_PER_THREAD, taken.size());
      taken.forEach(Completable::succeed);
    }
    assertEquals(Optional.empty(), reserve.take("unknown", PUT, () -> false));
  }

  @Test
  void aThreadLosesItsLargeShareOnceItHasFloodedTheNode() {
    UrgentInboxReserve reserve = of((index, command) -> Future.succeededFuture(command));
    List<Completable<Buffer>> taken =
      Stream.generate(() -> reserve.take("", PUT, () -> true)).limit(5_000).flatMap(Optional::stream).toList();
    assertEquals(FixedLimits.URGENT_REQUESTS, taken.size());
    taken.forEach(command -> command.fail(RejectedException.overloaded(OverloadCause.LOAD, "not urgent")));
    assertEquals(UrgentInboxReserve.REQUESTS_PER_THREAD,
      Stream.generate(() -> reserve.take("", PUT, () -> true)).limit(5_000).filter(Optional::isPresent).count());
  }
}
