package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.failover.Elections;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Work.Kind;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** One round of each part of the comparison whose servers are embedded in a JVM of this program. */
record LibraryParts(Timing timing, List<String> contenders, Optional<Baseline> baseline, int round, Results results) {

  private static final Subject OURS = Subject.of(Contender.OURS);
  private static final Work SOME = Work.writes(256);
  private static final Work MANY = Work.writes(1_024);
  private static final Work INDEPENDENT = MANY.at(Names.INDEPENDENT_PER_SECOND);
  private static final Work LARGE_DOCUMENTS = new Work(Kind.WRITE, Names.LARGE_DOCUMENT_BYTES, 8, 0);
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

  /** The option that speeds up the first seconds may cost throughput later, so it gets a JVM of its own. */
  void durable() throws IOException, InterruptedException {
    String many = Names.durable(1_024);
    List<Subject> subjects = withBaseline(closeIn(many), Baseline.NAME);
    for (Subject subject : subjects) {
      noteOptions(subject);
      LoadProcess.measure(results, subject, onDisk(3),
        thenFewerCallers(timing.coldToWarm(many, MANY), Names.DURABLE, 64, 8, 1));
    }
    for (Subject subject : subjects) {
      LoadProcess.measure(results, subject.tunedForColdStart(), onDisk(3),
        List.of(new Step(Names.TUNED_COLD, MANY, 0, timing.cold(), 0)));
    }
  }

  private void noteOptions(Subject subject) {
    if (round == 0 && !subject.jvm().isEmpty() && !subject.name().endsWith(Baseline.NAME)) {
      results.note(subject.name() + " ran with `" + String.join(" ", subject.jvm()) + "`.");
    }
  }

  /** After the first steps, a closed loop for each number of callers, and then independent callers. */
  private List<Step> thenFewerCallers(List<Step> first, String load, int... callers) {
    List<Step> steps = new ArrayList<>(first);
    for (int count : callers) {
      steps.add(timing.next(Names.callers(load, count), Work.writes(count)));
    }
    steps.add(timing.next(Names.independent(load), INDEPENDENT));
    return steps;
  }

  /** The JIT compiler needs many commands, so even a load of few callers warms up with many callers. */
  private List<Step> mostlyWaiting(String load) {
    Step warmUp = new Step(Names.callers(load, 1_024) + Names.WARMING, MANY, 0, timing.quickToWarm().warmUp(), 0);
    return thenFewerCallers(List.of(warmUp), load, 64, 8, 1);
  }

  void slowSyncs(SlowSyncs disk) throws IOException, InterruptedException {
    for (Subject subject : withBaseline(closeIn(Names.callers(Names.SLOW_SYNCS, 64)), Baseline.NAME)) {
      noteOptions(subject);
      LoadProcess.measure(results, subject.on(disk), onDisk(3), mostlyWaiting(Names.SLOW_SYNCS));
      if (results.of(subject.name(), Names.callers(Names.SLOW_SYNCS, 1), Metric.P50).median()
        < SlowSyncs.DELAY_MILLIS) {
        throw new IllegalStateException(subject.name() + " responds sooner than a simulated sync ends; check that it"
          + " syncs with fsync, fdatasync or msync");
      }
    }
  }

  void service() throws IOException, InterruptedException {
    List<Subject> ours = Stream.of(ShopService.OF, ShopService.CREATE).map(Subject::of).toList();
    for (Subject subject : withBaseline(Compare.inTurn(ours, round), ShopService.OF_BASELINE)) {
      noteOptions(subject);
      LoadProcess.measure(results, subject, onDisk(3),
        thenFewerCallers(List.of(timing.warmed(Names.callers(Names.SHOP, 1_024), MANY)), Names.SHOP, 64, 1));
    }
  }

  void distant() throws IOException, InterruptedException {
    for (Subject subject : withBaseline(List.of(OURS), Baseline.NAME)) {
      LoadProcess.measure(results, subject, onDisk(3).andThen(setup -> setup.withRoundTrip(Names.ROUND_TRIP_MILLIS)),
        mostlyWaiting(Names.DISTANT));
    }
  }

  void overload() throws IOException, InterruptedException {
    for (Work work : List.of(MANY, LARGE_DOCUMENTS)) {
      LoadProcess.measure(results, Subject.of(DocumentService.SUBJECT), onDisk(3), overloadSteps(work));
    }
  }

  /** A closed loop finds the capacity. Large commands spend their time in copies, which are compiled early. */
  private List<Step> overloadSteps(Work work) {
    Timing warming = work.payload() == Work.PAYLOAD ? timing : timing.quickToWarm();
    return Stream.concat(Stream.of(warming.warmed(Names.capacity(work.payload()), work)), Names.OVERLOADS.stream()
      .map(times -> timing.flood(Names.overload(work.payload(), times), work.flood(times)))).toList();
  }

  void busy() throws IOException, InterruptedException {
    for (Subject subject : having(true, true)) {
      LoadProcess.measure(results, subject, onDisk(3), List.of(timing.warmed("warm-up for busy neighbours", MANY),
        timing.next(Names.durable(256) + Names.BUSY, SOME).beside(2),
        timing.next(Names.durable(1_024) + Names.BUSY, MANY).beside(2)));
    }
  }

  /** The durable contenders, without those that earlier rounds have found far behind under this load. */
  private List<Subject> closeIn(String load) {
    return having(true, true).stream().filter(each -> !farBehind(each.name(), load)).toList();
  }

  /** Further rounds are unlikely to make a peer the best that has less than half of another peer's throughput. */
  private boolean farBehind(String contender, String load) {
    return Contender.PEERS.contains(contender) && !Contender.RIVALS.contains(contender)
      && Contender.PEERS.stream().anyMatch(other -> throughput(other, load) > 2 * throughput(contender, load));
  }

  private double throughput(String contender, String load) {
    return results.of(contender, load, Metric.PER_SECOND).median();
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
      for (Subject subject : withBaseline(having(true, true), Baseline.NAME)) {
        lose(subject, Names.KILLED, Elections.Way.KILLED, 0, losses);
      }
    }
  }

  /** All losses but those of {@link #failover}. */
  void elections() throws Exception {
    for (Subject contender : having(true, true)) {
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
    steps.add(timing.next(Names.KIB, new Work(Kind.WRITE, 1_024, 1_024, 0)));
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
      timing.warmed(Names.callers(name, outstanding), Work.of(kind, outstanding)),
      timing.next(Names.callers(name, 1), Work.of(kind, 1))));
    results.addAll(Names.ALONE, ours);
  }
}
