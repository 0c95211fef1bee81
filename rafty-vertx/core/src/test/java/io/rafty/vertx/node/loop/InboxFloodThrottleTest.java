package io.rafty.vertx.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.node.Env;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A flood of tasks must not keep the event loop from its timers and from the network. */
class InboxFloodThrottleTest implements Env {

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<Runnable> nextPass = new ArrayDeque<>();
  private final List<Integer> done = new ArrayList<>();
  private final Map<Class<?>, Object> shared = new HashMap<>();
  private final InboxFloodThrottle inbox = new InboxFloodThrottle(this);
  private final InboxFloodThrottle other = new InboxFloodThrottle(this);
  private boolean eventLoop = true;
  private long now;

  private void runUntilIdle() {
    while (!nextPass.isEmpty()) {
      runPass();
    }
  }

  /** The task takes four milliseconds. */
  private void submit(InboxFloodThrottle throttle, int number) {
    throttle.run(() -> {
      done.add(number);
      throttle.begun(now, InboxFloodThrottle.MAX_REQUESTS_PER_TASK);
      now += 4;
    });
  }

  private void flood(int count) {
    IntStream.range(0, count).forEach(number -> submit(inbox, number));
  }

  private void runPass() {
    tasks.addAll(nextPass);
    nextPass.clear();
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static List<Integer> numbersBelow(int end) {
    return IntStream.range(0, end).boxed().toList();
  }

  @Test
  void nothingWaitsWhileTheNetworkIsReadInTime() {
    for (int number = 0; number < 20; number++) {
      submit(inbox, number);
      assertEquals(number + 1, done.size());
      runPass();
    }
  }

  @Test
  void tasksWaitInOrderForTheNetwork() {
    flood(20);
    assertEquals(4, done.size());
    runPass();
    assertEquals(numbersBelow(8), done);
    submit(inbox, 20);
    runUntilIdle();
    assertEquals(numbersBelow(21), done);
  }

  @Test
  void theWorkInOnePassDoesNotGrowWithTheNumberOfGroups() {
    List<InboxFloodThrottle> groups = Stream.generate(() -> new InboxFloodThrottle(this)).limit(250).toList();
    IntStream.range(0, 250).forEach(number -> submit(groups.get(number), number));
    assertEquals(4, done.size());
    runPass();
    assertEquals(8, done.size());
    runUntilIdle();
    assertEquals(numbersBelow(250), done);
  }

  @Test
  void aQuietGroupDoesNotWaitForTheBacklogOfAnotherGroup() {
    flood(20);
    submit(other, -1);
    runPass();
    assertEquals(List.of(0, 1, 2, 3, 4, -1, 5, 6), done);
  }

  @Test
  void aGroupWithSmallTasksGetsAsManyRequestsPerTurnAsAGroupWithFullTasks() {
    flood(20);
    for (int task = 0; task < 1500; task++) {
      other.run(() -> {
        done.add(-1);
        other.begun(now, 1);
      });
    }
    runPass();
    assertEquals(InboxFloodThrottle.MAX_REQUESTS_PER_TASK, done.indexOf(5) - done.indexOf(4) - 1);
  }

  @Test
  void nodesOnWorkerThreadsDoNotPauseEachOther() {
    eventLoop = false;
    flood(20);
    submit(other, -1);
    assertEquals(List.of(0, 1, 2, 3, -1), done);
  }

  @Test
  void noTaskOfAStoppedNodeWaits() {
    flood(20);
    inbox.end();
    submit(inbox, 20);
    assertEquals(numbersBelow(21), done);
  }

  @Test
  void otherGroupsContinueWhenAWaitingNodeStops() {
    flood(20);
    submit(other, -1);
    inbox.end();
    assertEquals(numbersBelow(20), done);
    runPass();
    assertEquals(-1, done.get(20));
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public <T> T sharedOnEventLoop(Class<T> type, Supplier<T> create) {
    return eventLoop ? type.cast(shared.computeIfAbsent(type, first -> create.get())) : create.get();
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void afterNetwork(Runnable task) {
    nextPass.add(task);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    throw new AssertionError("a timer ends with its verticle, and would leave the other groups paused");
  }

  @Override
  public RandomGenerator random() {
    return new SplittableRandom(1);
  }
}
