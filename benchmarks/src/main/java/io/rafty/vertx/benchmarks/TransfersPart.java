package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.postgres.Postgres;
import io.rafty.vertx.benchmarks.postgres.PostgresTransfers;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The part of the comparison in which a service and PostgreSQL transfer money among accounts. */
record TransfersPart(Timing timing, Results results) {

  /** Measures one round of the service and of PostgreSQL, each only if it is among the contenders. */
  void measure(List<String> contenders, int round) throws IOException, InterruptedException {
    for (String contender : Compare.inTurn(contenders, round)) {
      if (contender.equals(Contender.OURS)) {
        service();
      } else if (contender.equals(Postgres.NAME)) {
        postgres();
      }
    }
  }

  private void service() throws IOException, InterruptedException {
    List<Step> steps = new ArrayList<>();
    for (int i = Names.FEW_TO_MANY_CALLERS.size() - 1; i >= 0; i--) {
      int callers = Names.FEW_TO_MANY_CALLERS.get(i);
      String name = Names.callers(Names.TRANSFERS, callers);
      steps.add(steps.isEmpty() ? timing.warmed(name, Work.writes(callers)) : timing.next(name, Work.writes(callers)));
    }
    LoadProcess.measure(results, Subject.of(BankService.SUBJECT), LibraryParts::onDisk, steps);
  }

  private void postgres() throws IOException {
    Optional<Path> programs = Postgres.find();
    if (programs.isEmpty()) {
      results.note("PostgreSQL was skipped, because no `pg_config` on the PATH leads to its server and `pgbench`."
        + " Debian and conda-forge have them in the package `postgresql`.");
      return;
    }
    // PostgreSQL has no JIT compiler to warm up. It still gets a lead time, because the first change of each page after
    // a checkpoint costs more.
    PostgresTransfers transfers = PostgresTransfers.measure(programs.get(), timing.cold(), timing.seconds());
    results.note("PostgreSQL has the version " + transfers.version() + ".");
    for (int callers : Names.FEW_TO_MANY_CALLERS) {
      results.add(Postgres.NAME, Names.callers(Names.TRANSFERS, callers), transfers.best(callers));
    }
  }
}
