package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.Codec;
import io.rafty.vertx.cluster.internal.ClusterNode;
import io.rafty.vertx.cluster.internal.group.Failures;
import io.rafty.vertx.cluster.internal.vertx.Intake.Weight;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.options.HeapShare;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.Executor;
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
    Math.min(HeapShare.AMPLE, Math.min(HeapShare.CLUSTER_CALLS.bytes(), HeapShare.CLUSTER_ANSWERS.bytes()));

  private final Vertx application;
  private final Intake intake;
  private final ClusterNode node;
  private final Supplier<Future<RaftSharedData>> current;

  /** Asks the node at each call, on Raft's thread, since the replica may be replaced. */
  public ClusterData(Vertx application, Env env, ClusterNode node) {
    this.application = application;
    this.intake = new Intake(env, WAITING_BYTES);
    this.node = node;
    this.current = node::sharedData;
  }

  public <K, V> AsyncMap<K, V> map(String name) {
    return new ClusterMap<>(new MapStore(name));
  }

  public Counter counter(String name) {
    return new ClusterCounter(name);
  }

  /** The result is a {@link FencedLock}. It belongs to this node, not to the verticle that has asked. */
  public Future<Lock> lock(String name, long timeoutMillis) {
    Promise<Void> lost = Env.of(application).promise();
    return onRaft(Intake.Kind.LOCK, Weight.NONE, () -> node.lock(name, timeoutMillis).map(held -> {
      held.lost().onComplete(result -> deliver(lost, result));
      return new ClusterLock(held, lost.future());
    }), Lock::release);
  }

  private <T> Future<T> onRaft(Intake.Kind kind, Weight weight, Supplier<Future<T>> work) {
    return onRaft(kind, weight, work, result -> { });
  }

  /** Passes a result to {@code unclaimed} if the caller's context has ended in the meantime. */
  private <T> Future<T> onRaft(Intake.Kind kind, Weight weight, Supplier<Future<T>> work, Consumer<T> unclaimed) {
    try {
      Promise<T> promise = Env.of(application).promise();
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
      return Future.failedFuture(Failures.left());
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

  private final class MapStore implements ClusterMap.Store {

    private final String name;

    private MapStore(String name) {
      this.name = name;
    }

    private Future<RaftMap<Buffer, Buffer>> map() {
      return current.get().compose(data -> data.getAsyncMap(name, BYTES, BYTES));
    }

    @Override
    public <T> Future<T> call(Function<RaftMap<Buffer, Buffer>, Future<T>> work) {
      return onRaft(Intake.Kind.DATA, Weight.NONE, () -> map().compose(work));
    }

    @Override
    public <T> Future<T> call(Buffer key, long valueBytes, Function<RaftMap<Buffer, Buffer>, Future<T>> work) {
      Weight weight = new Weight(key.length() + valueBytes, () -> node.valueBytes(name, key));
      Consumer<T> arrived = answer -> intake.unread(-bytes(answer));
      return onRaft(Intake.Kind.DATA, weight,
        () -> map().compose(work).onSuccess(answer -> intake.unread(bytes(answer))), arrived)
        .onSuccess(arrived::accept);
    }

    private static long bytes(@Nullable Object answer) {
      return answer instanceof Buffer value ? value.length() : 0;
    }

    @Override
    public Executor caller() {
      Env context = Env.of(application);
      return context::execute;
    }
  }

  private final class ClusterLock implements FencedLock {

    private final FencedLock held;
    private final Future<Void> lost;
    private volatile boolean released;

    private ClusterLock(FencedLock held, Future<Void> lost) {
      this.held = held;
      this.lost = lost;
    }

    @Override
    public long token() {
      return held.token();
    }

    @Override
    public boolean isHeld() {
      return !released && held.isHeld();
    }

    @Override
    public Future<Void> lost() {
      return lost;
    }

    @Override
    public Future<Void> unlock() {
      released = true;
      return onRaft(Intake.Kind.RELEASE, Weight.NONE, held::unlock);
    }

    @Override
    public void release() {
      released = true;
      intake.submit(Intake.Kind.RELEASE, Weight.NONE, held::unlock, (done, failure) -> { });
    }
  }

  private final class ClusterCounter implements Counter {

    private final String name;

    private ClusterCounter(String name) {
      this.name = name;
    }

    private <T> Future<T> call(Function<Counter, Future<T>> work) {
      return onRaft(Intake.Kind.DATA, Weight.NONE,
        () -> current.get().compose(data -> data.getCounter(name)).compose(work));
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
