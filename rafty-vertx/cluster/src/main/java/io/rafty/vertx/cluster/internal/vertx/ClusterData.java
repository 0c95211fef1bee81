package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.Codec;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.cluster.internal.group.DelegatingLock;
import io.rafty.vertx.cluster.internal.vertx.SharedDataThrottle.CallSize;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.LockStatus;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps, counters and locks as Vert.x knows them. Each call moves to Raft's thread, and its result back to the caller's
 * context. Only bytes and numbers cross, so no code of the application can hold up Raft.
 */
public final class ClusterData {

  private static final Codec<Buffer> BYTES = Codec.of(Function.identity(), Function.identity());

  private static final long WAITING_BYTES =
    Math.min(HeapShare.AMPLE_BYTES, Math.min(HeapShare.CLUSTER_CALLS.bytes(), HeapShare.CLUSTER_ANSWERS.bytes()));

  private final Vertx application;
  private final SharedDataThrottle intake;
  private final ClusterNode node;

  /** Asks the node at each call, on Raft's thread, since the replica may be replaced. */
  public ClusterData(Vertx application, Env env, ClusterNode node) {
    this.application = application;
    this.intake = new SharedDataThrottle(env, WAITING_BYTES);
    this.node = node;
  }

  public <K, V> AsyncMap<K, V> map(String name) {
    return new ClusterMap<>(this, name);
  }

  public Counter counter(String name) {
    return new ClusterCounter(this, name);
  }

  /** The result is a {@link FencedLock}. It belongs to this node, not to the verticle that has asked. */
  public Future<Lock> lock(String name, long timeoutMillis) {
    Promise<Void> lost = Env.ofCaller(application).promise();
    return onRaft(SharedDataThrottle.Kind.LOCK, CallSize.NONE, () -> node.lock(name, timeoutMillis).map(held -> {
      held.lost().onComplete(result -> deliver(lost, result));
      return new DelegatingLock(held, lost.future(),
        () -> onRaft(SharedDataThrottle.Kind.RELEASE, CallSize.NONE, held::unlock),
        () -> intake.submit(SharedDataThrottle.Kind.RELEASE, CallSize.NONE, held::unlock, (done, failure) -> { }));
    }), Lock::release);
  }

  public Future<LockStatus> lockStatus(String name) {
    return onRaft(SharedDataThrottle.Kind.DATA, CallSize.NONE,
      () -> node.sharedData().compose(shared -> shared.lockStatus(name)));
  }

  public PeriodicJob start(JobDefinition job) {
    return new ClusterJob(this, node.jobs().start(job));
  }

  public JobControl job(String name) {
    return new ClusterJobControl(this, node.job(name));
  }

  private <T> Future<T> onRaft(SharedDataThrottle.Kind kind, CallSize weight, Supplier<Future<T>> work) {
    return onRaft(kind, weight, work, result -> { });
  }

  /** Passes a result to {@code unclaimed} if the caller's context has ended in the meantime. */
  private <T> Future<T> onRaft(SharedDataThrottle.Kind kind, CallSize weight, Supplier<Future<T>> work,
    Consumer<T> unclaimed) {
    try {
      Promise<T> promise = Env.ofCaller(application).promise();
      intake.submit(kind, weight, work, (result, failure) -> {
        if (failure != null) {
          deliver(promise, Future.failedFuture(failure));
        } else if (!deliver(promise, Future.succeededFuture(result))) {
          unclaimed.accept(result);
        }
      });
      // a context that has ended cannot pass a refusal on
      return promise.future().failed() ? Future.failedFuture(promise.future().cause()) : promise.future();
    } catch (RejectedExecutionException left) {
      return Future.failedFuture(ClusterManagerExceptions.left());
    }
  }

  private static <T> boolean deliver(Promise<T> promise, AsyncResult<T> result) {
    try {
      promise.handle(result);
      return true;
    } catch (RejectedExecutionException contextEnded) {
      return false;
    }
  }

