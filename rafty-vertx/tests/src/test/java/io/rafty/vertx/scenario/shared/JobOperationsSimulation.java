package io.rafty.vertx.scenario.shared;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.JobSchedule;
import io.rafty.vertx.shared.JobStarter;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.rafty.vertx.sim.Chaos;
import io.rafty.vertx.sim.ClaimLog;
import io.rafty.vertx.sim.ClaimLog.Claim;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * One seed of jobs that are operated, on five servers. Each deployment draws a schedule, a period and the error of its
 * wall clock, some runs hang until their time limit, and an operator pauses and resumes the jobs, and requests runs.
 * Unless the seed is calm, it also has all faults of {@link Chaos}. In the end, all servers agree again.
 */
final class JobOperationsSimulation {

  static final String INSTANT_ONCE = "an instant runs at most once";
  static final String NOT_EARLY = "a run does not begin before its instant";
  static final String PAUSED = "a paused job runs only on request";
  static final String GOES_ON = "jobs go on";

  private static final String SCHEDULED = "scheduled";
  private static final String PERIODIC = "periodic";
  /** No run of this job is requested, so its claims must always be a period apart. */
  private static final String UNTOUCHED = "untouched";
  private static final List<String> JOBS = List.of(SCHEDULED, PERIODIC, UNTOUCHED);
  private static final long EVENTFUL_MILLIS = 90_000;
  private static final long EPOCH_MILLIS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
  private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();
  private static final long ORDINARY_SKEW_MILLIS = 10_000;
  private static final long FINAL_SCHEDULE_SECONDS = 3;
  private static final Duration SHORT_PERIOD = Duration.ofSeconds(4);
  private static final List<Duration> PERIODS = List.of(SHORT_PERIOD, Duration.ofSeconds(6), Duration.ofDays(30));
  private static final Duration TIME_LIMIT = Duration.ofSeconds(2);
  private static final JobThreads AT_ONCE = (name, work) -> {
    work.run();
    return () -> { };
  };

  private record Deployment(SimEnv env, RaftSharedData shared) {
  }

  private enum Call {
    PAUSE, RESUME, RUN_NOW;

    Future<Void> on(JobControl job) {
      return switch (this) {
        case PAUSE -> job.pause();
        case RESUME -> job.resume();
        case RUN_NOW -> job.runNow();
      };
    }
  }

  /** A call that the operator has given up. While it is open, it may still send its command. */
  private record AbandonedCall(String job, Call call, BooleanSupplier isOpen) {
  }

  private record Run(String job, long begunAt, JobRun view, BooleanSupplier alive) {

    @Override
    public String toString() {
      return "the run of '" + job + "' with token " + view.token() + " from " + begunAt + " ms"
        + view.scheduledAt().map(instant -> " for " + instant).orElse("");
    }
  }

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final JobCluster servers;
  private final boolean calm;
  private final UnaryOperator<Command> bug;
  private final ClaimLog claims = new ClaimLog();
  private final Map<String, Deployment> deployments = new HashMap<>();
  private final List<Run> runs = new ArrayList<>();
  private final Set<Instant> instants = new HashSet<>();
  /** For each job that is certainly paused, how many runs may still begin. */
  private final Map<String, Integer> allowedRuns = new HashMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private final List<AbandonedCall> abandonedCalls = new ArrayList<>();
  private boolean settled;

  /** {@code bug} may replace the commands that the jobs send. */
  JobOperationsSimulation(long seed, boolean calm, UnaryOperator<Command> bug) {
    this.cluster = SimCluster.of(seed).machines(claims::newMachine);
    this.random = cluster.world().split("operations");
    this.servers = new JobCluster(cluster, random);
    this.calm = calm;
    this.bug = bug;
    servers.start(this::deploy);
  }

  /** Runs the simulation, and throws the first {@link Violation}, if any. */
  Coverage run() {
    servers.repeatUntil(EVENTFUL_MILLIS, calm, () -> {
      deployAWhile();
      if (random.nextInt(3) == 0) {
        operate(random.nextBoolean() ? SCHEDULED : PERIODIC);
      }
    });
    throwFirstViolation();
    settle();
    throwFirstViolation();
    checkClaims();
    return cluster.coverage();
  }

  private void throwFirstViolation() {
    if (!violations.isEmpty()) {
      throw violations.get(0);
    }
  }

