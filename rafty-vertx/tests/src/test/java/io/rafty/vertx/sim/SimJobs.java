package io.rafty.vertx.sim;

import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;

/** Periodic jobs in virtual time, and the rules that an application can check from inside its runs. */
public final class SimJobs {

  public static final long LEASE_MILLIS = 2_000;

  public static final String NO_OVERLAP = "runs do not overlap";
  public static final String ONE_PERIOD_APART = "claims are a period apart";
  public static final String GROWING_TOKENS = "tokens of runs grow";
  public static final String SIGNALLED = "a closed run is signalled";
  public static final String BEGINS_WITH_LOCK = "a run begins with its lock";
  public static final String COUNTED = "runs and failures are counted";

  /** The runs of the first job are often longer than its period and the lease. The runs of the second job are short. */
  public static final List<Kind> KINDS = List.of(new Kind("slow", 1_000, 7_000), new Kind("rare", 8_000, 1_000));

  /** The clocks of a simulation are up to 5% fast or slow. */
  private static final double DRIFT = 0.06;

  /** Without faults, a run begins within this time after its claim, even if the leader is being replaced. */
  private static final long CALM_START_MILLIS = 500;

  /** A job that every process starts. */
  public record Kind(String name, long periodMillis, int longestRunMillis) {
  }

  /** A job as one process runs it, which is the result of one call of {@code every}. */
  public final class Participant {

    private final Kind kind;
    private final SimEnv env;
    private final BooleanSupplier alive;
    private final PeriodicJob handle;
    private Optional<Run> latest = Optional.empty();
    /** The time until which the lease of a run must be renewed. It is {@code Long.MAX_VALUE} while the job is open. */
    private long renewedUntil = Long.MAX_VALUE;
    private long begun;
    private long failed;

    private Participant(Kind kind, SimEnv env, BooleanSupplier alive, Function<JobDefinition, PeriodicJob> every) {
      this.kind = kind;
      this.env = env;
      this.alive = alive;
      this.handle = every.apply(new JobDefinition(kind.name(), Duration.ofMillis(kind.periodMillis()),
        run -> begin(this, run), (name, work) -> {
          work.run();
          return latest.orElseThrow()::interrupt;
        }));
    }

    /** Closes the job, on the thread of its process. */
    public Future<Void> close() {
      Future<Void> closed = handle.close();
      wasClosed(LEASE_MILLIS);
      return closed;
    }

    /** Records that the job was just closed, and for how long the lease of its run must be renewed. */
    public void wasClosed(long millis) {
      renewedUntil = Math.min(renewedUntil, world.millis() + millis);
      latest.filter(Run::isActive).ifPresent(run -> {
        coverage.count("job: closed during a run");
        check(!run.view.isHeld(), SIGNALLED, run + " still believes that it should continue");
      });
    }
  }

  private final class Run {

    private final Participant owner;
    private final JobRun view;
    private final long begunAt = world.millis();
    private final Promise<Void> done = Promise.promise();
    private final boolean obeysInterrupts = random.nextBoolean();

    private Run(Participant owner, JobRun view) {
      this.owner = owner;
      this.view = view;
    }

    private boolean isActive() {
      return !done.future().isComplete() && owner.alive.getAsBoolean();
    }

    private void interrupt() {
      coverage.count("job: interrupted");
      if (obeysInterrupts) {
        owner.env.schedule(1, () -> end(true));
      }
    }

    private void end(boolean fails) {
      if (fails ? done.tryFail("the run has failed") : done.tryComplete()) {
        owner.failed += fails ? 1 : 0;
        coverage.count(fails ? "job: failed" : "job: succeeded");
      }
    }

    @Override
    public String toString() {
      return "the run of '" + owner.kind.name() + "' with token " + view.token() + " from " + begunAt + " ms";
    }
  }

  private final World world;
  private final RandomGenerator random;
  private final Coverage coverage;
  private final boolean calm;
  /** The earliest time at which a run can have claimed its period. */
  private ToLongFunction<Run> claimedAt;
  private final Consumer<Violation> report;
  private final List<Participant> participants = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();

  /** With {@code calm}, the only events are deployments, so no lease may be lost unless its job is closed. */
  public SimJobs(World world, Coverage coverage, boolean calm, Consumer<Violation> report) {
    this.world = world;
    this.random = world.split("jobs");
    this.coverage = coverage;
    this.calm = calm;
    this.report = report;
    this.claimedAt = run -> run.begunAt - (calm ? CALM_START_MILLIS : 2 * LEASE_MILLIS);
  }

