package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
class BulkTasksTest implements Env {

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<Runnable> nextPass = new ArrayDeque<>();
  private final List<Integer> done = new ArrayList<>();
  private final Map<Class<?>, Object> shared = new HashMap<>();
  private final BulkTasks inbox = new BulkTasks(this);
  private final BulkTasks other = new BulkTasks(this);
  private boolean eventLoop = true;
  private long now;

  private void runUntilIdle() {
    while (!nextPass.isEmpty()) {
      runPass();
    }
  }

  /** Submits a task that takes four milliseconds. */
  private void submit(BulkTasks throttle, int number) {
    throttle.run(() -> {
      done.add(number);
      now += 4;
      throttle.spend(1, 0);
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
    assertEquals(3, done.size());
    runPass();
    assertEquals(numbersBelow(6), done);
    submit(inbox, 20);
    runUntilIdle();
    assertEquals(numbersBelow(21), done);
  }

  @Test
  void theWorkInOnePassDoesNotGrowWithTheNumberOfGroups() {
    List<BulkTasks> groups = Stream.generate(() -> new BulkTasks(this)).limit(250).toList();
    IntStream.range(0, 250).forEach(number -> submit(groups.get(number), number));
    assertEquals(3, done.size());
    runPass();
    assertEquals(6, done.size());
    runUntilIdle();
    assertEquals(numbersBelow(250), done);
  }

  @Test
  void aQuietGroupDoesNotWaitForTheBacklogOfAnotherGroup() {
    flood(20);
    submit(other, -1);
    runPass();
    assertEquals(List.of(0, 1, 2, 3, 4, -1), done);
  }

  @Test
  void aGroupWithQuickTasksGetsItsShareBesideAGroupWithSlowTasks() {
    flood(100);
    for (int task = 0; task < 400; task++) {
      other.run(() -> {
        done.add(-1);
        now++;
        other.spend(1, 0);
      });
    }
    IntStream.range(0, 30).forEach(pass -> runPass());
    long quickMillis = done.stream().filter(number -> number < 0).count();
    assertTrue(quickMillis > now / 5 && quickMillis < now / 2, quickMillis + " of " + now + " ms");
  }

  @Test
  void lightWorkSchedulesNothing() {
    for (int task = 0; task < 100; task++) {
      inbox.run(() -> inbox.spend(1, 100));
      now += 50;
    }
    assertEquals(0, nextPass.size() + tasks.size());
  }

  @Test
  void bytesEndAPassAlthoughNoTimeHasPassed() {
    IntStream.range(0, 3).forEach(number -> inbox.run(() -> {
      done.add(number);
      inbox.spend(1, BulkWork.BYTES_PER_PASS);
    }));
    assertEquals(numbersBelow(1), done);
    runPass();
    assertEquals(numbersBelow(2), done);
  }

  @Test
  void theRestOfATaskComesBeforeLaterTasks() {
    inbox.run(() -> inbox.continueWith(() -> done.add(0)));
    inbox.runShort(() -> done.add(1));
    runPass();
    assertEquals(numbersBelow(2), done);
  }

  @Test
  void waitingWorkGetsItsTurnAlthoughNewWorkSpendsEachPass() {
    flood(5);
    for (int pass = 0; pass < 2; pass++) {
      nextPass.add(() -> new BulkWork(this).spend(1, BulkWork.BYTES_PER_PASS));
      runPass();
    }
    assertEquals(numbersBelow(5), done);
  }

  @Test
  void nodesOnWorkerThreadsDoNotPauseEachOther() {
    eventLoop = false;
    flood(20);
    submit(other, -1);
    assertEquals(List.of(0, 1, 2, -1), done);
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