  /** Runs work on a map of bytes, on Raft's thread. The result completes on the caller's context. */
  <T> Future<T> onMap(String name, Function<RaftMap<Buffer, Buffer>, Future<T>> work) {
    return onRaft(SharedDataThrottle.Kind.DATA, CallSize.NONE, () -> bytesMap(name).compose(work));
  }

  /** The same for work on one key, which holds values of so many bytes. */
  <T> Future<T> onKey(String name, Buffer key, long valueBytes, Function<RaftMap<Buffer, Buffer>, Future<T>> work) {
    CallSize weight = new CallSize(key.length() + valueBytes, () -> node.valueBytes(name, key));
    Consumer<T> arrived = answer -> intake.unread(-bytes(answer));
    return onRaft(SharedDataThrottle.Kind.DATA, weight,
      () -> bytesMap(name).compose(work).onSuccess(answer -> intake.unread(bytes(answer))), arrived)
      .onSuccess(arrived::accept);
  }

  private Future<RaftMap<Buffer, Buffer>> bytesMap(String name) {
    return node.sharedData().compose(data -> data.getAsyncMap(name, BYTES, BYTES));
  }

  private static long bytes(@Nullable Object answer) {
    return answer instanceof Buffer value ? value.length() : 0;
  }

  /** Decodes pages on the context of the present caller. */
  <T> MapPageDecoder<T> relay(Consumer<T> decode) {
    return new MapPageDecoder<>(Env.ofCaller(application)::execute, decode);
  }

  /** Keeps the handlers of {@link #close()} off Raft's thread. */
  private record ClusterJob(ClusterData data, PeriodicJob job) implements PeriodicJob {

    @Override
    public long runs() {
      return job.runs();
    }

    @Override
    public long failures() {
      return job.failures();
    }

    /** If the node has left, it has closed the job. */
    @Override
    public Future<Void> close() {
      return data.onRaft(SharedDataThrottle.Kind.RELEASE, CallSize.NONE, job::close).otherwiseEmpty();
    }
  }

  /** Keeps the handlers of the results off Raft's thread. */
  private record ClusterJobControl(ClusterData data, JobControl job) implements JobControl {

    private <T> Future<T> call(Supplier<Future<T>> work) {
      return data.onRaft(SharedDataThrottle.Kind.DATA, CallSize.NONE, work);
    }

    @Override
    public Future<JobStatus> status() {
      return call(job::status);
    }

    @Override
    public Future<Void> runNow() {
      return call(job::runNow);
    }

    @Override
    public Future<Void> pause() {
      return call(job::pause);
    }

    @Override
    public Future<Void> resume() {
      return call(job::resume);
    }
  }

  private record ClusterCounter(ClusterData data, String name) implements Counter {

    private <T> Future<T> call(Function<Counter, Future<T>> work) {
      return data.onRaft(SharedDataThrottle.Kind.DATA, CallSize.NONE,
        () -> data.node.sharedData().compose(shared -> shared.getCounter(name)).compose(work));
    }

    @Override
    public Future<Long> get() {
      return call(Counter::get);
    }

    @Override
    public Future<Long> incrementAndGet() {
      return call(Counter::incrementAndGet);
    }

    @Override
    public Future<Long> getAndIncrement() {
      return call(Counter::getAndIncrement);
    }

    @Override
    public Future<Long> decrementAndGet() {
      return call(Counter::decrementAndGet);
    }

    @Override
    public Future<Long> addAndGet(long value) {
      return call(counter -> counter.addAndGet(value));
    }

    @Override
    public Future<Long> getAndAdd(long value) {
      return call(counter -> counter.getAndAdd(value));
    }

    @Override
    public Future<Boolean> compareAndSet(long expected, long value) {
      return call(counter -> counter.compareAndSet(expected, value));
    }
  }
}
