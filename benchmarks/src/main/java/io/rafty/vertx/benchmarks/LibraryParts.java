package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.failover.Elections;
import io.rafty.vertx.benchmarks.load.Metric;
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
import java.util.stream.Stream;

/** One round of each part of the comparison whose servers are embedded in a JVM of this program. */
record LibraryParts(Timing timing, List<String> contenders, Optional<Baseline> baseline, int round, Results results) {

  private static final Subject OURS = Subject.of(Contender.OURS);
  private static final Work MANY = Work.writes(1_024);
  private static final Work INDEPENDENT = MANY.at(Names.INDEPENDENT_PER_SECOND);
  private static final Work LARGE_DOCUMENTS = new Work(Kind.WRITE, Names.LARGE_DOCUMENT_BYTES, 8, 0);
  private static final int SECONDS_FOR_A_LEADER = 15;

  static Setup onDisk(Path folder) {
    return Setup.of(3, true, true, folder);
  }

  private List<Subject> libraries() {
    return Compare.inTurn(contenders.stream().map(Subject::of).toList(), round);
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
      LoadProcess.measure(results, subject, LibraryParts::onDisk,
        thenFewerCallers(timing.coldToWarm(many, MANY), Names.DURABLE, 64, 8, 1));
    }
    for (Subject subject : subjects) {
      LoadProcess.measure(results, subject.tunedForColdStart(), LibraryParts::onDisk,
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
      LoadProcess.measure(results, subject.on(disk), LibraryParts::onDisk, mostlyWaiting(Names.SLOW_SYNCS));
      if (results.of(subject.name(), Names.callers(Names.SLOW_SYNCS, 1), Metric.P50).median()
        < SlowSyncs.DELAY_MILLIS) {
        throw new IllegalStateException(subject.name() + " responds sooner than a simulated sync ends; check that it"
          + " syncs with fsync, fdatasync or msync");
      }
    }
  }

  void allServers() throws IOException, InterruptedException {
    for (Subject subject : withBaseline(libraries(), Baseline.NAME)) {
      new AllServersPart(timing, results).measure(subject);
    }
  }

  void service() throws IOException, InterruptedException {
    for (Subject subject : withBaseline(List.of(Subject.of(ShopService.SUBJECT)), ShopService.SUBJECT_OF_BASELINE)) {
      noteOptions(subject);
      LoadProcess.measure(results, subject, LibraryParts::onDisk,
        thenFewerCallers(List.of(timing.warmed(Names.callers(Names.SHOP, 1_024), MANY)), Names.SHOP, 64, 1));
    }
  }

  void distant() throws IOException, InterruptedException {
    for (Subject subject : withBaseline(List.of(OURS), Baseline.NAME)) {
      LoadProcess.measure(results, subject, folder -> onDisk(folder).withRoundTrip(Names.ROUND_TRIP_MILLIS),
        mostlyWaiting(Names.DISTANT));
    }
  }

  void overload() throws IOException, InterruptedException {
    for (Work work : List.of(MANY, LARGE_DOCUMENTS)) {
      LoadProcess.measure(results, Subject.of(DocumentService.SUBJECT), LibraryParts::onDisk, overloadSteps(work));
    }
  }

  /** A closed loop finds the capacity. Large commands spend their time in copies, which are compiled early. */
  private List<Step> overloadSteps(Work work) {
    Timing warming = work.payload() == Work.PAYLOAD ? timing : timing.quickToWarm();
    return Stream.concat(Stream.of(warming.warmed(Names.capacity(work.payload()), work)), Names.OVERLOADS.stream()
      .map(times -> timing.flood(Names.overload(work.payload(), times), work.flood(times)))).toList();
  }

  /** The contenders, without those that earlier rounds have found far behind under this load. */
  private List<Subject> closeIn(String load) {
    return libraries().stream().filter(each -> !farBehind(each.name(), load)).toList();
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
        LoadProcess.measure(results, subject, LibraryParts::onDisk,
          timing.slowToWarm().coldToWarm(Names.GROUPS, MANY));
      }
    }
  }

  void failover(int losses) throws Exception {
    if (losses > 0) {
      for (Subject subject : withBaseline(libraries(), Baseline.NAME)) {
        ElectionRun.lose(results, subject, Names.KILLED,
          new ElectionRun.Plan(Elections.Way.KILLED, 0, losses, SECONDS_FOR_A_LEADER, false), 3, true);
      }
    }
  }
}
