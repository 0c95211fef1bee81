package io.rafty.vertx.benchmarks.bus;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The fate of each message. Times are nanoseconds. Any thread may call. */
final class Ledger {

  private static final long SECOND = 1_000_000_000;

  enum Kind {
    /** Not a message: it arrives when {@code completion()} succeeds. */
    REGISTRATION("new consumers"),
    FRESH("first sends to them"),
    LIVE("to consumers on healthy nodes"),
    SHARED("to the address of all nodes"),
    PROBE("to and from nodes that return");

    final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  private record Sent(int number, Kind kind, long at) {
  }

  private record Arrival(int host, long at) {
  }

  private final AtomicInteger numbers = new AtomicInteger();
  private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
  private final Map<Integer, Arrival> arrivals = new ConcurrentHashMap<>();
  private final Set<Integer> failures = ConcurrentHashMap.newKeySet();

  /** Returns the number of the message. */
  int sent(Kind kind, long at) {
    int number = numbers.incrementAndGet();
    sent.add(new Sent(number, kind, at));
    return number;
  }

  void arrived(int number, int host, long at) {
    arrivals.putIfAbsent(number, new Arrival(host, at));
  }

  void failed(int number) {
    failures.add(number);
  }

  boolean hasArrived(int number) {
    return arrivals.containsKey(number);
  }

  /** A message that has not arrived has failed if its sender was told so, and is lost otherwise. */
  Sample count(Kind kind, long from, long to) {
    List<Sent> all = between(from, to).filter(each -> each.kind == kind).toList();
    List<Sent> missing = all.stream().filter(each -> !hasArrived(each.number)).toList();
    long failed = missing.stream().filter(each -> failures.contains(each.number)).count();
    return Sample.of(Metric.SENT, all.size()).with(Metric.FAILURES, failed).with(Metric.LOST, missing.size() - failed)
      .with(Metric.LATE, all.stream().filter(each -> hasArrived(each.number) && !prompt(each)).count());
  }

  /** Milliseconds from {@code from} to the last message for any node that no healthy node has received. */
  double lastAstray(List<Integer> deadHosts, long from, long to) {
    return between(from, to).filter(each -> each.kind == Kind.SHARED)
      .filter(each -> !hasArrived(each.number) || deadHosts.contains(arrivals.get(each.number).host))
      .mapToLong(each -> each.at - from).max().orElse(0) / 1e6;
  }

  /** For each second, the percentage of its messages that have not arrived within a second. */
  List<Double> course(long from, long to) {
    return IntStream.range(0, (int) ((to - from) / SECOND))
      .mapToObj(second -> between(from + second * SECOND, from + (second + 1) * SECOND)
        .filter(each -> each.kind != Kind.PROBE && each.kind != Kind.REGISTRATION)
        .mapToInt(each -> prompt(each) ? 0 : 100).average().orElse(0)).toList();
  }

  private boolean prompt(Sent message) {
    return hasArrived(message.number) && arrivals.get(message.number).at - message.at <= SECOND;
  }

  private Stream<Sent> between(long from, long to) {
    return sent.stream().filter(each -> each.at >= from && each.at < to);
  }
}
