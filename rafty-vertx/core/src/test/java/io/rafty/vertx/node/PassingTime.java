package io.rafty.vertx.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** An environment in which time passes only when a test says so. */
public class PassingTime implements Env {

  private final TreeMap<Long, Deque<Runnable>> tasks = new TreeMap<>();
  private final RandomGenerator random = new SplittableRandom(1);
  private long now;

  /** Runs the tasks that become due meanwhile. */
  public void pass(long millis) {
    long until = now + millis;
    while (!tasks.isEmpty() && tasks.firstKey() <= until) {
      Map.Entry<Long, Deque<Runnable>> next = tasks.pollFirstEntry();
      now = next.getKey();
      next.getValue().forEach(Runnable::run);
    }
    now = until;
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
  public void execute(Runnable task) {
    schedule(0, task);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    tasks.computeIfAbsent(now + delayMillis, at -> new ArrayDeque<>()).add(task);
    return () -> { };
  }

  @Override
  public RandomGenerator random() {
    return random;
  }
}
