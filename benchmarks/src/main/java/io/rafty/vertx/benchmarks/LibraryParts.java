package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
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
import java.util.Optional;
import java.util.function.Function;

/** One round of each part of the comparison whose servers are embedded in a JVM of this program. */
record LibraryParts(Timing timing, List<String> contenders, Optional<Baseline> baseline, int round, Results results) {

  private static final Subject OURS = Subject.of(Contender.OURS);
  private static final Work ONE = Work.writes(1);
  private static final Work SOME = Work.writes(256);
  private static final Work MANY = Work.writes(1_024);
  private static final int SECONDS_FOR_A_LEADER = 15;
  private static final int LOSSES = 3;

  private static Function<Path, Setup> onDisk(int nodes) {
    return folder -> Setup.of(nodes, true, true, folder);
  }

  private List<Subject> having(boolean network, boolean durable) {
    return Compare.inTurn(contenders.stream().filter(name -> Contender.has(name, network, durable)).map(Subject::of)
      .toList(), round);
  }

  /** The baseline runs right before or after us, since the machine's speed drifts. */
  private List<Subject> withBaseline(List<Subject> others, String name) {
    List<Subject> all = new ArrayList<>(others);
    baseline.ifPresent(old -> all.add(round % 2 == 0 ? 0 : all.size(), old.subject(name)));
    return all;
  }

  void durable() throws IOException, InterruptedException {
    List<Subject> close = having(true, true).stream().filter(each -> !farBehind(each.name())).toList();
    for (Subject subject : withBaseline(close, Baseline.NAME)) {
      LoadProcess.measure(results, subject, onDisk(3), timing.coldToWarm(Names.durable(1_024), MANY,
        timing.next(Names.durable(256), SOME),
        timing.next(Names.durable(1), ONE),
        timing.next(Names.KIB, new Work(Kind.WRITE, 1_024, 1_024, 0))));
      if (subject.equals(OURS)) {
        LoadProcess.measure(results, Subject.BORROWING, onDisk(3), List.of(timing.warmed(Names.durable(1_024), MANY)));
      }
    }
    for (Subject subject : close) {
      LoadProcess.measure(results, subject, onDisk(3), List.of(timing.cold(Names.durable(256), SOME)));
    }
  }

  void busy() throws IOException, InterruptedException {
    for (Subject subject : having(true, true)) {
      LoadProcess.measure(results, subject, onDisk(3), List.of(timing.warmed("warm-up for busy neighbours", MANY),
        timing.next(Names.durable(256) + Names.BUSY, SOME).beside(2),
        timing.next(Names.durable(1_024) + Names.BUSY, MANY).beside(2)));
    }
  }

  /** Further rounds are unlikely to make a peer the best that has less than half of another peer's throughput. */
  private boolean farBehind(String contender) {
    return Contender.PEERS.contains(contender) && !Contender.RIVALS.contains(contender)
      && Contender.PEERS.stream().anyMatch(other -> throughput(other) > 2 * throughput(contender));
  }

  private double throughput(String contender) {
    return results.of(contender, Names.durable(1_024), Metric.PER_SECOND).median();
  }

  void groups(List<Integer> counts) throws IOException, InterruptedException {
    for (int count : counts) {
      for (Subject subject : withBaseline(List.of(Subject.of(Names.groups(count))), Names.groupsOfBaseline(count))) {
        LoadProcess.measure(results, subject, onDisk(3), timing.slowToWarm().coldToWarm(Names.GROUPS, MANY));
      }
    }
  }

  void failover(int losses) throws Exception {
    if (losses > 0) {
      for (Subject subject : withBaseline(List.of(OURS), Baseline.NAME)) {
        lose(subject, Names.KILLED, Elections.Way.KILLED, 0, losses);
      }
    }
  }

  /** All losses but those of {@link #failover}. */
  void elections() throws Exception {
    for (Subject contender : having(true, true)) {
      if (Contender.PEERS.contains(contender.name())) {
        lose(contender, Names.KILLED, Elections.Way.KILLED, 0, LOSSES);
      }
      lose(contender, Names.FROZEN, Elections.Way.FROZEN, 0, LOSSES);
      lose(contender, Names.KILLED + Names.TUNED, Elections.Way.KILLED, 150, LOSSES);
      lose(contender, Names.FROZEN + Names.TUNED, Elections.Way.FROZEN, 150, LOSSES);
    }
  }

  private void lose(Subject contender, String name, Elections.Way way, int timeout, int losses) throws Exception {
    ElectionRun.lose(results, contender, name, new ElectionRun.Plan(way, timeout, losses, SECONDS_FOR_A_LEADER, false),
      3, true);
  }

  void loads() throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>(List.of(timing.warmed("warm-up for other loads", MANY)));
    Names.RATES.forEach(rate -> steps.add(timing.next(Names.offered(rate), MANY.at(rate))));
    steps.add(timing.next(Names.READS, Work.of(Kind.READ, 256)));
    steps.add(timing.next(Names.LARGE, new Work(Kind.WRITE, 65_536, 256, 0)));
    for (Subject contender : having(true, true)) {
      if (!Contender.does(contender.name(), Kind.READ)) {
        System.out.println(contender.name() + " | " + Names.READS + " | skipped: it has no such requests");
      }
      LoadProcess.measure(results, contender, onDisk(3),
        steps.stream().filter(step -> Contender.does(contender.name(), step.work().kind())).toList());
    }
  }

  void memory() throws IOException, InterruptedException {
    for (Subject contender : having(true, false)) {
      LoadProcess.measure(results, contender, folder -> Setup.of(3, true, false, folder),
        List.of(timing.warmed(Names.memory(1_024), MANY), timing.next(Names.memory(256), SOME)));
    }
    for (Subject contender : having(false, false)) {
      LoadProcess.measure(results, contender, folder -> Setup.of(3, false, false, folder),
        List.of(timing.warmed(Names.IN_PROCESS, MANY)));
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
    LoadProcess.measure(ours, OURS, setup, List.of(
      timing.warmed(name + ", " + outstanding + " in flight", Work.of(kind, outstanding)),
      timing.next(name + ", 1 in flight", Work.of(kind, 1))));
    results.addAll(Names.ALONE, ours);
  }
}