  private void deployAWhile() {
    cluster.run(random.nextInt(1, 5_000));
    redeploy(servers.anyVoter());
  }

  /** A command with an unknown outcome may still be applied, but not after a later command has changed the job. */
  private void operate(String job) {
    if (random.nextInt(3) == 0) {
      control(job, Call.RUN_NOW);
      return;
    }
    boolean mayBeResumed = openCalls(job, Call.RESUME) > 0;
    int lateRequests = openCalls(job, Call.RUN_NOW);
    if (control(job, Call.RESUME) && control(job, Call.PAUSE) && !mayBeResumed) {
      cluster.coverage().count("job: paused");
      // One run may have been claimed before the pause.
      allowedRuns.put(job, 1 + lateRequests);
      deployAWhile();
      deployAWhile();
      if (random.nextBoolean()) {
        allowedRuns.merge(job, 1, Integer::sum);
        control(job, Call.RUN_NOW);
      }
      deployAWhile();
      allowedRuns.remove(job);
    }
    control(job, Call.RESUME);
  }

  private int openCalls(String job, Call call) {
    return (int) abandonedCalls.stream()
      .filter(each -> each.job().equals(job) && each.call() == call && each.isOpen().getAsBoolean()).count();
  }

  /** Calls any voter, and returns true if the call has succeeded. */
  private boolean control(String job, Call call) {
    SimServer server = servers.anyVoter();
    Deployment deployment = deployments.get(server.id());
    Promise<Void> done = Promise.promise();
    deployment.env().run(() -> call.on(deployment.shared().job(job)).onComplete(done));
    for (int waited = 0; waited < 30 && !done.future().isComplete(); waited++) {
      cluster.run(100);
    }
    if (!done.future().isComplete()) {
      // A paused or isolated server can send the command much later, as if another operator had.
      abandonedCalls.add(new AbandonedCall(job, call, () -> !done.future().isComplete() && server.running()
        && deployment.env().equals(server.env())));
      deployment.env().run(deployment.shared()::close);
      redeploy(server);
    }
    return done.future().succeeded();
  }

  private void settle() {
    settled = true;
    cluster.run(10_000);
    List.copyOf(cluster.servers()).forEach(this::redeploy);
    long deadline = cluster.world().millis() + 120_000;
    for (String job : JOBS) {
      while (!control(job, Call.RESUME) && cluster.world().millis() < deadline) {
        cluster.run(1_000);
      }
    }
    long since = cluster.world().millis();
    while (!(runsOf(PERIODIC, since).size() >= 2 && runsOf(UNTOUCHED, since).size() >= 2 && keepsSchedule())) {
      if (cluster.world().millis() > deadline) {
        throw new Violation(GOES_ON, "not all jobs run normally after the faults. The last runs are "
          + runs.subList(Math.max(0, runs.size() - 20), runs.size()));
      }
      cluster.run(1_000);
    }
  }

  /** True if each of the last five instants has had its run, and on time. */
  private boolean keepsSchedule() {
    long now = EPOCH_MILLIS + cluster.world().millis();
    return runsOf(SCHEDULED, cluster.world().millis() - 6 * FINAL_SCHEDULE_SECONDS * 1_000).stream()
      .flatMap(run -> run.view().scheduledAt().stream()).map(instant -> now - instant.toEpochMilli())
      .filter(age -> age >= 0 && age < 5 * FINAL_SCHEDULE_SECONDS * 1_000).count() == 5;
  }

  private List<Run> runsOf(String job, long since) {
    return runs.stream().filter(run -> run.job().equals(job) && run.begunAt() >= since).toList();
  }

  private void redeploy(SimServer server) {
    Deployment old = deployments.get(server.id());
    if (server.running() && !server.witness() && old.env().equals(server.env()) && !old.env().paused()) {
      old.env().run(() -> {
        old.shared().close();
        deploy(server);
      });
    }
  }

