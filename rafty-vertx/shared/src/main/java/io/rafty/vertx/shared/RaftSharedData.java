package io.rafty.vertx.shared;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.access.LeaseKeeper;
import io.rafty.vertx.shared.access.NodeStopHook;
import io.rafty.vertx.shared.access.StateAccess;
import io.rafty.vertx.shared.access.StateSizeUpdater;
import io.rafty.vertx.shared.format.Command;
import io.rafty.vertx.shared.jobs.JobDefinition;
import io.rafty.vertx.shared.jobs.JobSession;
import io.rafty.vertx.shared.jobs.JobThreads;
import io.rafty.vertx.shared.jobs.Jobs;
import io.rafty.vertx.shared.locks.Locks;
import io.rafty.vertx.shared.maps.RaftCounter;
import io.rafty.vertx.shared.maps.SharedMap;
import io.rafty.vertx.shared.services.Services;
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
 * <p>Create one on each server except witnesses, for a node whose state machine is a {@link SharedStateMachine}; the
 * best place is next to the node, in {@link io.rafty.vertx.RaftVerticle#routes}.
 *
 * <p><b>Threading.</b> A {@code RaftSharedData} runs on the Vert.x context on which it was created. Its methods may be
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
  private final JobSession jobSession;
  private final Jobs jobs;
  private final NodeStopHook stopHook = new NodeStopHook();

  private RaftSharedData(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options, boolean acrossNodes) {
    this.access = new StateAccess(env, machine, options);
    this.options = options;
    this.locks = new Locks(access, options, acrossNodes ? LeaseKeeper.FREQUENT_RENEWALS : LeaseKeeper.RENEWALS);
    this.jobSession = new JobSession(env, machine, options, acrossNodes);
    this.jobs = new Jobs(env, () -> Future.succeededFuture(jobSession), options.getLeaseMillis());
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
   * @param machine a node whose state machine is a {@link SharedStateMachine}, or {@link RaftNode#machine} if the state
   *                machine has a name
   */
  public static RaftSharedData create(Vertx vertx, ReplicatedMachine machine) {
    return create(vertx, machine, new SharedDataOptions());
  }

  /**
   * Creates one on the current context or a new one.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftSharedData create(Vertx vertx, ReplicatedMachine machine, SharedDataOptions options) {
    return create(Env.of(vertx), machine, options);
  }

  /** Creates one with another environment, such as that of a simulator. */
  public static RaftSharedData create(Env env, ReplicatedMachine machine, SharedDataOptions options) {
    return new RaftSharedData(env, () -> machine, new SharedDataOptions(options).validate(), false);
  }

  /**
   * Creates one that ends only by {@link #close()}, for a machine that passes from one node of a cluster to the next,
   * as that of the cluster manager does. It renews the lease of its locks more often, so that most of the lease is left
   * for such a change.
   *
   * @param machine gives the present one, for each command and query
   */
  public static RaftSharedData acrossNodes(Env env, Supplier<ReplicatedMachine> machine, SharedDataOptions options) {
    return new RaftSharedData(env, machine, new SharedDataOptions(options).validate(), true);
  }

  /** As {@link #create(Vertx, ReplicatedMachine)}, for the state machine without a name. */
  public static RaftSharedData create(Vertx vertx, RaftNode node) {
    return create(vertx, (ReplicatedMachine) node);
  }

  /** As {@link #create(Vertx, ReplicatedMachine, SharedDataOptions)}, for the state machine without a name. */
  public static RaftSharedData create(Vertx vertx, RaftNode node, SharedDataOptions options) {
    return create(vertx, (ReplicatedMachine) node, options);
  }

  /** As {@link #create(Env, ReplicatedMachine, SharedDataOptions)}, for the state machine without a name. */
  public static RaftSharedData create(Env env, RaftNode node, SharedDataOptions options) {
    return create(env, (ReplicatedMachine) node, options);
  }

  /** As {@link #getLockWithTimeout}, for {@link SharedDataOptions#getLockTimeout()}. */
  public Future<FencedLock> getLock(String name) {
    return getLockWithTimeout(name, options.getLockTimeout());
  }

  /**
   * Acquires a lock, or waits for it, first come, first served. The lock is not reentrant: a server that holds it and
   * asks again waits like any other.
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
   * </ul>
   *
   * @param name   identifies the job in the cluster; a lock or map with the same name is not affected
   * @param period at least 1 ms. If it is changed, the current claim still lasts for the old period
   * @throws IllegalArgumentException if the name is empty or too long, or the period is out of range
   * @throws SharedDataException      with {@code CLOSED} if this object is closed
   */
  public PeriodicJob every(String name, Duration period, Job job) {
    return start(new JobDefinition(name, period, job, JobThreads.ofCaller()));
  }

  PeriodicJob start(JobDefinition job) {
    return jobs.start(job);
  }

  /**
   * Makes all later fencing tokens, and revisions, larger than a number. Call it when resources have seen tokens that
   * the cluster has forgotten, as after restoring a backup.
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
   * cluster then keeps the locks until the lease expires, so that their holders have time to stop. A job's run is
   * interrupted at once in that case, so wait for this method first if the run needs time to end.
   *
   * @return completes when the cluster has released everything; if it fails, the cluster does so when the lease expires
   */
  public Future<Void> close() {
    return access.enter(() -> {
      access.close();
      Future<Void> jobsClosed = jobs.close(options.getLeaseMillis()).andThen(over -> endJobs());
      return locks.close().eventually(() -> jobsClosed);
    });
  }

  private void abandon() {
    endJobs();
    access.enter(() -> {
      access.close();
      locks.abandon();
      return Future.succeededFuture();
    });
  }

  /** The hook stays until now, because the node may stop while a closed job is finishing its run. */
  private void endJobs() {
    stopHook.cancel();
    jobs.abandon();
    jobSession.close();
  }
}
