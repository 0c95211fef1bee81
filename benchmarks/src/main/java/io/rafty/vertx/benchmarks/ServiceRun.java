package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.AccountCluster.Bank;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Measures {@code Service.create} beside {@code Service.of}: a cluster of each, which take turns. */
final class ServiceRun {

  private static final List<Integer> CALLERS = List.of(1024, 64, 1);
  private static final int REQUESTS_PER_SECOND = 1000;
  private static final int ROUND_TRIP_MILLIS = 5;

  private interface Measurement {

    double of(AccountCluster cluster) throws InterruptedException;
  }

  private final AccountCluster replaying;
  private final AccountCluster transactional;
  private final int rounds;

  private ServiceRun(AccountCluster replaying, AccountCluster transactional, int rounds) {
    this.replaying = replaying;
    this.transactional = transactional;
    this.rounds = rounds;
  }

  static void run(Choices choices) throws IOException, InterruptedException {
    List<Integer> sizes = choices.numbers("records", "100000,1000000", 1);
    int rounds = choices.number("rounds", 7, 1);
    choices.check();
    for (int records : sizes) {
      run(records, 0, rounds);
    }
    run(sizes.get(0), ROUND_TRIP_MILLIS, rounds);
  }

  @SuppressWarnings("deprecation") // it is the baseline
  private static void run(int records, int roundTripMillis, int rounds) throws IOException, InterruptedException {
    System.out.printf(Locale.ROOT, "%,d records, round trips of %d ms added: of, create, ratio%n", records,
      roundTripMillis);
    long empty = usedHeap();
    try (AccountCluster of = new AccountCluster(Service.of("bank", Bank.class), records, roundTripMillis)) {
      long withOf = usedHeap();
      try (AccountCluster create = new AccountCluster(Service.create("bank", Bank.class), records, roundTripMillis)) {
        print("heap of a server, MB", (withOf - empty) / 1e6 / AccountCluster.SERVERS,
          (usedHeap() - withOf) / 1e6 / AccountCluster.SERVERS);
        new ServiceRun(of, create, rounds).measure(roundTripMillis == 0);
      }
    }
  }

  private void measure(boolean all) throws InterruptedException {
    for (int callers : all ? CALLERS : List.<Integer>of()) {
      compare("commands per second, " + callers + " callers", cluster -> throughput(cluster, callers));
    }
    compare("median latency of independent callers, ms", cluster -> latency(cluster, 50));
    compare("their 99th percentile, ms", cluster -> latency(cluster, 99));
    if (all) {
      compare("slowest command during a snapshot, ms", ServiceRun::longestPause);
      compare("longest turn of the event loop in it, CPU ms", AccountCluster::longestTurnInSnapshot);
    }
  }

  /** Prints the medians of the rounds. Two more rounds warm up. */
  private void compare(String name, Measurement measurement) throws InterruptedException {
    double[] of = new double[rounds];
    double[] create = new double[rounds];
    for (int round = -2; round < rounds; round++) {
      of[Math.max(0, round)] = measurement.of(replaying);
      create[Math.max(0, round)] = measurement.of(transactional);
    }
    Arrays.sort(of);
    Arrays.sort(create);
    print(name, of[rounds / 2], create[rounds / 2]);
  }

  private static void print(String name, double of, double create) {
    System.out.printf(Locale.ROOT, "  %-45s %,10.1f %,10.1f %6.2f%n", name, of, create, create / of);
  }

  private static double throughput(AccountCluster cluster, int callers) throws InterruptedException {
    int count = Math.min(50_000, 400 * callers);
    long start = System.nanoTime();
    Batch.run(answer -> cluster.transfer().onComplete(done -> answer.answered(), answer::failed), count, callers);
    return count * 1e9 / (System.nanoTime() - start);
  }

  /** For half a second, requests come at a fixed rate. Each latency counts from the time at which it was due. */
  private static double latency(AccountCluster cluster, double percentile) throws InterruptedException {
    Histogram nanos = new ConcurrentHistogram(3);
    List<Future<Long>> requests = new ArrayList<>();
    long start = System.nanoTime();
    for (int each = 0; each < REQUESTS_PER_SECOND / 2; each++) {
      long due = start + TimeUnit.SECONDS.toNanos(each) / REQUESTS_PER_SECOND;
      new CountDownLatch(1).await(due - System.nanoTime(), TimeUnit.NANOSECONDS);
      requests.add(cluster.transfer().andThen(done -> nanos.recordValue(Math.max(0, System.nanoTime() - due))));
    }
    RaftyContender.await(Future.all(requests));
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  /** The slowest command of one caller during a snapshot of the leader, less the garbage collection meanwhile. */
  private static double longestPause(AccountCluster cluster) {
    RaftyContender.await(cluster.transfer());
    Future<Void> snapshot = cluster.snapshot();
    double longest = 0;
    do {
      long collected = collectionMillis();
      long start = System.nanoTime();
      RaftyContender.await(cluster.transfer());
      longest = Math.max(longest, (System.nanoTime() - start) / 1e6 - (collectionMillis() - collected));
    } while (!snapshot.isComplete());
    RaftyContender.await(snapshot);
    return longest;
  }

  private static long collectionMillis() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream().mapToLong(GarbageCollectorMXBean::getCollectionTime)
      .sum();
  }

  private static long usedHeap() throws InterruptedException {
    // lets followers and snapshots finish
    new CountDownLatch(1).await(3, TimeUnit.SECONDS);
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
