package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks the pending calls to a state machine's database, so that it is restored or closed only when no call is using
 * it. Closing a native database during a query crashes the process.
 */
final class PendingDatabaseCalls {

  /** Calls complete on any thread, so the node's thread prunes completed calls once the list has at least this size. */
  private static final int MIN_CALLS_TO_PRUNE = 16;

  private final DiskStateMachine database;
  private final Consumer<Runnable> onContext;
  private final List<Future<?>> calls = new ArrayList<>();
  private int pruneAt = MIN_CALLS_TO_PRUNE;
  private Optional<Future<Long>> opening = Optional.empty();
  private Optional<Future<Void>> closing = Optional.empty();

  /** {@code onContext} runs a task on the node's thread. */
  PendingDatabaseCalls(DiskStateMachine database, Consumer<Runnable> onContext) {
    this.database = database;
    this.onContext = onContext;
  }

  /** Makes a call, unless the database is being closed. */
  <T> Future<T> call(String method, Supplier<Future<T>> call) {
    return closing.isPresent() ? Future.failedFuture(new IllegalStateException("the node has stopped"))
      : track(ExceptionSafeCalls.call(method, call));
  }

  private <T> Future<T> track(Future<T> call) {
    if (calls.size() >= pruneAt) {
      calls.removeIf(Future::isComplete);
      pruneAt = MIN_CALLS_TO_PRUNE + 2 * calls.size();
    }
    calls.add(call);
    return call;
  }

  Future<Long> open() {
    opening = Optional.of(call("lastApplied()", database::lastApplied));
    return opening.get();
  }

  /** Begins a snapshot. It counts as a pending call until its chunk source is closed. */
  Future<Optional<ChunkSource>> snapshot() {
    Promise<Void> over = Promise.promise();
    Future<Optional<ChunkSource>> begun = call("snapshot()", database::snapshot);
    track(over.future());
    return begun.map(found -> found.<ChunkSource>map(chunks -> new Chunks(chunks, over))).andThen(result -> {
      if (result.failed() || result.result().isEmpty()) {
        over.complete();
      }
    });
  }

  /**
   * Restores the database after all pending calls have completed. May be called on any thread, because a snapshot store
   * may complete its Futures on any thread.
   */
  Future<Void> restore(long index, ChunkSource chunks) {
    Promise<Void> done = Promise.promise();
    onContext.accept(() -> call("restore()", () -> afterAllCalls("restore()", () -> database.restore(index, chunks)))
      .onComplete(result -> onContext.accept(() -> done.handle(result))));
    return done.future();
  }

  /** Closes the database once, and only if it was opened. */
  Future<Void> close() {
    if (closing.isEmpty()) {
      closing = Optional.of(afterAllCalls("close()",
        () -> opening.filter(Future::succeeded).isPresent() ? database.close() : Future.succeededFuture()));
    }
    return closing.get();
  }

  private Future<Void> afterAllCalls(String method, Supplier<Future<Void>> call) {
    return Future.future(done -> Future.join(List.copyOf(calls))
      .onComplete(over -> onContext.accept(() -> ExceptionSafeCalls.call(method, call).onComplete(done))));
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
