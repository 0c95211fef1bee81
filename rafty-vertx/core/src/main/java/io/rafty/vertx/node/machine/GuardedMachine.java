package io.rafty.vertx.node.machine;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Lets a database be replaced or closed only when no call uses it any more. A native database that is closed under a
 * query crashes the process.
 */
final class GuardedMachine implements DiskStateMachine {

  private static final int FEW = 16;

  private final DiskStateMachine machine;
  private final Env env;
  private final List<Future<?>> calls = new ArrayList<>();
  private int pruneAt = FEW;
  private Optional<Future<Long>> opening = Optional.empty();
  private Optional<Future<Void>> closing = Optional.empty();

  GuardedMachine(DiskStateMachine machine, Env env) {
    this.machine = machine;
    this.env = env;
  }

  private <T> Future<T> tracked(Supplier<Future<T>> call) {
    if (closing.isPresent()) {
      return Future.failedFuture(new IllegalStateException("the node has stopped"));
    }
    return track(Guard.call(call));
  }

  private <T> Future<T> track(Future<T> call) {
    if (calls.size() >= pruneAt) {
      calls.removeIf(Future::isComplete);
      pruneAt = FEW + 2 * calls.size();
    }
    calls.add(call);
    return call;
  }

  private Future<Void> afterAllCalls(Supplier<Future<Void>> call) {
    Promise<Void> done = Promise.promise();
    Future.join(List.copyOf(calls)).onComplete(over -> onContext(() -> Guard.call(call).onComplete(done)));
    return done.future();
  }

  private void onContext(Runnable task) {
    if (env.inContext()) {
      task.run();
      return;
    }
    try {
      env.execute(task);
    } catch (RejectedExecutionException closed) {
      // Vert.x is closed, but the database must be closed, too
      task.run();
    }
  }

  @Override
  public Future<Long> open() {
    opening = Optional.of(tracked(machine::lastApplied));
    return opening.get();
  }

  @Override
  public Future<Void> apply(CommandBatch batch) {
    return tracked(() -> machine.apply(batch));
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return tracked(() -> machine.query(query));
  }

  @Override
  public Future<Long> sync() {
    return tracked(machine::sync);
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return tracked(machine::stateDigest);
  }

  /** A snapshot uses the database until its chunks are closed. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    Promise<Void> over = Promise.promise();
    Future<Optional<ChunkSource>> begun = tracked(machine::snapshot);
    track(over.future());
    return begun.map(found -> found.<ChunkSource>map(chunks -> new Chunks(chunks, over))).andThen(result -> {
      if (result.failed() || result.result().isEmpty()) {
        over.complete();
      }
    });
  }

  /** Snapshot stores may answer on any thread, so this may be called on any. The next restore follows it. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Promise<Void> done = Promise.promise();
    onContext(() -> tracked(() -> afterAllCalls(() -> machine.restore(index, chunks)))
      .onComplete(result -> onContext(() -> done.handle(result))));
    return done.future();
  }

  @Override
  public Future<Void> close() {
    if (closing.isEmpty()) {
      closing = Optional.of(afterAllCalls(() ->
        opening.filter(Future::succeeded).isPresent() ? machine.close() : Future.succeededFuture()));
    }
    return closing.get();
  }

  @Override
  public String application() {
    return machine.application();
  }

  @Override
  public boolean borrowsCommands() {
    return machine.borrowsCommands();
  }

  @Override
  public int machineVersion() {
    return machine.machineVersion();
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    return machine.commandCodec();
  }

  @Override
  public boolean isUrgent(Buffer command) {
    return machine.isUrgent(command);
  }

  private record Chunks(ChunkSource chunks, Promise<Void> over) implements ChunkSource {

    @Override
    public Future<Optional<Buffer>> next() {
      return chunks.next();
    }

    @Override
    public void close() {
      try {
        chunks.close();
      } finally {
        over.tryComplete();
      }
    }
  }
}