  /**
   * Lets a run begin any time after its claim. That happens if single requests are lost, while the renewals of the
   * lease get through. The period then counts from the time at which the claim with the run's token was first sent.
   */
  public void allowLateStarts(LongUnaryOperator claimSentAt) {
    claimedAt = run -> claimSentAt.applyAsLong(run.view.token());
  }

  /** Starts all jobs in a process. */
  public List<Participant> start(SimEnv env, BooleanSupplier alive, Function<JobDefinition, PeriodicJob> every) {
    List<Participant> started = KINDS.stream().map(kind -> new Participant(kind, env, alive, every)).toList();
    participants.addAll(started);
    return started;
  }

  private Future<Void> begin(Participant owner, JobRun view) {
    Run run = new Run(owner, view);
    check(owner.renewedUntil == Long.MAX_VALUE, SIGNALLED, run + " begins after its job was closed");
    check(view.isHeld(), BEGINS_WITH_LOCK, run + " begins after its lock was lost");
    List<Run> earlier = runsOf(owner.kind);
    earlier.stream().filter(Run::isActive).forEach(other -> checkOverlap(other, run));
    if (!earlier.isEmpty()) {
      checkOrder(earlier.get(earlier.size() - 1), run);
    }
    runs.add(run);
    owner.latest = Optional.of(run);
    owner.begun++;
    if (random.nextInt(8) == 0) {
      run.end(true);
      throw new IllegalStateException("the run throws");
    }
    boolean fails = random.nextInt(8) == 0;
    owner.env.schedule(1 + random.nextInt(owner.kind.longestRunMillis()), () -> run.end(fails));
    return run.done.future();
  }

  private void checkOverlap(Run old, Run next) {
    coverage.count("job: overlaps a run that has lost its lease");
    check(!old.owner.equals(next.owner), NO_OVERLAP, next + " begins on the server of " + old);
    check(!old.view.isHeld(), NO_OVERLAP, next + " begins while " + old + " holds the lock");
    // The last renewal may be a quarter of a lease old, and the clocks drift.
    check(!calm || world.millis() - LEASE_MILLIS / 2 >= old.owner.renewedUntil, NO_OVERLAP,
      next + " begins before the lease of " + old + " can have expired");
  }

  /** Checks that the next run has a larger token, and begins a period after the claim of the previous run. */
  private void checkOrder(Run previous, Run next) {
    check(next.view.token() > previous.view.token(), GROWING_TOKENS, next + " follows " + previous);
    double least = next.owner.kind.periodMillis() * (1 - DRIFT);
    check(next.begunAt - claimedAt.applyAsLong(previous) >= least, ONE_PERIOD_APART, next + " follows " + previous);
    if (!previous.owner.equals(next.owner)) {
      coverage.count("job: moved");
    }
    if (!previous.done.future().isComplete() && !previous.isActive()) {
      coverage.count("job: follows a run whose server has died");
    }
  }

  private List<Run> runsOf(Kind kind) {
    return runs.stream().filter(run -> run.owner.kind.equals(kind)).toList();
  }

  /** The tokens of a job's runs. */
  public List<Long> tokens(Kind kind) {
    return runsOf(kind).stream().map(run -> run.view.token()).toList();
  }

  /** True if the run with this token is in progress. */
  public boolean isRunning(long token) {
    return runs.stream().anyMatch(run -> run.view.token() == token && run.isActive());
  }

  /** True if every job has begun two runs since that time. */
  public boolean allRanTwiceSince(long millis) {
    return KINDS.stream().allMatch(kind -> runsOf(kind).stream().filter(run -> run.begunAt >= millis).count() >= 2);
  }

  /** Compares the counters of all jobs with what has happened. */
  public void checkCounters() {
    participants.forEach(each -> check(each.handle.runs() == each.begun && each.handle.failures() == each.failed,
      COUNTED, each.handle.runs() + " runs and " + each.handle.failures() + " failures are counted, instead of "
        + each.begun + " and " + each.failed));
  }

  private void check(boolean holds, String rule, String what) {
    if (!holds) {
      report.accept(new Violation(rule, what + ", at " + world.millis() + " ms"));
    }
  }
}
