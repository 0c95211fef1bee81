package io.rafty.vertx.cluster.internal.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.vertx.SharedDataThrottle.CallSize;
import io.rafty.vertx.cluster.internal.vertx.SharedDataThrottle.Kind;
import io.rafty.vertx.internal.node.PassingTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A burst of calls waits in the throttle's queue, and not in the task queue of the Raft thread. */
class SharedDataThrottleTest {

  private static final int ROOM_FOR_CALLS = 10_000;

  private final List<Runnable> whenOver = new ArrayList<>();
  /** The time that has passed within tasks. */
  private long cpuMillis;
  private final PassingTime time = new PassingTime() {
    @Override
    public long now() {
      return super.now() + cpuMillis;
    }

    @Override
    public Timer whenOver(Runnable task) {
      whenOver.add(task);
      return () -> { };
    }
  };
  private final SharedDataThrottle throttle =
    new SharedDataThrottle(time, (long) ROOM_FOR_CALLS * SharedDataThrottle.CALL_BYTES);
  /** The calls that have reached Raft, in that order. */
  private final List<Promise<Integer>> begun = new ArrayList<>();

  private List<Future<Integer>> burst(Kind kind, int calls, int bytes) {
    return burst(kind, calls, new CallSize(bytes, () -> 0));
  }

  private List<Future<Integer>> burst(Kind kind, int calls, CallSize size) {
    return IntStream.range(0, calls).mapToObj(number -> Future.<Integer>future(result ->
      throttle.submit(kind, size, () -> Future.future(begun::add), result))).toList();
  }

  private void answerAll() {
    for (int i = 0; i < begun.size(); i++) {
      begun.get(i).tryComplete(i);
      time.pass(i == begun.size() - 1 ? 10 : 0);
    }
  }

  private static void assertOverloaded(Future<?> call) {
    assertEquals(RejectedException.Reason.OVERLOADED, assertInstanceOf(RejectedException.class, call.cause()).reason());
  }

  @Test
  void aBurstReachesRaftInOrderAndOnlyAsFastAsItIsAnswered() {
    List<Future<Integer>> calls = burst(Kind.DATA, ROOM_FOR_CALLS, 0);
    time.pass(100);
    assertEquals(SharedDataThrottle.MIN_OPEN_CALLS, begun.size());

    answerAll();

    assertEquals(IntStream.range(0, ROOM_FOR_CALLS).boxed().toList(), calls.stream().map(Future::result).toList());
  }

  @Test
  void theNumberOfOpenCallsFollowsTheResponseTime() {
    burst(Kind.DATA, ROOM_FOR_CALLS, 0);
    time.pass(10);
    List<Integer> open = new ArrayList<>();
    for (long millis : List.of(0L, 0L, 0L, 0L, SharedDataThrottle.FAST_CALL_MILLIS + 1, 0L)) {
      time.pass(millis);
      List.copyOf(begun).forEach(call -> call.tryComplete(0));
      begun.clear();
      time.pass(10);
      open.add(begun.size());
    }

    assertEquals(List.of(512, 1024, 2048, 2048, 256, 512), open);
  }

  @Test
  void aBurstStartsWithFewOpenCallsAfterAnEarlierBurstAndAfterSingleCalls() {
    burst(Kind.DATA, ROOM_FOR_CALLS, 0);
    time.pass(10);
    answerAll();
    for (int i = 0; i < SharedDataThrottle.MAX_OPEN_CALLS; i++) {
      begun.clear();
      burst(Kind.DATA, 1, 0);
      time.pass(10);
      answerAll();
    }
    begun.clear();
    burst(Kind.DATA, ROOM_FOR_CALLS, 0);
    time.pass(100);

    assertEquals(SharedDataThrottle.MIN_OPEN_CALLS, begun.size());
  }

  @Test
  void aCallThatHasWaitedThroughAnOutageReportsTheOutage() {
    ClusterException outage = ClusterManagerExceptions.noMajority();
    Future<Integer> waiting = burst(Kind.DATA, SharedDataThrottle.MIN_OPEN_CALLS + 1, 0)
      .get(SharedDataThrottle.MIN_OPEN_CALLS);
    time.pass(SharedDataThrottle.MAX_STALL_MILLIS + 1);
    List.copyOf(begun).forEach(open -> open.fail(outage));
    time.pass(10);

    assertEquals(outage, waiting.cause());
    assertEquals(SharedDataThrottle.MIN_OPEN_CALLS, begun.size());
  }

