package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.failover.Elections;
import io.rafty.vertx.benchmarks.failover.Elections.Way;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Neighbours;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.util.List;
import java.util.Locale;

/**
 * Freezes and kills the leaders of the contenders that the command line selects; each kind of loss has its own cluster.
 * With {@code trace=true} every loss prints its steps: the servers that campaign, first for pre-votes and then for
 * votes, the new leader, and its first answer.
 */
final class ElectionRun {

  private ElectionRun() {
  }

  /** Returns false if a measurement has failed. */
  static boolean run(Choices choices) throws Exception {
    List<Integer> nodes = choices.numbers("nodes", "3", 2);
    List<Integer> timeouts = choices.numbers("timeout", "0,150", 0);
    List<Subject> contenders = SubjectParser.chosen(choices);
    List<String> ways = choices.texts("loss", "killed,frozen", List.of("killed", "frozen"));
    // a process that is killed has no in-process network to the others, and loses its memory
    choices.texts("transport", "http", List.of("http"));
    List<String> logs = choices.texts("log", "file", List.of("file", "memory"));
    int losses = choices.number("losses", 10, 1);
    int patience = choices.number("patience", 60, 1);
    boolean trace = choices.yes("trace");
    choices.check();
    if (logs.contains("memory") && ways.contains("killed")) {
      throw new UsageException("log has 'memory': a server that is killed would come back without its log and its vote,"
        + " which Raft does not allow; add loss=frozen");
    }
    Results results = new Results();
    for (int each : nodes) {
      for (int timeout : timeouts) {
        for (String way : ways) {
          for (String log : logs) {
            for (Subject contender : contenders) {
              String name = each + " nodes, " + log + ", "
                + (timeout == 0 ? "default timeouts" : timeout + "-" + 2 * timeout + " ms") + ", " + way;
              Plan plan = new Plan(Way.valueOf(way.toUpperCase(Locale.ROOT)), timeout, losses, patience, trace);
              lose(results, contender, name, plan, each, log.equals("file"));
            }
          }
        }
      }
    }
    System.out.println(results.summary());
    return results.isComplete();
  }

  /**
   * The plan for one cluster.
   *
   * @param timeout of an election, 0 for the contender's own
   */
  record Plan(Way way, int timeout, int losses, int patience, boolean trace) {
  }

  /** Every loss counts, also the first: a real cluster seldom has a second one. */
  static void lose(Results results, Subject subject, String name, Plan plan, int nodes, boolean durable)
    throws Exception {
    String contender = subject.name();
    if (!Contender.has(contender, true, durable)) {
      System.out.println(contender + " | " + name + " | skipped: this harness runs it only with a log in files");
      return;
    }
    if (contender.equals(Contender.AERON)) {
      System.out.println(contender + " | " + name + " | skipped: this harness runs it only in one process, without"
        + " elections");
      return;
    }
    Sample beside = Sample.of(Metric.OTHER_LOAD, Neighbours.load());
    try (Scratch scratch = Scratch.create();
      Elections elections = Elections.start(subject, Setup.of(nodes, true, durable, scratch.path())
        .withElectionTimeout(plan.timeout()), plan.trace())) {
      for (int i = 0; i < plan.losses(); i++) {
        Elections.Loss loss = elections.lose(plan.way(), plan.patience()).orElseThrow(() ->
          new IllegalStateException("no server took over within " + plan.patience() + " s"));
        results.add(contender, name, beside.with(Metric.MILLIS, loss.millis()));
        if (loss.beyond() >= 0) {
          results.add(contender, name + Names.DETECTED, Sample.of(Metric.MILLIS, loss.beyond()));
        }
        loss.trace().forEach(step -> System.out.println("    " + step));
      }
    } catch (IllegalStateException e) {
      System.err.println(contender + " | " + name + " | " + e.getMessage());
      results.add(contender, name, Sample.FAILED);
    }
  }
}
