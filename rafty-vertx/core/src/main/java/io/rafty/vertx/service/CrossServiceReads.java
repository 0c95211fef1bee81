package io.rafty.vertx.service;

import io.netty.util.concurrent.FastThreadLocal;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.service.loop.HandlerLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the handler of one service read the state machine of another service. Each state machine has an instance, which
 * {@linkplain #runHandler runs its own handlers}, and {@linkplain #read guards it} against the handlers of others.
 *
 * <p>A handler may read only a service without uncommitted transactions. It must not see their writes, because they may
 * never commit. It must not undo them either, because their node relies on them until its batch ends.
 */
final class CrossServiceReads {

  /**
   * How long a handler waits until the thread of another node begins its read. That thread may itself be waiting for
   * this thread, so the wait must end, and well before an election timeout.
   */
  private static final long MAX_WAIT_MILLIS = 100;
  /** The instance whose handler is running on the current thread. */
  private static final FastThreadLocal<@Nullable CrossServiceReads> CALLER = new FastThreadLocal<>();

  private final String service;
  private final HandlerRunner handlers;
  private final BooleanSupplier isSettled;
  /** Why a read of the running handler was rejected. It is kept because a handler that ignores it must still fail. */
  private @Nullable RetryLater rejection;
  /** The open snapshot of this service, unless a handler has begun it. */
  private @Nullable ChunkSource snapshotOfNode;

  /** {@code isSettled} returns true if the service has no uncommitted transactions. */
  CrossServiceReads(String service, HandlerRunner handlers, BooleanSupplier isSettled) {
    this.service = service;
    this.handlers = handlers;
    this.isSettled = isSettled;
  }

  /** Runs a handler of this service. Throws a {@link RetryLater} if another service has rejected a read. */
  <T> T runHandler(Supplier<T> handler) {
    CALLER.set(this);
    try {
      return handler.get();
    } finally {
      CALLER.set(null);
      requireNoRejection();
    }
  }

  private void requireNoRejection() {
    RetryLater later = rejection;
    rejection = null;
    if (later != null) {
      throw later;
    }
  }

  /** Throws if a handler calls a method with which only the node may change a state machine. */
  static void requireNoHandler(String method) {
    if (CALLER.get() != null) {
      throw new IllegalStateException("a handler must not call " + method + " on a state machine: send a command");
    }
  }

  /** Reads this service. The reader must return a completed Future. */
  @SuppressWarnings("ReferenceEquality") // each node has one object for its limits
  <T> Future<T> read(Supplier<Future<T>> reader) {
    CrossServiceReads caller = CALLER.get();
    if (caller == null || caller == this) {
      return reader.get();
    }
    HandlerLimits node = handlers.limits();
    boolean isSameNode = node == caller.handlers.limits();
    Supplier<Optional<Future<T>>> attempt = () -> isSettled.getAsBoolean() ? Optional.of(reader.get())
      : Optional.empty();
    return (isSameNode || node.isOnNodeThread() ? attempt.get() : onThreadOf(node, attempt))
      .orElseGet(() -> caller.reject(isSameNode ? RetryLater.AFTER_COMMIT : new RetryLater(OverloadCause.OTHER_SERVICE,
        "a handler of '" + caller.service + "' reads the service '" + service + "' of another node, which is busy with"
          + " its own commands: retry later, or read that service first and put the result into the command")));
  }

  private <T> Future<T> reject(RetryLater later) {
    rejection = later;
    return Future.failedFuture(later.toRejection());
  }

  /**
   * Like {@link #read}, for a snapshot. A state has only one snapshot at a time, so a handler is rejected while the
   * node takes its own snapshot. A handler on another thread also gets each chunk from the node's thread.
   */
  Future<Optional<ChunkSource>> snapshot(Supplier<ChunkSource> begin) {
    CrossServiceReads caller = CALLER.get();
    return read(() -> ExceptionSafeCalls.call(() -> {
      if (caller != null && snapshotOfNode != null) {
        return caller.reject(new RetryLater(OverloadCause.OTHER_SERVICE, "a handler of '" + caller.service + "' takes a"
          + " snapshot of the service '" + service + "', whose node is taking its own snapshot: retry later"));
      }
      ChunkSource chunks = new Snapshot(begin.get());
      snapshotOfNode = caller == null ? chunks : null;
      return Future.succeededFuture(Optional.of(chunks));
    }));
  }

  private final class Snapshot implements ChunkSource {

    private final ChunkSource chunks;

    private Snapshot(ChunkSource chunks) {
      this.chunks = chunks;
    }

    @Override
    public Future<Optional<Buffer>> next() {
      return read(chunks::next);
    }

    @Override
    public void close() {
      Runnable close = () -> {
        snapshotOfNode = equals(snapshotOfNode) ? null : snapshotOfNode;
        chunks.close();
      };
      if (CALLER.get() == null) {
        close.run();
      } else {
        handlers.limits().runOnNodeThread(close);
      }
    }
  }

  /**
   * Runs a read on the thread of its node, because a query also changes indexes and limits, which are not thread-safe.
   * The handler needs the result at once, so its thread waits. Returns empty if the read has not begun in time.
   */
  private static <T> Optional<Future<T>> onThreadOf(HandlerLimits node, Supplier<Optional<Future<T>>> attempt) {
    AtomicBoolean isDecided = new AtomicBoolean();
    CompletableFuture<Optional<Future<T>>> result = new CompletableFuture<>();
    node.runOnNodeThread(() -> {
      if (isDecided.compareAndSet(false, true)) {
        ExceptionSafeCalls.run(() -> result.complete(attempt.get()))
          .ifPresent(thrown -> result.complete(Optional.of(Future.failedFuture(thrown))));
      }
    });
    result.copy().completeOnTimeout(Optional.empty(), MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    return isDecided.compareAndSet(false, true) ? Optional.empty() : result.join();
  }
}
