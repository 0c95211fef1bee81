package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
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
import java.util.ArrayList;
import java.util.List;

/** One round of each part of the comparison that runs the example or etcd as three processes. */
record ServerParts(Timing timing, List<Product> products, Results results) {

  private static final Work FEW = Work.writes(64);
  private static final Work MANY = Work.writes(256);
  private static final Work STEADY = MANY.at(2_000);

  /** The load generator that a part runs in this process. */
  enum Generator { NONE, HTTP, GRPC }

  private interface Use {

    void of(Product product, Servers servers) throws IOException, InterruptedException;
  }

  /**
   * Warms up the load generator on clusters that do not count, which also brings the programs into the cache of the
   * file system, and lets a launcher make what it makes at its first use.
   */
  void prepare(Generator generator) throws IOException, InterruptedException {
    for (Product product : products) {
      try (Servers servers = Servers.start(product)) {
        boolean etcd = product instanceof Etcd;
        if (etcd) {
          results.note("etcd has the version " + Etcd.version().orElseThrow() + ".");
        } else if (product.name().equals(Contender.OURS)) {
          results.note("The example runs as `" + ("java " + String.join(" ", servers.jvmOptions())).strip() + "`.");
        }
        int seconds = switch (generator) {
          case NONE -> 0;
          case HTTP -> etcd || product.name().equals(Contender.OURS) ? 2 * timing.seconds() : 0;
          case GRPC -> etcd ? 3 * timing.cold() : 0;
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
    double otherLoad = Neighbours.load();
    withEach((product, servers) -> {
      results.add(product.name(), Names.START,
        Sample.of(Metric.MILLIS, servers.millisToFirstWrite()).with(Metric.OTHER_LOAD, otherLoad));
      measure(product, servers, servers.puts(), List.of(new Step(Names.STEADY, STEADY, 0, timing.cold(), 0)));
    });
  }

  /** The clusters start one after the other, and then wait side by side, since neither needs much of a core. */
  void idle(int age) throws IOException, InterruptedException {
    List<Servers> all = new ArrayList<>();
    try {
      for (Product product : products) {
        all.add(Servers.start(product));
      }
      for (Servers servers : all) {
        servers.checkClassData();
        servers.awaitAge(age);
      }
      List<Usage> before = all.stream().map(servers -> Usage.now(servers.pids())).toList();
      Sample beside = Sample.of(Metric.OTHER_LOAD, Usage.during(1_000L * timing.cold(),
        all.stream().flatMap(servers -> servers.pids().stream()).toList()).otherLoad());
      for (int i = 0; i < all.size(); i++) {
        Servers servers = all.get(i);
        Usage used = Usage.now(servers.pids()).since(before.get(i));
        servers.checkAlive();
        addUsage(products.get(i).name(), Names.IDLE, beside.with(Metric.BUSY, used.percentOfCore(used.servers())));
        addUsage(products.get(i).name(), Names.AT_REST, beside.with(Metric.RESIDENT, servers.residentMib()));
      }
    } finally {
      for (Servers servers : all) {
        servers.close();
      }
    }
  }

  void http() throws IOException, InterruptedException {
    withEach((product, servers) -> {
      measure(product, servers, servers.puts(),
        timing.coldToWarm(Names.http(256), MANY, timing.next(Names.http(64), FEW)));
      addUsage(product.name(), Names.AFTER_LOAD, Sample.of(Metric.RESIDENT, servers.residentMib()));
    });
  }

  /** Our client starts in a new JVM. That of etcd is warm, since its users may have one in Go. */
  void client() throws IOException, InterruptedException {
    List<Step> steps = timing.coldToWarm(Names.CLIENT, MANY);
    withEach((product, servers) -> {
      if (product instanceof Etcd) {
        measure(product, servers, new GrpcPuts(servers.leader()), steps);
      } else {
        new LoadProcess(Subject.of(product.name()), servers.setup(), servers.pids()).measure(results, steps);
      }
    });
  }

  private void withEach(Use use) throws IOException, InterruptedException {
    for (Product product : products) {
      try (Servers servers = Servers.start(product)) {
        use.of(product, servers);
        servers.checkAlive();
        servers.checkClassData();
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

  /** Some operating systems do not report the usage of a process, which must not count as a failed measurement. */
  private void addUsage(String product, String name, Sample usage) {
    if (!usage.figures().isEmpty()) {
      results.add(product, name, usage);
    }
  }
}
