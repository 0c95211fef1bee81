package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Clients that send large bodies again as soon as they are refused get a limited part of the server's time. */
class BodyRejectionThrottleTest {

  private static final int BODY = 500_000;

  private final List<Runnable> timers = new ArrayList<>();
  private final BodyRejectionThrottle rejectionThrottle = new BodyRejectionThrottle((task, millis) -> timers.add(task));

  private long[] refuse(int bodies) {
    return LongStream.range(0, bodies).map(body -> {
      long delay = rejectionThrottle.delay(BODY);
      rejectionThrottle.received(BODY, delay);
      return delay;
    }).toArray();
  }

  @Test
  void aBurstIsRefusedAtOnceAndAFloodAtAHundredBodiesASecond() {
    long[] delays = refuse(4_000);
    assertEquals(List.of(0L, 500L, 1_000L, 10_000L, 30_000L),
      List.of(delays[49], delays[50], delays[100], delays[1_000], delays[3_999]));
  }

  @Test
  void aSmallRequestWaitsForNoFlood() {
    refuse(1_000);
    assertEquals(0, rejectionThrottle.delay(10_000));
  }

  @Test
  void bodiesThatNeverArriveMakeNobodyWait() {
    assertEquals(0, LongStream.range(0, 1_000).map(body -> rejectionThrottle.delay(BODY)).sum());
  }

  @Test
  void aFloodLeavesNoDebt() {
    refuse(1_000);
    timers.forEach(Runnable::run);
    assertEquals(0, refuse(50)[49]);
  }
}
