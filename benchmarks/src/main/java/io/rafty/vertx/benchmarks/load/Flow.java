package io.rafty.vertx.benchmarks.load;

import io.rafty.vertx.benchmarks.machine.Usage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * A stream of requests with a bounded number outstanding. The thread that runs it makes all requests; a contender's
 * threads only put the answers into a queue. So each request pays for the way into the library and out again.
 *
 * <p>Without a rate it is a closed loop: every answer allows the next request. A stall then counts only for the
 * requests that were outstanding. With a rate it is an open loop: requests are due at equal intervals, and wait while
 * too many are outstanding. Their latency begins when they are due, so a stall counts for every request that it delays.
 */
final class Flow {

  private static final int DIGITS = 3;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long PATIENCE_SECONDS = 30;
  private static final long SHORTEST_WAIT = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long LONGEST_WAIT = TimeUnit.MILLISECONDS.toNanos(20);
  private static final Executor LATER = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

  private final Request request;
  private final List<Long> servers;
  private final double nanosBetween;
  private final List<Slot> slots;
  private final Deque<Slot> free;
  private final BlockingQueue<Slot> ended = new LinkedBlockingQueue<>();
  private final List<Slot> taken = new ArrayList<>();
  private final Histogram latencies = new Histogram(DIGITS);
  private Optional<Throwable> lastFailure = Optional.empty();
  private long failures;
  private long origin;
  private long made;

  /**
   * Creates a flow, which runs once.
   *
   * @param servers the ids of the servers' processes; empty if the servers run in this one
   */
  Flow(Request request, Work work, List<Long> servers) {
    this.request = request;
    this.servers = servers;
    this.nanosBetween = work.rate() == 0 ? 0 : (double) SECOND / work.rate();
    this.slots = Stream.generate(Slot::new).limit(work.outstanding()).toList();
    this.free = new ArrayDeque<>(slots);
  }

  /** One of the requests that may be outstanding. */
  private final class Slot implements Answer {

    private long due;
    private Optional<Throwable> failure = Optional.empty();

    @Override
    public void answered() {
      ended.add(this);
    }

    @Override
    public void failed(Throwable cause) {
      failure = Optional.of(cause);
      LATER.execute(() -> ended.add(this));
    }
  }

  /**
   * Sends requests for both times, and measures during the second.
   *
   * @throws IllegalStateException if none is answered, or one never ends
   */
  Sample run(long warmMillis, long millis) throws InterruptedException {
    Usage before = Usage.now(servers);
    origin = System.nanoTime();
    if (warmMillis > 0) {
      sendUntil(origin + TimeUnit.MILLISECONDS.toNanos(warmMillis));
      latencies.reset();
      before = Usage.now(servers);
    }
    long begin = System.nanoTime();
    long end = begin + TimeUnit.MILLISECONDS.toNanos(millis);
    List<Double> course = new ArrayList<>();
    for (long from = begin; from < end; from += SECOND) {
      long earlier = latencies.getTotalCount();
      sendUntil(Math.min(end, from + SECOND));
      course.add((double) latencies.getTotalCount() - earlier);
    }
    long count = latencies.getTotalCount();
    double seconds = (System.nanoTime() - begin) / 1e9;
    Usage used = Usage.now(servers).since(before);
    finish(end);
    if (count == 0) {
      throw new IllegalStateException("nothing was answered in " + millis + " ms; " + failures + " requests failed"
        + lastFailure.map(cause -> ", the last with " + cause).orElse(""));
    }
    lastFailure.ifPresent(cause -> System.err.println(failures + " requests failed, the last with " + cause));
    return new Sample(Map.of(), course).with(Metric.PER_SECOND, count / seconds).with(Metric.FAILURES, failures)
      .with(Metric.P50, millis(50)).with(Metric.P99, millis(99)).with(Metric.P999, millis(99.9))
      .with(Metric.MAX, millis(100)).with(Metric.CPU, (used.process() + used.servers()) / 1e3 / count)
      .with(Metric.ALLOCATED, servers.isEmpty() ? used.allocatedBytes() / count : Double.NaN)
      .with(Metric.GENERATOR, used.percentOfCore(servers.isEmpty() ? used.thread() : used.process()))
      .with(Metric.OTHER_LOAD, used.otherLoad());
  }

  private double millis(double percentile) {
    return latencies.getValueAtPercentile(percentile) / 1e6;
  }

  private long nextDue(long now) {
    return nanosBetween == 0 ? now : origin + (long) (made * nanosBetween);
  }

  private void sendUntil(long end) throws InterruptedException {
    for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
      send(now);
      long wait = free.isEmpty() ? end - now : Math.max(SHORTEST_WAIT, nextDue(now) - now);
      collect(Math.min(LONGEST_WAIT, wait), true);
    }
  }

  private void send(long now) {
    while (!free.isEmpty() && nextDue(now) <= now) {
      Slot slot = free.pop();
      slot.due = nextDue(now);
      made++;
      request.make(slot);
    }
  }

  private void collect(long nanos, boolean repeat) throws InterruptedException {
    if (!request.receive(nanos)) {
      Optional.ofNullable(ended.poll(nanos, TimeUnit.NANOSECONDS)).ifPresent(taken::add);
    }
    ended.drainTo(taken);
    long now = System.nanoTime();
    for (Slot slot : taken) {
      if (slot.failure.isPresent()) {
        failures++;
        lastFailure = slot.failure;
        slot.failure = Optional.empty();
        if (repeat) {
          request.make(slot);
          continue;
        }
      }
      latencies.recordValue(now - slot.due);
      free.push(slot);
    }
    taken.clear();
  }

  /** A stall at the end must count, too: waits for the last answers, and adds the requests that never got a turn. */
  private void finish(long end) throws InterruptedException {
    while (free.size() < slots.size()) {
      if (System.nanoTime() - end > PATIENCE_SECONDS * SECOND) {
        throw new IllegalStateException(slots.size() - free.size() + " requests were not answered in "
          + PATIENCE_SECONDS + " s");
      }
      collect(LONGEST_WAIT, false);
    }
    for (long now = System.nanoTime(); nextDue(end) < end; made++) {
      latencies.recordValue(now - nextDue(end));
    }
  }
}
