package io.rafty.vertx.internal.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.admission.AdmissionWindow.End;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server completes its requests in their order, at a speed that the test sets. Time passes in milliseconds. */
class AdmissionWindowTest {

  private static final int SMALL = 100;
  private static final int LARGE = 1_000_000;
  private static final long TIMEOUT = new RaftOptions().getRequestTimeout();

  private record Request(int bytes, long since) {
  }

  private final PassingTime time = new PassingTime();
  private final Deque<Request> open = new ArrayDeque<>();
  private int inInbox;
  private final AdmissionWindow window = new AdmissionWindow(time, new RaftOptions(), () -> inInbox, () -> 0);
  private double smallMillis = 1;
  private double largeMillis = 100;
  /** The time that each request takes even without a queue. */
  private long distanceMillis;
  private double credit;
  private long completed;
  private long expired;
  private long rejected;
  private long lastLatency;

  private boolean submit(int bytes) {
    if (window.rejects(bytes, true)) {
      rejected++;
      return false;
    }
    open.add(new Request(bytes, time.now()));
    window.enter(time.now(), bytes);
    return true;
  }

  private void burst(int requests, int bytes) {
    IntStream.range(0, requests).forEach(each -> submit(bytes));
  }

  private void run(long millis, int perMilli, int bytes) {
    for (long end = time.now() + millis; time.now() < end; ) {
      burst(perMilli, bytes);
      time.pass(1);
      credit++;
      while (!open.isEmpty() && endOldest()) {
        open.remove();
      }
      credit = open.isEmpty() || time.now() - open.element().since < distanceMillis ? 0 : credit;
      window.tick(time.now());
    }
  }

  private boolean endOldest() {
    Request oldest = open.element();
    long age = time.now() - oldest.since;
    double needed = oldest.bytes == LARGE ? largeMillis : smallMillis;
    if (age >= distanceMillis && credit >= needed) {
      credit -= needed;
      completed++;
      lastLatency = age;
      window.leave(oldest.bytes, oldest.since + TIMEOUT, End.COMPLETED);
      return true;
    } else if (age >= TIMEOUT) {
      expired++;
      window.leave(oldest.bytes, oldest.since + TIMEOUT, End.EXPIRED);
    }
    return age >= TIMEOUT;
  }

  private void stall(long millis, int perMilli) {
    double before = smallMillis;
    smallMillis = Double.MAX_VALUE;
    run(millis, perMilli, SMALL);
    smallMillis = before;
    credit = 0;
  }

  @Test
  void aLastingOverloadKeepsTheServerBusyAndTheQueueShort() {
    run(20_000, 2, SMALL);
    assertEquals(20_000, completed, 200);
    assertEquals(0, expired);
    assertEquals(500, lastLatency, 100);
  }

  @Test
  void aBurstThatFitsIntoTheTimeoutIsAdmittedWhileItArrives() {
    run(1_000, 5, SMALL);
    run(TIMEOUT, 0, SMALL);
    assertEquals(5_000, completed);
  }

  @Test
  void aBurstIsAdmittedAgainSoonAfterAnOverload() {
    run(10_000, 2, SMALL);
    run(AdmissionWindow.CALM_MILLIS + 10, 0, SMALL);
    rejected = 0;
    burst(4_000, SMALL);
    assertEquals(0, rejected);
  }

  @Test
  void pausesStartNoLimit() {
    smallMillis = 0.1;
    for (int pause = 0; pause < 5; pause++) {
      run(300, 1, SMALL);
      stall(3_000, 1);
    }
    assertEquals(0, rejected);
  }

  @Test
  @Tag("full")
  void onePauseStartsNoLimitWheneverItBegins() {
    Map<Integer, Long> rejectedByMoment = new TreeMap<>();
    for (int moment = 2_000; moment < 2_250; moment++) {
      AdmissionWindowTest server = new AdmissionWindowTest();
      server.smallMillis = 0.1;
      server.distanceMillis = 3;
      server.run(moment, 1, SMALL);
      server.stall(1_000, 1);
      server.run(2_000, 1, SMALL);
      if (server.rejected > 0) {
        rejectedByMoment.put(moment, server.rejected);
      }
    }
    assertEquals(Map.of(), rejectedByMoment);
  }

  @Test
  void aFewRequestsThatExpireStartNoLimit() {
    for (int request = 0; request < 5; request++) {
      submit(SMALL);
      stall(1_000, 0);
    }
    stall(TIMEOUT - 1_500, 0);
    burst(1_000, SMALL);
    assertEquals(List.of(4L, 0L), List.of(expired, rejected));
  }

  @Test
  void aServerThatCompletesNothingHoldsFewRequestsAndRecovers() {
    stall(3 * TIMEOUT, 1);
    assertEquals(AdmissionWindow.UNMEASURED_REQUESTS, open.size());
    smallMillis = 0.1;
    run(1_000, 1, SMALL);
    rejected = 0;
    run(1_000, 1, SMALL);
    assertEquals(0, rejected);
  }

  @Test
  void smallRequestsGetThroughBesideAFloodOfLargeRequests() {
    for (int step = 0; step < 400; step++) {
      burst(2, LARGE);
      assertTrue(submit(SMALL), "step " + step);
      run(50, 0, SMALL);
    }
    assertTrue(rejected > 500 && lastLatency < 1_000, rejected + " rejected, " + lastLatency + " ms");
  }

  @Test
  void aDistantClusterKeepsItsSpeed() {
    distanceMillis = 800;
    run(20_000, 2, SMALL);
    long before = completed;
    run(20_000, 2, SMALL);
    assertEquals(20_000, completed - before, 1_000);
  }

  @Test
  void theSpeedReturnsAfterEachRequestHasBecomeSlowerThanTheQueueIsLong() {
    run(10_000, 2, SMALL);
    distanceMillis = 1_000;
    run(60_000, 2, SMALL);
    long before = completed;
    run(20_000, 2, SMALL);
    assertEquals(20_000, completed - before, 2_000);
  }

  @Test
  void requestsInTheInboxCountOnlyAgainstRequestsBehindThem() {
    run(10_000, 2, SMALL);
    run(400, 0, SMALL);
    inInbox = 1_000;
    assertTrue(window.rejects(SMALL, true));
    assertFalse(window.rejects(SMALL, false));
  }
}
