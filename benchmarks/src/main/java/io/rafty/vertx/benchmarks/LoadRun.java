package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Work.Kind;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures the contenders and the loads that the command line selects. Prints every figure of every round, and at the
 * end medians and ranges. The contenders take turns.
 */
final class LoadRun {

  private static final String HTTP = "http";
  private static final String FILE = "file";

  private final List<Kind> kinds;
  private final boolean leases;
  private final Results results = new Results();

  LoadRun(List<Kind> kinds, boolean leases) {
    this.kinds = kinds;
    this.leases = leases;
  }

  /** Returns false if a measurement has failed. */
  boolean run(Choices choices) throws IOException, InterruptedException {
    List<Integer> nodes = choices.numbers("nodes", "3", 1);
    List<String> transports = choices.texts("transport", HTTP, List.of(HTTP, "inProcess"));
    List<String> logs = choices.texts("log", FILE, List.of(FILE, "memory"));
    List<Integer> payloads = choices.numbers("payload", "100", 1);
    List<Integer> outstanding = choices.numbers("outstanding", "1,256,1024", 1);
    List<Subject> contenders = SubjectParser.chosen(choices);
    int rounds = choices.number("rounds", 1, 1);
    int warmUp = choices.number("warm-up", 10, 0);
    int seconds = choices.number("seconds", 3, 1);
    int rate = choices.number("rate", 0, 0);
    int neighbours = choices.number("neighbours", 0, 0);
    choices.check();
    if (nodes.contains(1) && kinds.stream().anyMatch(kind -> new Work(kind, 1, 1, 0).atFollower())) {
      throw new UsageException("nodes has '1': a server alone has no follower, at which this measures, too");
    }
    for (int round = 0; round < rounds; round++) {
      for (int each : nodes) {
        for (String transport : transports) {
          for (String log : logs) {
            for (Subject contender : contenders) {
              String cluster = each + " nodes, " + transport + ", " + log + (leases ? ", leases, " : ", ");
              List<Work> works = works(contender.name(), payloads, outstanding, rate);
              measure(contender, each, transport, log, steps(cluster, works, warmUp, seconds, neighbours));
            }
          }
        }
      }
    }
    System.out.println(results.summary());
    if (kinds.contains(Kind.READ) && contenders.stream().map(Subject::name).anyMatch(Contender.JGROUPS::equals)) {
      System.out.println(Names.WEAKER_READS);
    }
    return results.isComplete();
  }

  /** The warm-up has the most outstanding requests, and is shown, too. */
  private static List<Step> steps(String cluster, List<Work> works, int warmUp, int seconds, int neighbours) {
    Stream<Step> first = works.stream().max(Comparator.comparingInt(Work::outstanding)).filter(work -> warmUp > 0)
      .map(work -> new Step(cluster + work.name() + Names.WARMING, work, 0, warmUp, 0)).stream();
    return Stream.concat(first, works.stream()
      .map(work -> new Step(cluster + work.name(), work, Math.min(1, warmUp), seconds, neighbours))).toList();
  }

  private void measure(Subject contender, int nodes, String transport, String log, List<Step> steps)
    throws IOException, InterruptedException {
    boolean network = transport.equals(HTTP);
    boolean durable = log.equals(FILE);
    if (!Contender.has(contender.name(), network, durable) || steps.isEmpty()) {
      System.out.println(contender.name() + " | skipped: it does not have transport " + transport + " with log " + log
        + ", or none of " + kinds);
      return;
    }
    LoadProcess.measure(results, contender, folder -> Setup.of(nodes, network, durable, folder).withLeases(leases),
      steps);
  }

  private List<Work> works(String contender, List<Integer> payloads, List<Integer> outstanding, int rate) {
    List<Work> works = new ArrayList<>();
    for (Kind kind : kinds) {
      if (!Contender.does(contender, kind)) {
        System.out.println(contender + " | " + kind + " | skipped: it has no such requests");
        continue;
      }
      for (int payload : payloads) {
        for (int each : outstanding) {
          works.add(new Work(kind, payload, each, rate));
        }
      }
    }
    return works;
  }
}
