package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.machine.Neighbours;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import io.rafty.vertx.benchmarks.servers.Etcd;
import io.rafty.vertx.benchmarks.servers.GrpcPuts;
import io.rafty.vertx.benchmarks.servers.Product;
import io.rafty.vertx.benchmarks.servers.Servers;
import java.io.IOException;
import java.util.List;

/** One round of each part of the comparison that runs the example or etcd as three processes. */
record ServerParts(Timing timing, List<Product> products, Results results) {

  private static final Work FEW = Work.writes(64);
  private static final Work MANY = Work.writes(256);
  private static final Work STEADY = MANY.at(2_000);
  private static final int SETTLED_SECONDS = 5;

  /** The load generator that a part runs in this process. */
  enum Generator { NONE, HTTP, GRPC }

  private interface Use {

    void of(Product product, Servers servers) throws IOException, InterruptedException;
  }

  /**
   * Warms up the load generator on clusters that do not count, which also brings the programs into the cache of the
   * file system.
   */
  void prepare(Generator generator) throws IOException, InterruptedException {
    for (Product product : products) {
      try (Servers servers = Servers.start(product)) {
        servers.checkClassData();
        boolean etcd = product instanceof Etcd;
        results.note(etcd ? "etcd has the version " + Etcd.version().orElseThrow() + "."
          : "The example runs as `" + ("java " + String.join(" ", servers.jvmOptions())).strip() + "`.");
        int seconds = switch (generator) {
          case NONE -> 0;
          case HTTP -> 2 * timing.seconds();
          case GRPC -> etcd ? 3 * timing.warmUp() / 2 : 0;
        };
        // with new connections each time, or the first ones of a measurement would discard the compiled code
        for (int second = 0; second < seconds; second += 2) {
          try (Request puts = generator == Generator.GRPC ? new GrpcPuts(servers.leader()) : servers.puts()) {
            new Step("", second == 0 ? STEADY : MANY, 0, 2, 0).measure(puts, servers.pids());
          }
        }
      }
    }
  }

  void start() throws IOException, InterruptedException {
    steady(Names.STEADY, 0);
    steady(Names.STEADY_LATER, SETTLED_SECONDS);
  }

  private void steady(String name, int age) throws IOException, InterruptedException {
    double otherLoad = Neighbours.load();
    withEach((product, servers) -> {
      results.add(product.name(), Names.START,
        Sample.of(Metric.MILLIS, servers.millisToFirstWrite()).with(Metric.OTHER_LOAD, otherLoad));
      servers.awaitAge(age);
      measure(product, servers, servers.puts(), List.of(new Step(name, STEADY, 0, timing.cold(), 0)));
    });
  }

  void idle() throws IOException, InterruptedException {
    withEach((product, servers) -> {
      servers.awaitAge((int) Math.round(servers.millisToFirstWrite() / 1_000) + SETTLED_SECONDS);
      Usage used = Usage.during(2_000L * timing.seconds(), servers.pids());
      Sample beside = Sample.of(Metric.OTHER_LOAD, used.otherLoad());
      results.add(product.name(), Names.IDLE, beside.with(Metric.BUSY, used.percentOfCore(used.servers())));
      results.add(product.name(), Names.AT_REST, beside.with(Metric.RESIDENT, servers.residentMib()));
    });
  }

  void http() throws IOException, InterruptedException {
    withEach((product, servers) -> {
      measure(product, servers, servers.puts(),
        timing.coldToWarm(Names.http(256), MANY, timing.next(Names.http(64), FEW)));
      results.add(product.name(), Names.AFTER_LOAD, Sample.of(Metric.RESIDENT, servers.residentMib()));
    });
    withEach((product, servers) ->
      measure(product, servers, servers.puts(), List.of(timing.cold(Names.http(64), FEW))));
  }

  /** Our client starts in a new JVM. That of etcd is warm, since its users may have one in Go. */
  void client() throws IOException, InterruptedException {
    List<Step> steps = timing.coldToWarm(Names.CLIENT, MANY);
    withEach((product, servers) -> {
      if (product instanceof Etcd) {
        measure(product, servers, new GrpcPuts(servers.leader()), steps);
      } else {
        new LoadProcess(product.name(), servers.setup(), steps, servers.pids()).measure(results);
      }
    });
  }

  private void withEach(Use use) throws IOException, InterruptedException {
    for (Product product : products) {
      try (Servers servers = Servers.start(product)) {
        use.of(product, servers);
        servers.checkAlive();
      }
    }
  }

  private void measure(Product product, Servers servers, Request puts, List<Step> steps)
    throws IOException, InterruptedException {
    try (puts) {
      for (Step step : steps) {
        try {
          results.add(product.name(), step.name(), step.measure(puts, servers.pids()));
        } catch (IllegalStateException e) {
          System.err.println(e.getMessage());
          results.add(product.name(), step.name(), Sample.FAILED);
        }
      }
    }
  }
}
