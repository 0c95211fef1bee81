package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.failover.Elections;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Work.Kind;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One round of each part of the comparison whose servers are embedded in a JVM of this program. */
record LibraryParts(Timing timing, List<String> contenders, Results results) {

  private static final Work ONE = Work.writes(1);
  private static final Work SOME = Work.writes(256);
  private static final Work MANY = Work.writes(1_024);
  private static final int SECONDS_FOR_A_LEADER = 15;
  private static final int LOSSES = 3;

  private static Function<Path, Setup> onDisk(int nodes) {
    return folder -> Setup.of(nodes, true, true, folder);
  }

  private List<String> networked() {
    return contenders.stream().filter(name -> Contender.has(name, true, true)).toList();
  }

  void durable() throws IOException, InterruptedException {
    List<String> close = networked().stream().filter(name -> !farBehind(name)).toList();
    for (String contender : close) {
      LoadProcess.measure(results, contender, onDisk(3), timing.coldToWarm(Names.durable(1_024), MANY,
        timing.next(Names.durable(256), SOME),
        timing.next(Names.durable(256) + Names.BUSY, SOME).beside(2),
        timing.next(Names.durable(1_024) + Names.BUSY, MANY).beside(2),
        timing.next(Names.durable(1), ONE)));
    }
    for (String contender : close) {
      LoadProcess.measure(results, contender, onDisk(3), List.of(timing.cold(Names.durable(256), SOME)));
    }
  }

  /** Further rounds cannot make a peer the best that has less than a fifth of another peer's throughput. */
  private boolean farBehind(String contender) {
    return Contender.PEERS.contains(contender)
      && Contender.PEERS.stream().anyMatch(other -> throughput(other) > 5 * throughput(contender));
  }

  private double throughput(String contender) {
    return results.of(contender, Names.durable(1_024), Metric.PER_SECOND).median();
  }

  void groups(List<Integer> counts) throws IOException, InterruptedException {
    for (int count : counts) {
      LoadProcess.measure(results, LoadProcess.groups(count), onDisk(3), timing.coldToWarm(Names.GROUPS, MANY));
    }
  }

  void failover(int losses) throws Exception {
    lose(Contender.OURS, Names.KILLED, Elections.Way.KILLED, 0, losses);
  }

  /** All losses but those of {@link #failover}. */
  void elections() throws Exception {
    for (String contender : networked()) {
      if (Contender.PEERS.contains(contender)) {
        lose(contender, Names.KILLED, Elections.Way.KILLED, 0, LOSSES);
      }
      lose(contender, Names.FROZEN, Elections.Way.FROZEN, 0, LOSSES);
      lose(contender, Names.KILLED + Names.TUNED, Elections.Way.KILLED, 150, LOSSES);
      lose(contender, Names.FROZEN + Names.TUNED, Elections.Way.FROZEN, 150, LOSSES);
    }
  }

  private void lose(String contender, String name, Elections.Way way, int timeout, int losses) throws Exception {
    ElectionRun.lose(results, contender, name, new ElectionRun.Plan(way, timeout, losses, SECONDS_FOR_A_LEADER, false),
      3, true);
  }

  void loads() throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>(List.of(timing.warmed("warm-up for other loads", MANY)));
    Names.RATES.forEach(rate -> steps.add(timing.next(Names.offered(rate), MANY.at(rate))));
    steps.add(timing.next(Names.KIB, new Work(Kind.WRITE, 1_024, 1_024, 0)));
    steps.add(timing.next(Names.READS, Work.of(Kind.READ, 256)));
    steps.add(timing.next(Names.LARGE, new Work(Kind.WRITE, 65_536, 256, 0)));
    for (String contender : networked()) {
      LoadProcess.measure(results, contender, onDisk(3), steps);
    }
  }

  void memory() throws IOException, InterruptedException {
    for (String contender : networked()) {
      LoadProcess.measure(results, contender, folder -> Setup.of(3, true, false, folder),
        List.of(timing.warmed(Names.memory(1_024), MANY), timing.next(Names.memory(256), SOME)));
    }
    for (String contender : contenders) {
      if (Contender.has(contender, false, false)) {
        LoadProcess.measure(results, contender, folder -> Setup.of(3, false, false, folder),
          List.of(timing.warmed(Names.IN_PROCESS, MANY)));
      }
    }
  }

  void alone() throws Exception {
    alone("commands, one server", onDisk(1), Kind.WRITE, 1_024);
    alone("commands, five servers", onDisk(5), Kind.WRITE, 1_024);
    alone("commands at a follower", onDisk(3), Kind.WRITE_AT_FOLLOWER, 256);
    alone("linearizable reads at a follower", onDisk(3), Kind.READ_AT_FOLLOWER, 256);
    alone("lease reads at the leader", onDisk(3).andThen(setup -> setup.withLeases(true)), Kind.READ, 256);
    results.add(Names.ALONE, "catch-up with a million entries",
      Sample.of(Metric.MILLIS, CatchUp.ofEntries(CatchUp.ENTRIES)));
    results.add(Names.ALONE, "catch-up with a snapshot of 1 GiB, at the default limit of its rate",
      Sample.of(Metric.MILLIS, CatchUp.ofSnapshot(CatchUp.MIB)));
    results.add(Names.ALONE, "opening a log of ten million entries",
      Sample.of(Metric.MILLIS, RecoveryRun.millis(RecoveryRun.ENTRIES, 1).get(0)));
    results.add(Names.ALONE, "throughput of the last quarter of ten million commands, against the first",
      Sample.of(Metric.PERCENT, 100 * ScalingRun.lateToEarly(Contender.OURS, ScalingRun.ENTRIES)));
  }

  private void alone(String name, Function<Path, Setup> setup, Kind kind, int outstanding)
    throws IOException, InterruptedException {
    Results ours = new Results();
    LoadProcess.measure(ours, Contender.OURS, setup, List.of(
      timing.warmed(name + ", " + outstanding + " in flight", Work.of(kind, outstanding)),
      timing.next(name + ", 1 in flight", Work.of(kind, 1))));
    results.addAll(Names.ALONE, ours);
  }
}
