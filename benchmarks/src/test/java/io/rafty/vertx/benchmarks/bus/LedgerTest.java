package io.rafty.vertx.benchmarks.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.bus.Ledger.Kind;
import io.rafty.vertx.benchmarks.load.Metric;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LedgerTest {

  private static final long SECOND = 1_000_000_000;

  private final Ledger ledger = new Ledger();

  @Test
  void aMissingMessageIsLostUnlessItsSenderWasTold() {
    ledger.arrived(ledger.sent(Kind.LIVE, 0), 1, SECOND);
    ledger.arrived(ledger.sent(Kind.LIVE, 0), 1, 2 * SECOND);
    ledger.failed(ledger.sent(Kind.LIVE, 0));
    ledger.sent(Kind.LIVE, 0);
    ledger.sent(Kind.LIVE, 0);
    ledger.sent(Kind.PROBE, 0);
    ledger.sent(Kind.LIVE, SECOND);

    assertEquals(Map.of(Metric.SENT, 5.0, Metric.FAILURES, 1.0, Metric.LOST, 2.0, Metric.LATE, 1.0),
      ledger.count(Kind.LIVE, 0, SECOND).figures());
    assertEquals(List.of(80.0, 100.0), ledger.course(0, 2 * SECOND));
  }

  @Test
  void aMessageThatAFrozenNodeReceivesAfterItsThawWentAstray() {
    int frozen = 7;
    ledger.sent(Kind.SHARED, 2 * SECOND);
    assertEquals(1_000, ledger.lastAstray(List.of(frozen), SECOND, 9 * SECOND));

    ledger.arrived(ledger.sent(Kind.SHARED, 4 * SECOND), frozen, 10 * SECOND);
    ledger.arrived(ledger.sent(Kind.SHARED, 6 * SECOND), 1, 10 * SECOND);
    assertEquals(3_000, ledger.lastAstray(List.of(frozen), SECOND, 9 * SECOND));
  }
}
