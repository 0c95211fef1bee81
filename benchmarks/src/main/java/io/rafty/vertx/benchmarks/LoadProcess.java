package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Cluster;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.Groups;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Workload;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import io.rafty.vertx.benchmarks.servers.Example;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A new JVM that measures some steps, so that the first of them finds nothing compiled.
 *
 * @param subject a library or a service, whose servers run in that JVM; so many {@link Names#groups}; the rows of
 *                {@link RatiosRun}; or rafty-vertx as a client
 * @param servers for a client, the ids of the servers' processes
 */
record LoadProcess(Subject subject, Setup setup, List<Long> servers) {

  private static final Pattern GROUPS = Pattern.compile("(\\d+) groups?");

  /** Measures a new cluster, whose setup is made for a new folder. */
  static void measure(Results results, Subject subject, Function<Path, Setup> setup, List<Step> steps)
    throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.create()) {
      new LoadProcess(subject, setup.apply(scratch.path()), List.of()).measure(results, steps);
    }
  }

  /** Adds a sample for each step, also for those that fail. */
  void measure(Results results, List<Step> steps) throws IOException, InterruptedException {
    try (LoadSession session = new LoadSession(subject, setup, servers)) {
      for (int i = 0; i < steps.size(); i++) {
        // a full collection would disturb the next step
        results.add(subject.name(), steps.get(i).name(), session.measure(steps.get(i), i == steps.size() - 1));
      }
    }
  }

  /** The new JVM. It takes its steps from a {@link LoadSession}, and its servers end with it. */
  public static void main(String[] args) {
    BlockingQueue<JsonObject> orders = new LinkedBlockingQueue<>();
    Child.run(() -> {
      JsonObject task = new JsonObject(args[0]);
      new LoadProcess(Subject.of(task.getString("subject")), Setup.of(task.getJsonObject("setup")),
        task.getJsonArray("servers").stream().map(pid -> ((Number) pid).longValue()).toList()).run(orders);
    }, orders::add);
  }

  private void run(BlockingQueue<JsonObject> orders) throws Exception {
    SlowSyncs.checkIfExpected(new Scratch(setup.folder()));
    long begin = System.nanoTime();
    Load load = start();
    double startMillis = (System.nanoTime() - begin) / 1e6;
    double capacity = 0;
    for (JsonObject order = orders.take(); !order.isEmpty(); order = orders.take()) {
      Step step = Step.of(order.getJsonObject("step")).forCapacity(capacity);
      Sample sample = load.measure(step);
      if (step.work().rate() == 0) {
        capacity = sample.get(Metric.PER_SECOND);
      }
      if (servers.isEmpty()) {
        sample = sample.with(Metric.START, startMillis).with(Metric.COMPILERS, Usage.compilerSeconds())
          .with(Metric.HEAP, order.getBoolean("heap") ? Usage.retainedHeapMib() : Double.NaN);
      }
      Child.say(sample.toJson());
    }
  }

  private Load start() throws Exception {
    Baseline.checkLoaded(subject.name());
    String name = subject.name().replace(Baseline.SUFFIX, "");
    return name.equals(RatiosRun.SUBJECT) ? RatiosRun.rowsIn(setup.folder()) : Load.of(workload(name), servers);
  }

  private Workload workload(String name) throws Exception {
    Matcher groups = GROUPS.matcher(name);
    if (!servers.isEmpty()) {
      return always(Example.client(setup));
    } else if (groups.matches()) {
      return always(Groups.start(setup, Integer.parseInt(groups.group(1))));
    } else if (name.equals(ShopService.SUBJECT)) {
      return new ShopService(setup);
    } else if (name.equals(BankService.SUBJECT)) {
      return new BankService(setup);
    } else if (name.equals(DocumentService.SUBJECT)) {
      return DocumentService.start(setup);
    } else if (setup.roundTripMillis() > 0) {
      return VerticleCluster.startEmpty(setup);
    }
    return Cluster.start(name, setup)::request;
  }

  private static Workload always(Request only) {
    return work -> only;
  }
}