  @Test
  void socketsAndTimersRunBetweenTheCallsOfABurst() {
    burst(Kind.LOCK, ROOM_FOR_CALLS, 0);
    time.pass(0);

    assertTrue(!begun.isEmpty() && begun.size() < ROOM_FOR_CALLS / 10, () -> begun.size() + " calls");
  }

  @Test
  void aTurnEndsEarlyIfCallsAreSlowToStart() {
    for (int i = 0; i < 100; i++) {
      throttle.submit(Kind.DATA, CallSize.NONE, () -> {
        cpuMillis++;
        return Future.future(begun::add);
      }, Promise.<Integer>promise());
    }
    time.pass(0);

    assertEquals(10, begun.size());
  }

  @Test
  void fewerLargeCallsAreOpenAtATime() {
    burst(Kind.DATA, 4, SharedDataThrottle.MAX_OPEN_BYTES / 4);
    time.pass(100);
    burst(Kind.DATA, 1, 0);
    time.pass(100);

    assertEquals(4, begun.size());
  }

  @Test
  void fewerCallsWithLargeAnswersAreOpenAtATime() {
    burst(Kind.DATA, 100, new CallSize(0, () -> SharedDataThrottle.MAX_OPEN_BYTES / 4));
    time.pass(100);

    assertEquals(4, begun.size());
  }

  @Test
  void largeAnswersAreRefusedWhileCallersDoNotTakeThem() {
    CallSize large = new CallSize(0, () -> SharedDataThrottle.SMALL_RESPONSE_BYTES + 1);
    throttle.unread(Integer.MAX_VALUE);
    Future<Integer> refused = burst(Kind.DATA, 1, large).get(0);
    burst(Kind.DATA, 1, new CallSize(0, () -> SharedDataThrottle.SMALL_RESPONSE_BYTES));
    time.pass(100);
    assertOverloaded(refused);

    throttle.unread(-Integer.MAX_VALUE);
    burst(Kind.DATA, 1, large);
    time.pass(100);

    assertEquals(2, begun.size());
  }

  @Test
  void callsWithoutRoomAreRefusedAtOnceButNotARelease() {
    burst(Kind.DATA, ROOM_FOR_CALLS, 0);
    assertOverloaded(burst(Kind.DATA, 1, 0).get(0));
    assertOverloaded(burst(Kind.LOCK, 1, 0).get(0));
    Future<Integer> release = burst(Kind.RELEASE, 1, 0).get(0);

    time.pass(100);
    answerAll();

    assertEquals(ROOM_FOR_CALLS, release.result());
  }

  @Test
  void requestsThatWaitForALockDoNotHoldUpOtherCalls() {
    burst(Kind.LOCK, 2 * SharedDataThrottle.MAX_OPEN_CALLS, 0);
    burst(Kind.DATA, 1, 0);
    time.pass(100);

    assertEquals(2 * SharedDataThrottle.MAX_OPEN_CALLS + 1, begun.size());
  }

  @Test
  void aBurstWaitsForAsLongAsTheClusterWorksThroughIt() {
    List<Future<Integer>> calls = burst(Kind.DATA, SharedDataThrottle.MIN_OPEN_CALLS + 10, 0);
    for (int i = 0; i < 10; i++) {
      time.pass(SharedDataThrottle.MAX_STALL_MILLIS / 2);
      begun.get(i).complete(i);
    }

    answerAll();

    assertTrue(calls.stream().allMatch(Future::succeeded));
  }

  @Test
  void aCallThatHasWaitedTooLongWhileNoneSucceedsIsRefused() {
    List<Future<Integer>> calls = burst(Kind.DATA, SharedDataThrottle.MIN_OPEN_CALLS + 1, 0);
    Future<Integer> release = burst(Kind.RELEASE, 1, 0).get(0);
    time.pass(SharedDataThrottle.MAX_STALL_MILLIS + 1);

    List.copyOf(begun).forEach(open -> open.fail("no answer"));
    time.pass(10);
    answerAll();

    assertOverloaded(calls.get(SharedDataThrottle.MIN_OPEN_CALLS));
    assertEquals(SharedDataThrottle.MIN_OPEN_CALLS, release.result());
  }

  @Test
  void waitingAndLaterCallsFailWhenTheNodeHasLeft() {
    Future<Integer> waiting = burst(Kind.DATA, SharedDataThrottle.MIN_OPEN_CALLS + 1, 0)
      .get(SharedDataThrottle.MIN_OPEN_CALLS);
    time.pass(100);

    whenOver.forEach(Runnable::run);

    assertInstanceOf(ClusterException.class, waiting.cause());
    assertInstanceOf(ClusterException.class, burst(Kind.LOCK, 1, 0).get(0).cause());
  }
}
