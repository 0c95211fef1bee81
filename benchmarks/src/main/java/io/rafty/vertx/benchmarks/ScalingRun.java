package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Cluster;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.report.Spread;
import java.util.ArrayList;
import java.util.List;

/** Measures whether a growing log makes commands slower: three servers, logs in files, no compaction. */
final class ScalingRun {

  /** Ten million. */
  static final int ENTRIES = 10_000_000;

  private static final int BLOCK = 500_000;
  private static final int SHARE = 4;
  private static final int OUTSTANDING = 256;
  private static final int PAYLOAD = 100;

  private ScalingRun() {
  }

  static void run(Choices choices) throws Exception {
    int entries = choices.number("entries", ENTRIES, SHARE * BLOCK);
    String contender = choices.texts("contenders", Contender.OURS, Contender.NAMES).get(0);
    choices.check();
    if (!Contender.has(contender, true, true)) {
      throw new UsageException("contenders has '" + contender + "', which has no log in files");
    }
    if (!Subject.of(contender).jvm().isEmpty()) {
      throw new UsageException("contenders has '" + contender + "', which needs a JVM of its own; use 'throughput'");
    }
    System.out.println("last quarter / first quarter: " + Spread.number(lateToEarly(contender, entries)));
  }

  /** Throughput of the last quarter of the commands, as a fraction of that of the first. */
  static double lateToEarly(String contender, int entries) throws Exception {
    try (Scratch scratch = Scratch.create();
      Cluster cluster = Cluster.start(contender, Setup.of(3, true, true, scratch.path()).withoutCompaction())) {
      Contender.Server leader = cluster.server(false);
      Request command = leader.writes(new byte[PAYLOAD]);
      List<Double> rates = new ArrayList<>();
      // the first block is not counted: its code is still being compiled
      for (int done = 0; done < entries + BLOCK; done += BLOCK) {
        long begin = System.nanoTime();
        Batch.run(command, BLOCK, OUTSTANDING);
        double rate = BLOCK / ((System.nanoTime() - begin) / 1e9);
        System.out.println(done + BLOCK + " entries, " + Spread.number(rate) + " commands/s");
        if (done > 0) {
          rates.add(rate);
        }
      }
      int part = Math.max(1, rates.size() / SHARE);
      double early = new Spread(rates.subList(0, part)).median();
      double late = new Spread(rates.subList(rates.size() - part, rates.size())).median();
      return late / early;
    }
  }
}
