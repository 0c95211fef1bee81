package io.rafty.vertx.shared;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.spi.MachineDirectory;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.NodeStopHook;
import io.rafty.vertx.shared.internal.access.PossibleWrapper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.access.StateSizeUpdater;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.rafty.vertx.shared.internal.jobs.NodeJobs;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.rafty.vertx.shared.internal.maps.RaftCounter;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.rafty.vertx.shared.internal.services.Services;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The cluster-wide locks, counters and maps of {@link io.vertx.core.shareddata.SharedData}, on top of Raft: nothing is
 * decided without a majority, each lock has a fencing token, and its holder is notified when the lock is lost. There
 * are also semaphores, elections, periodic jobs, maps that can be watched, and a service registry.
 *
 * <p>Create one on each server except witnesses, for a node that has a {@link SharedStateMachine}; the
 * best place is next to the node, in {@link io.rafty.vertx.RaftVerticle#routes}.
 *
 * <p><b>Threading.</b> A {@code RaftSharedData} runs on the Vert.x context on which it was created. If that is in a
 * request, it runs on the context of that request's verticle, and keeps nothing of the request. Its methods may be
 * called from any thread. Futures complete on the caller's context if there is one, otherwise on that of the {@code
 * RaftSharedData}.
 *
 * <p><b>Verticles.</b> What a verticle requests here ends with it: when it is undeployed, its locks, permits and
 * leaderships are lost, as {@link FencedLock} describes, its waiting requests withdrawn, its services removed from the
 * registry, and its watches and periodic jobs closed.
 *
 * <p><b>Failures.</b> Futures fail as those of {@link RaftNode#request} or, if nothing is written, {@link
 * RaftNode#read}; with {@link SharedDataException}, as the methods describe; and with {@link IllegalArgumentException}
 * for a name that is empty or longer than 500 bytes. A command whose outcome is unknown may have been applied.
 */
public final class RaftSharedData {

  private final StateAccess access;
  private final SharedDataOptions options;
  private final Locks locks;
  private final NodeJobs jobs;
  private final NodeStopHook stopHook = new NodeStopHook();

  private RaftSharedData(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options, boolean acrossNodes) {
    this.access = new StateAccess(env, machine, options);
    this.options = options;
    this.locks = new Locks(access, options, acrossNodes ? LeaseKeeper.FREQUENT_RENEWALS : LeaseKeeper.RENEWALS);
    this.jobs = new NodeJobs(env, machine, options, acrossNodes);
    env.execute(() -> {
      new StateSizeUpdater(access, options.getTickMillis()).begin();
      locks.watchCopy();
      if (!acrossNodes) {
        stopHook.begin(env, access.node(), this::abandon);
      }
    });
  }

  /**
   * Creates one with default options, on the current context or a new one.
   *
   * <p>Given a node, this uses its unnamed state machine if that is a {@link SharedStateMachine}, or else the only one
   * that is. A wrapper counts if it forwards {@code application()}. Any other custom state machine may be one too.
   * If it is selected, or the node has no better one, it gets commands only once it has answered a query for shared
   * data. Otherwise calls fail with {@link io.rafty.vertx.RejectedException.Reason#MALFORMED}.
   *
   * @param machine a node, or {@link RaftNode#machine} to choose among several state machines
   * @throws IllegalArgumentException if the selected state machine runs something else, or the node has none or several
   *     to choose from. The message names the candidates
   */
  public static RaftSharedData create(Vertx vertx, ReplicatedMachine machine) {
    return create(vertx, machine, new SharedDataOptions());
  }

  /**
   * As {@link #create(Vertx, ReplicatedMachine)}, with options.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftSharedData create(Vertx vertx, ReplicatedMachine machine, SharedDataOptions options) {
    Supplier<ReplicatedMachine> own =
      MachineDirectory.find(machine, new MachineDirectory.Application(SharedStateMachine.APPLICATION, false))
        .<Supplier<ReplicatedMachine>>map(found -> () -> found).orElseGet(() -> new PossibleWrapper(machine));
    return new RaftSharedData(Env.of(vertx), own, new SharedDataOptions(options).validate(), false);
  }

  /** Creates one with another environment, such as that of a simulator. */
  static RaftSharedData create(Env env, ReplicatedMachine machine, SharedDataOptions options) {
    return new RaftSharedData(env, () -> machine, new SharedDataOptions(options).validate(), false);
  }

  /**
   * Creates one that ends only by {@link #close()}, for a machine that passes from one node of a cluster to the next,
   * as that of the cluster manager does. It renews the lease of its locks more often, so that most of the lease is left
   * for such a change.
   *
   * @param machine gives the present one, for each command and query
   * @hidden internal, for the module of the cluster manager
   */
  public static RaftSharedData acrossNodes(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options) {
    return new RaftSharedData(env, machine, new SharedDataOptions(options).validate(), true);
  }

  /** As {@link #create(Vertx, ReplicatedMachine)}, for a node. */
  public static RaftSharedData create(Vertx vertx, RaftNode node) {
    return create(vertx, (ReplicatedMachine) node);
  }

  /** As {@link #create(Vertx, ReplicatedMachine, SharedDataOptions)}, for a node. */
  public static RaftSharedData create(Vertx vertx, RaftNode node, SharedDataOptions options) {
    return create(vertx, (ReplicatedMachine) node, options);
  }

  /** As {@link #getLockWithTimeout}, for {@link SharedDataOptions#getLockTimeout()}. */
  public Future<FencedLock> getLock(String name) {
    return getLockWithTimeout(name, options.getLockTimeout());
  }

  /**
   * Acquires a lock, or waits for it, first come, first served. The lock is not reentrant: a server that holds it and
   * asks again waits like any other.
   *
   * <p>Prefer {@link #withLock}. A caller that stops waiting for the result, by a timeout of the Future or an
   * interrupt, still gets the lock, and the lock then stays held, because nobody releases it.
   *
   * <p>That holds until its verticle is undeployed or its node stops, and also for the permits of a semaphore. A server
   * that waits for a lock loses its place in the queue if it cannot renew its lease in time.
   *
   * @param timeoutMillis how long to wait for other holders. Then the cluster has up to two more seconds to grant the
   *     lock or name its holder, so 0 takes a lock only if it is free
   * @return the lock. Fails with {@link SharedDataException}: {@code TIMEOUT}, {@code NO_MAJORITY}, {@code FULL} or
   *     {@code CLOSED}. After a failure, the caller holds nothing
   */
  public Future<FencedLock> getLockWithTimeout(String name, long timeoutMillis) {
    return locks.lock(name, timeoutMillis);
  }

  /**
   * Runs a block while holding a lock, and releases the lock when the block's Future completes.
   *
   * @return the result of the block, once the lock is released or lost. Fails as {@link #getLock}, or as the block
   *     does. If the lock is lost while the block runs, this does not fail: the block may have finished its work
   */
  public <T> Future<T> withLock(String name, Function<FencedLock, Future<T>> block) {
    return withLock(name, options.getLockTimeout(), block);
  }

  /** As {@link #withLock(String, Function)}, with a time limit for the wait for the lock. */
  public <T> Future<T> withLock(String name, long timeoutMillis, Function<FencedLock, Future<T>> block) {
    return getLockWithTimeout(name, timeoutMillis).compose(lock -> Future.succeededFuture(lock)
      .compose(held -> Objects.requireNonNull(block.apply(held), () -> "the block for lock '" + name
        + "' returned null: it must return a Future that completes when its work is done"))
      .eventually(() -> lock.unlock().otherwiseEmpty()));
  }

  /** As {@link #withLock(String, Function)} without the token: after a pause, two servers may run the block at once. */
  public <T> Future<T> withLock(String name, Supplier<Future<T>> block) {
    return withLock(name, lock -> block.get());
  }

  /** As {@link #withLock(String, Supplier)}, with a time limit for the wait for the lock. */
  public <T> Future<T> withLock(String name, long timeoutMillis, Supplier<Future<T>> block) {
    return withLock(name, timeoutMillis, lock -> block.get());
  }

  /**
   * Who holds a lock, and how many requests wait for it. The read is linearizable.
   *
   * @return fails as {@link RaftNode#read}
   */
  public Future<LockStatus> lockStatus(String name) {
    return locks.lockStatus(name);
  }

  /** As {@link #lockStatus}, with a holder for each permit of a semaphore that is in use. */
  public Future<LockStatus> semaphoreStatus(String name) {
    return locks.semaphoreStatus(name);
  }

  /**
   * Runs a job once per period, on one of the servers that make this call. The job waits until the node has started
   * and the cluster has a leader, and then runs for the first time, unless another server has claimed the period.
   *
   * <ul>
   * <li>Each run holds a lock, so runs do not overlap as long as the running server keeps its lease.
   * <li>Each run claims its period in the shared data. Claims are at least one period apart in cluster time, also
   * across restarts and leader changes. Runs can be late, and missed periods are not made up.
   * <li>A run that fails, or whose server dies, is not repeated before the next period. A failure is logged, and
   * counted in {@link PeriodicJob#failures()}.
   * <li>A run has no time limit. If it takes longer than its period, and at least 60 s, the node reports the condition
   * {@code job-overdue}.
   * </ul>
   *
   * <p>If an outage delays a run after its claim, the next run can follow sooner than a period. Cluster time pauses
   * without a leader, and each leader change can lose up to 1 minute of it. A shorter period counts from the last run.
   * While two periods are deployed together, claims are at least the shorter period apart.
   *
   * @param name   identifies the job in the cluster; a lock or map with the same name is not affected
   * @param period at least 1 ms. A shorter period applies at once, and a longer period from the next run on
   * @throws IllegalArgumentException if the name is empty or too long, or the period is out of range
   * @throws SharedDataException      with {@code CLOSED} if this object is closed
   */
  public PeriodicJob every(String name, Duration period, Job job) {
    return start(new JobDefinition(name, period, job, JobThreads.ofCaller()));
  }

  /**
   * As {@link #every(String, Duration, Job)}, with a time limit for each run. At the limit, {@link JobRun#isHeld()}
   * becomes false, the thread is interrupted, the run counts as failed, and its lease is left to expire. The job then
   * goes on. A run that ignores all this can overlap the next run, so let its resources check {@link JobRun#token()}.
   *
   * <p>An interrupt does not end every blocking call, for example a read from a {@code java.net.Socket}. A thread that
   * still blocks a lease period later is abandoned, and the node reports the condition {@code job-blocked}. A server
   * leaves a job to the other servers while it has 4 abandoned threads of that job, or while it has one and its process
   * has 64 from all jobs.
   *
   * @param timeLimit at least 1 ms
   */
  public PeriodicJob every(String name, Duration period, Duration timeLimit, Job job) {
    return start(new JobDefinition(name, period, job, JobThreads.ofCaller()).withTimeLimit(timeLimit));
  }

  /**
   * Runs a job at the instants of a schedule, on one of the servers that make this call. Locks and failures are as for
   * {@link #every(String, Duration, Job)}.
   *
   * <ul>
   * <li>Each run claims its instant in the shared data, which keeps the last 64 claimed instants. None of them is
   * repeated, even if the clocks of the servers differ.
   * <li>After an outage or a long run, only the latest missed instant is made up. Nothing is made up for a new job, or
   * if the schedule has changed so that it no longer includes the instant that the cluster was expecting.
   * </ul>
   *
   * <p>The server whose clock is ahead usually runs the job. A clock that is very wrong, for example by a year, causes
   * extra runs for its own instants, and the job goes on normally once that server has gone. If such an instant is
   * still among the last 64 when it really arrives, it is skipped. While two schedules are deployed together, the job
   * runs at the instants of both.
   *
   * @throws IllegalArgumentException if the name is empty or too long, or the schedule has no fixed instants
   * @throws SharedDataException      with {@code CLOSED} if this object is closed
   */
  public PeriodicJob every(String name, JobSchedule schedule, Job job) {
    return start(new JobDefinition(name, schedule, job, JobThreads.ofCaller()));
  }

  /**
   * As {@link #every(String, JobSchedule, Job)}, with a time limit as for {@link #every(String, Duration, Duration,
   * Job)}.
   */
  public PeriodicJob every(String name, JobSchedule schedule, Duration timeLimit, Job job) {
    return start(new JobDefinition(name, schedule, job, JobThreads.ofCaller()).withTimeLimit(timeLimit));
  }

  PeriodicJob start(JobDefinition job) {
    return jobs.start(job);
  }

  /**
   * Shows and controls the periodic job with this name, on whichever servers it runs.
   *
   * @throws IllegalArgumentException if the name is empty or too long
   */
  public JobControl job(String name) {
    return jobs.control(name);
  }

  /**
   * Makes all later fencing tokens, and revisions, larger than a number. Call it when resources have seen tokens that
   * this cluster does not know, such as those of another lock service. A restore or a recovery raises them by itself.
   *
   * @param floor up to 2<sup>62</sup>; has no effect if tokens are larger already
   */
  public Future<Void> raiseTokens(long floor) {
    return access.enter(() -> access.command(new Command.Raise(Command.floor(floor))).mapEmpty());
  }

  /**
   * Whether a write to a map or a counter was called on this object, and has neither succeeded nor failed yet. Must be
   * called on the context of this object.
   */
  public boolean hasPendingWrites() {
    return access.hasPendingWrites();
  }

  /**
   * A semaphore.
   *
   * <p>While a semaphore is in use, a request with a different number of permits fails with {@code PERMITS_DIFFER}.
   *
   * @param permits 1 to 10,000
   */
  public RaftSemaphore semaphore(String name, int permits) {
    return locks.semaphore(name, permits);
  }

  /** An election. */
  public Election election(String name) {
    return locks.election(name);
  }

  /**
   * A counter, 0 at first. Each command is applied once if it succeeds, and once or not at all if its outcome is
   * unknown; {@code get} is linearizable. It overflows as a {@code long} does.
   *
   * <p>Under overload, its calls are retried as those of a {@link RaftMap} are. An addition may be retried after later
   * additions, because the sum is the same.
   */
  public Future<Counter> getCounter(String name) {
    return access.enter(() -> Future.succeededFuture(new RaftCounter(access, StateAccess.name("counter/", name))));
  }

  /** A map from text to bytes. */
  public Future<RaftMap<String, Buffer>> getAsyncMap(String name) {
    return getAsyncMap(name, Codec.of(Function.identity(), Function.identity()));
  }

  /** A map from text to values that have a codec; all users of the map must use the same one. */
  public <V> Future<RaftMap<String, V>> getAsyncMap(String name, Codec<V> codec) {
    return getAsyncMap(name, Codec.text(), codec);
  }

  /** A map with any keys and values. Two keys are the same if their bytes are. */
  public <K, V> Future<RaftMap<K, V>> getAsyncMap(String name, Codec<K> keys, Codec<V> values) {
    return access.enter(() -> Future.succeededFuture(
      new SharedMap<>(access, StateAccess.name(SharedMap.KIND, name), keys, values)));
  }

  /** The registry of services. */
  public ServiceRegistry services() {
    return new Services(access, options);
  }

  /**
   * Releases every lock, permit, leadership and registration of this object, and ends its watches; holders are notified
   * through {@link FencedLock#lost()}. Stop their work first: others can get the locks at once. Periodic jobs are
   * closed as by {@link PeriodicJob#close()}, so a run in progress keeps its lock, and delays the result.
   *
   * <p>When the node stops, or when the verticle that created this object is undeployed, it closes by itself. The
   * cluster then keeps the locks until the lease expires, so that their holders have time to stop. A job's run has time
   * to end for as long as the node runs, and a {@link io.rafty.vertx.RaftVerticle} waits for it before it stops the
   * node.
   *
   * @return completes when the cluster has released everything; if it fails, the cluster does so when the lease expires
   */
  public Future<Void> close() {
    return access.enter(() -> {
      access.close();
      stopHook.cancel();
      Future<Void> jobsClosed = jobs.close();
      return locks.close().eventually(() -> jobsClosed);
    });
  }

  private void abandon() {
    stopHook.cancel();
    jobs.close();
    access.enter(() -> {
      access.close();
      locks.abandon();
      return Future.succeededFuture();
    });
  }
}
