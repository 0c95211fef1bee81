package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.RunningHandler;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.state.UnstorableException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the handler of one service read the state machine of another service of its node, and fails every call from
 * another node or thread. Each state machine has an instance, which {@linkplain #runHandler runs its own handlers}, and
 * {@linkplain #read guards it} against other callers.
 *
 * <p>The handler of a command may read only a service without uncommitted transactions. It must not see their writes,
 * because they may never commit. It must not undo them either, because the node relies on them until its batch ends.
 */
final class CrossServiceReads implements RunningHandler {

  private final String service;
  private final HandlerRunner handlers;
  private final BooleanSupplier isSettled;
  /** Why a read of the running handler has failed. It is kept because a handler that ignores it must still fail. */
  private @Nullable RuntimeException failure;
  /** True if the running handler is that of a query, which runs between two batches. */
  private boolean isQuery;
  /** The open snapshot of this service, unless a handler has begun it. */
  private @Nullable ChunkSource snapshotOfNode;

  /** {@code isSettled} returns true if the service has no uncommitted transactions. */
  CrossServiceReads(String service, HandlerRunner handlers, BooleanSupplier isSettled) {
    this.service = service;
    this.handlers = handlers;
    this.isSettled = isSettled;
  }

  /**
   * Runs a handler of this service. Throws a {@link RetryLater} if another service has rejected a read, and an
   * {@link UnstorableException} if the handler has read another node.
   */
  <T> T runHandler(Supplier<T> handler) {
    return run(handler, false);
  }

  /** Like {@link #runHandler}, for a query. A query that another handler has called is a part of that handler. */
  <T> T runQuery(Supplier<T> handler) {
    try {
      return caller() == null ? run(handler, true) : handler.get();
    } catch (RetryLater later) {
      throw later.toRejection();
    }
  }

  private <T> T run(Supplier<T> handler, boolean ofQuery) {
    isQuery = ofQuery;
    CURRENT.set(this);
    try {
      return handler.get();
    } finally {
      CURRENT.set(null);
      requireNoFailure();
    }
  }

  private void requireNoFailure() {
    RuntimeException thrown = failure;
    failure = null;
    if (thrown != null) {
      throw thrown;
    }
  }

  /** Guards a method with which only the node may change a state machine. */
  void requireNode(String method) {
    requireSameNode();
    if (caller() != null) {
      throw new IllegalStateException("a handler must not call " + method + " on a state machine: send a command");
    }
  }

  /** Throws if the caller is a handler of another node, or is on another thread. */
  void requireSameNode() {
    Optional<CommandFailedException> foreign = checkCaller(caller());
    if (foreign.isPresent()) {
      throw foreign.get();
    }
  }

  /** Two nodes may share an event loop. A handler fails there too, or it would work only on some servers. */
  @SuppressWarnings("ReferenceEquality") // each node has one object for its limits
  private Optional<CommandFailedException> checkCaller(@Nullable CrossServiceReads caller) {
    HandlerLimits node = handlers.limits();
    if (caller != null && caller.handlers.limits() != node) {
      return caller.failForeignRead("calls the state machine of '" + service + "', which belongs to");
    } else if (caller == null && !node.isOnNodeThread()) {
      return Optional.of(new CommandFailedException(CommandFailedException.HANDLER_FAILED, "the state machine of '"
        + service + "' is called from outside the thread of its node: send the request to the node instead, as in"
        + " service.on(node).read(query)"));
    }
    return Optional.empty();
  }

  @Override
  public Optional<CommandFailedException> checkRead(Env node) {
    return handlers.limits().belongTo(node) ? Optional.empty() : failForeignRead("sends a read to");
  }

  private Optional<CommandFailedException> failForeignRead(String action) {
    String why = "a handler of '" + service + "' " + action + " another node or group: call"
      + " service.on(node).read(query) outside the handler, and put the result into the command or query";
    failure = new UnstorableException(why);
    return Optional.of(new CommandFailedException(CommandFailedException.HANDLER_FAILED, why));
  }

  /** The instance whose handler is running on the current thread. */
  private static @Nullable CrossServiceReads caller() {
    return (CrossServiceReads) CURRENT.get();
  }

  /** Reads this service. The reader must return a completed Future. */
  <T> Future<T> read(Supplier<Future<T>> reader) {
    CrossServiceReads caller = caller();
    Optional<CommandFailedException> foreign = checkCaller(caller);
    if (foreign.isPresent()) {
      return Future.failedFuture(foreign.get());
    }
    return caller == null || equals(caller) || caller.isQuery || isSettled.getAsBoolean() ? reader.get()
      : caller.reject(RetryLater.AFTER_COMMIT);
  }

  private <T> Future<T> reject(RetryLater later) {
    failure = later;
    return Future.failedFuture(later.toRejection());
  }

  /**
   * Like {@link #read}, for a snapshot. A state has only one snapshot at a time, so a handler is rejected while the
   * node takes its own snapshot.
   */
  Future<Optional<ChunkSource>> snapshot(Supplier<ChunkSource> begin) {
    CrossServiceReads caller = caller();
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
      snapshotOfNode = equals(snapshotOfNode) ? null : snapshotOfNode;
      chunks.close();
    }
  }
}
