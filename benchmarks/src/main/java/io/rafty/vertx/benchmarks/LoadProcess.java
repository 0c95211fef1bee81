package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Cluster;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.Groups;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import io.rafty.vertx.benchmarks.servers.Example;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A new JVM that measures some steps, so that the first of them finds nothing compiled.
 *
 * @param subject a library or a service, whose servers run in that JVM; so many {@link Names#groups}; or rafty-vertx
 *                as a client
 * @param servers for a client, the ids of the servers' processes
 */
record LoadProcess(Subject subject, Setup setup, List<Step> steps, List<Long> servers) {

  /**
   * The memory is touched at the start. Otherwise the kernel does so later, at the cost of who allocates most. A
   * compiler's thread that ended would take its processor time with it.
   */
  private static final List<String> FOR_A_CLUSTER =
    List.of("-Xms3g", "-Xmx3g", "-XX:+AlwaysPreTouch", "-XX:-UseDynamicNumberOfCompilerThreads");

  private static final Pattern GROUPS = Pattern.compile("(\\d+) groups?.*");
  private static final long PATIENCE_SECONDS = 120;

  /** Measures a new cluster, whose setup is made for a new folder. */
  static void measure(Results results, Subject subject, Function<Path, Setup> setup, List<Step> steps)
    throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.create()) {
      new LoadProcess(subject, setup.apply(scratch.path()), steps, List.of()).measure(results);
    }
  }

  /** Adds a sample for each step, also for those that fail. */
  void measure(Results results) throws IOException, InterruptedException {
    JsonObject task = JsonObject.of("subject", subject.name(), "setup", setup.toJson(),
      "servers", new JsonArray(servers), "steps", new JsonArray(steps.stream().map(Step::toJson).toList()));
    Queue<Step> open = new ConcurrentLinkedQueue<>(steps);
    List<String> jvm = new ArrayList<>(servers.isEmpty() ? FOR_A_CLUSTER : List.of());
    jvm.addAll(subject.jvm());
    try (Child child = Child.start(subject.launcher(), LoadProcess.class, jvm, List.of(task.encode()),
      result -> results.add(subject.name(), open.remove().name(), Sample.of(result)))) {
      if (!child.ended(PATIENCE_SECONDS + steps.stream().mapToLong(step -> step.lead() + step.seconds()).sum())) {
        System.err.println(subject.name() + " did not finish; " + Child.ADVICE);
      }
    }
    open.forEach(step -> results.add(subject.name(), step.name(), Sample.FAILED));
  }

  /** The new JVM. Its servers end with it. */
  public static void main(String[] args) {
    Child.run(() -> {
      JsonObject task = new JsonObject(args[0]);
      new LoadProcess(Subject.of(task.getString("subject")), Setup.of(task.getJsonObject("setup")),
        task.getJsonArray("steps").stream().map(JsonObject.class::cast).map(Step::of).toList(),
        task.getJsonArray("servers").stream().map(pid -> ((Number) pid).longValue()).toList()).run();
    });
  }

  private void run() throws Exception {
    SlowSyncs.checkIfExpected(new Scratch(setup.folder()));
    long begin = System.nanoTime();
    Function<Work, Request> requests = start();
    double startMillis = (System.nanoTime() - begin) / 1e6;
    double capacity = 0;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i).forCapacity(capacity);
      Sample sample = step.measure(requests.apply(step.work()), servers);
      if (step.work().rate() == 0) {
        capacity = sample.get(Metric.PER_SECOND);
      }
      if (servers.isEmpty()) {
        // a full collection would disturb the next step
        sample = sample.with(Metric.START, startMillis).with(Metric.COMPILERS, Usage.compilerSeconds())
          .with(Metric.HEAP, i == steps.size() - 1 ? Usage.retainedHeapMib() : Double.NaN);
      }
      Child.say(sample.toJson());
    }
  }

  private Function<Work, Request> start() throws Exception {
    String name = subject.name();
    Baseline.checkLoaded(name);
    Matcher groups = GROUPS.matcher(name);
    if (!servers.isEmpty()) {
      return always(Example.client(setup));
    } else if (groups.matches()) {
      return always(Groups.start(setup, Integer.parseInt(groups.group(1))));
    } else if (ShopService.SUBJECTS.contains(name)) {
      return always(ShopService.start(name, setup));
    } else if (name.equals(DocumentService.SUBJECT)) {
      return DocumentService.start(setup);
    } else if (setup.roundTripMillis() > 0) {
      return always(VerticleCluster.startEmpty(setup));
    }
    return Cluster.start(name, setup)::request;
  }

  private static Function<Work, Request> always(Request only) {
    return work -> only;
  }
}