  private void deploy(SimServer server) {
    SimEnv process = server.env();
    Env env = withWallClock(process, settled ? 0 : clockError());
    RaftSharedData shared = SimulatedSharedData.create(env, wrapped(server.node()), servers.sharedDataOptions());
    deployments.put(server.id(), new Deployment(process, shared));
    BooleanSupplier alive = () -> server.running() && process.equals(server.env());
    long seconds = settled ? FINAL_SCHEDULE_SECONDS : random.nextInt(3, 6);
    JobSchedule schedule =
      after -> Optional.of(Instant.ofEpochSecond((after.getEpochSecond() / seconds + 1) * seconds));
    for (String name : JOBS) {
      Job job = view -> begin(new Run(name, cluster.world().millis(), view, alive), env);
      Duration period = settled ? SHORT_PERIOD : PERIODS.get(random.nextInt(PERIODS.size()));
      JobStarter.start(shared, (name.equals(SCHEDULED) ? new JobDefinition(name, schedule, job, AT_ONCE)
        : new JobDefinition(name, period, job, AT_ONCE)).withTimeLimit(TIME_LIMIT));
    }
  }

  private long clockError() {
    long skew = random.nextLong(-ORDINARY_SKEW_MILLIS, ORDINARY_SKEW_MILLIS);
    return random.nextInt(8) > 0 ? skew : skew + (random.nextBoolean() ? YEAR_MILLIS : -YEAR_MILLIS);
  }

  private Env withWallClock(SimEnv process, long error) {
    return (Env) Proxy.newProxyInstance(Env.class.getClassLoader(), new Class<?>[] {Env.class},
      (proxy, method, arguments) -> method.getName().equals("wallClock")
        ? (Object) (EPOCH_MILLIS + cluster.world().millis() + error) : method.invoke(process, arguments));
  }

  /** Hides the node, so that the jobs use the given clock instead of the node's. */
  private RaftNode wrapped(RaftNode node) {
    return (RaftNode) Proxy.newProxyInstance(RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class},
      (proxy, method, arguments) -> switch (method.getName()) {
        case "node" -> proxy;
        case "request" -> node.request(bug.apply(ClaimLog.withoutLimits((Buffer) arguments[0])).encode());
        default -> method.invoke(node, arguments);
      });
  }

  private Future<Void> begin(Run run, Env env) {
    runsOf(run.job(), 0).forEach(earlier -> check(!(earlier.alive().getAsBoolean() && earlier.view().isHeld()),
      SimJobs.NO_OVERLAP, run, "begins while token " + earlier.view().token() + " is held"));
    runs.add(run);
    run.view().scheduledAt().ifPresent(instant -> checkInstant(run, instant, env));
    if (allowedRuns.containsKey(run.job())) {
      cluster.coverage().count("job: runs while paused");
      check(allowedRuns.merge(run.job(), -1, Integer::sum) >= 0, PAUSED, run, "begins during a pause");
    }
    Promise<Void> done = Promise.promise();
    if (settled || random.nextInt(6) > 0) {
      env.schedule(1 + random.nextInt(1_000), done::complete);
    } else {
      cluster.coverage().count("job: hangs");
      env.schedule(TIME_LIMIT.toMillis() + 1, () -> check(!run.view().isHeld(), SimJobs.SIGNALLED, run, "is late"));
    }
    return done.future();
  }

  private void checkInstant(Run run, Instant instant, Env env) {
    check(instants.add(instant), INSTANT_ONCE, run, "repeats its instant");
    check(instant.toEpochMilli() <= env.wallClock(), NOT_EARLY, run, "is too early");
    if (Math.abs(instant.toEpochMilli() - EPOCH_MILLIS) > YEAR_MILLIS / 2) {
      cluster.coverage().count("job: runs with a clock that is a year wrong");
    }
  }

  private void checkClaims() {
    Claim last = null;
    int writes = 0;
    for (Claim claim : claims.of(UNTOUCHED)) {
      if (last != null && claim.token() == last.token()) {
        cluster.coverage().count("job: claim shortened");
        if (++writes > PERIODS.size()) {
          throw new Violation("servers do not fight over a claim", claim + " is written again and again");
        }
      } else if (last != null && claim.clusterMillis() - last.clusterMillis() < leastGap(last)) {
        throw new Violation(SimJobs.ONE_PERIOD_APART, claim + " follows " + last);
      } else {
        last = claim;
        writes = 1;
      }
    }
  }

  /** A claim without a run is replaced by a server's own clock, and cluster time may stand still meanwhile. */
  private long leastGap(Claim earlier) {
    return runs.stream().anyMatch(run -> run.view().token() == earlier.token()) ? SHORT_PERIOD.toMillis() : 0;
  }

  private void check(boolean holds, String rule, Run run, String what) {
    if (!holds) {
      violations.add(new Violation(rule, run + " " + what));
    }
  }
}
