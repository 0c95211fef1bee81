package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.memory.StateQuotaSizes;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeated writes to the same keys make a small entry, so release 4a9f3a35 accepts any number of them. */
@Tag("full")
class RepeatedWritesTest {

  record Report(Map<Integer, Long> totals) {
  }

  @Test
  void aTimerThatAddsUpHalfAMillionValuesRunsInAHeapOf256MiB() {
    ScriptedService<Report, Void> service = ScriptedService.of(Report.class);
    service.leader.machine.useLimits(new HandlerLimits() {
      @Override
      public long now() {
        return 0;
      }

      @Override
      public long maxWriteBytes() {
        return StateQuotaSizes.handlerWrites(256 << 20);
      }
    });
    service.run((report, step) -> step.schedule("nightly", Duration.ZERO, new ScriptedService.Run()));
    service.script((report, step) -> {
      for (int sale = 0; sale < 500_000; sale++) {
        report.totals.merge(sale % 10, 1L, Long::sum);
      }
    });
    assertEquals("", service.leader.commitTimer().refusal().map(Throwable::getMessage).orElse(""));
  }
}
