package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries the calls on maps and counters that the cluster has rejected as overloaded, because code that was written for
 * other cluster managers does not expect that failure. A write whose outcome is unknown is never sent again.
 *
 * <p>Writes are sent at once, until a write is rejected. New writes then wait. When all sent writes have ended, the
 * rejected and the waiting writes are sent in their order. If the key of a rejected write has been written meanwhile,
 * {@link RetryOrderCheck} decides whether that write may be retried. This class is used on the context of the shared
 * data.
 */
final class OverloadRetries {
  /** A call fails if it is still rejected after this time. */
  static final long TIMEOUT_MILLIS = 10_000;
  static final long RETRY_DELAY_MILLIS = 100;
  /** The heap that a waiting call takes besides its bytes. */
  static final int CALL_OVERHEAD_BYTES = 512;

  private enum State { SENT, WAITING, ENDED }

  private final Env env;
  private final Function<Command, Future<SharedReply>> sender;
  private final long maxWaitingBytes;
  /** The writes in the order of their calls. A write that has ended stays here until all earlier writes have ended. */
  private final Deque<Write> writes = new ArrayDeque<>();
  private final Set<Promise<Void>> waitingReads = new LinkedHashSet<>();
  private long waitingBytes;
  private int sent;
  /** The rejection that has paused the writes; null while new writes are sent at once. */
  private @Nullable Throwable overload;
  private boolean retryScheduled;
  private boolean rejectedSinceRetry;
  private boolean closed;

  OverloadRetries(Env env, Function<Command, Future<SharedReply>> sender, long maxWaitingBytes) {
    this.env = env;
    this.sender = sender;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  private static boolean isOverload(@Nullable Throwable failure) {
    return failure instanceof RejectedException rejected && rejected.reason() == RejectedException.Reason.OVERLOADED;
  }

  private boolean reserve(long bytes) {
    boolean fits = !closed && (waitingBytes == 0 || waitingBytes + bytes <= maxWaitingBytes);
    waitingBytes += fits ? bytes : 0;
    return fits;
  }

  /** Runs a read whose request has the given size. Reads change nothing, so their retries need not keep any order. */
  Future<SharedReply> read(int bytes, Supplier<Future<SharedReply>> read) {
    return read((long) CALL_OVERHEAD_BYTES + bytes, read, env.now() + TIMEOUT_MILLIS);
  }

  private Future<SharedReply> read(long bytes, Supplier<Future<SharedReply>> read, long deadline) {
    return read.get().recover(failure -> !isOverload(failure) || env.now() >= deadline || !reserve(bytes)
      ? Future.failedFuture(failure) : afterDelay().compose(due -> {
        waitingBytes -= bytes;
        return read(bytes, read, deadline);
      }));
  }

  private Future<Void> afterDelay() {
    Promise<Void> due = env.promise();
    waitingReads.add(due);
    env.schedule(RETRY_DELAY_MILLIS, () -> {
      waitingReads.remove(due);
      due.tryComplete();
    });
    return due.future();
  }

  /** Sends a command that writes to a map or a counter. */
  Future<SharedReply> write(Command command) {
    Write write = new Write(command, env.now() + TIMEOUT_MILLIS, env.promise());
    Future<SharedReply> result = write.result.future();
    if (overload == null) {
      writes.add(write);
      send(write);
    } else if (reserve(write.bytes)) {
      write.state = State.WAITING;
      writes.add(write);
    } else {
      write.result.fail(overload);
    }
    return result;
  }

  /** True while a write is on its way, or waits to be sent. */
  boolean hasPendingWrites() {
    return !writes.isEmpty();
  }

  private void send(Write write) {
    write.state = State.SENT;
    sent++;
    ExceptionSafeCalls.call(() -> sender.apply(write.command)).onComplete((reply, failure) -> {
      sent--;
      if (isOverload(failure)) {
        overload = failure;
        rejectedSinceRetry = true;
        hold(write, failure);
      } else {
        write.mayHaveTakenEffect = !(failure instanceof RejectedException);
        end(write, reply, failure);
      }
      scheduleRetry();
    });
  }

  private void scheduleRetry() {
    if (overload != null && sent == 0 && !retryScheduled) {
      retryScheduled = true;
      env.schedule(RETRY_DELAY_MILLIS, this::retry);
    }
  }

  private void hold(Write write, Throwable rejection) {
    if (env.now() < write.deadline && reserve(write.bytes)) {
      write.state = State.WAITING;
    } else {
      end(write, null, rejection);
    }
  }

  private void end(Write write, @Nullable SharedReply reply, @Nullable Throwable failure) {
    waitingBytes -= write.state == State.WAITING ? write.bytes : 0;
    write.state = State.ENDED;
    write.reply = reply;
    write.command = RetryOrderCheck.withoutValue(write.command);
    while (!writes.isEmpty() && writes.element().state == State.ENDED) {
      writes.remove();
    }
    write.result.complete(reply, failure);
  }

  /**
   * Sends the waiting writes again. Called when no write is in flight. New writes that callers make during the retry
   * wait behind the earlier writes.
   */
  private void retry() {
    endUnrepeatable(Objects.requireNonNull(overload));
    rejectedSinceRetry = false;
    for (List<Write> waiting = waiting(); !waiting.isEmpty() && !rejectedSinceRetry; waiting = waiting()) {
      for (Write write : waiting) {
        if (write.state == State.WAITING && !rejectedSinceRetry) {
          waitingBytes -= write.bytes;
          send(write);
        }
      }
    }
    overload = rejectedSinceRetry ? overload : null;
    retryScheduled = false;
    scheduleRetry();
  }

  private void endUnrepeatable(Throwable rejection) {
    RetryOrderCheck later = new RetryOrderCheck();
    List<Write> all = List.copyOf(writes);
    for (int i = all.size() - 1; i >= 0; i--) {
      Write write = all.get(i);
      if (write.mayHaveTakenEffect) {
        later.add(write.command, Optional.ofNullable(write.reply));
      } else if (write.state == State.WAITING && (env.now() >= write.deadline || later.conflictWith(write.command))) {
        Optional<SharedReply> overwriting = later.replyThatOverwrites(write.command);
        end(write, overwriting.orElse(null), overwriting.isPresent() ? null : rejection);
      }
    }
  }

  private List<Write> waiting() {
    return writes.stream().filter(write -> write.state == State.WAITING).toList();
  }

  /** Fails the waiting calls, and retries no further call. */
  void close() {
    closed = true;
    List.copyOf(waitingReads).forEach(due -> due.tryFail(StateAccess.closedFailure()));
    waiting().forEach(write -> end(write, null, StateAccess.closedFailure()));
  }

  private static final class Write {
    private final long bytes;
    private final long deadline;
    private final Promise<SharedReply> result;
    private Command command;
    private State state = State.SENT;
    private boolean mayHaveTakenEffect;
    private @Nullable SharedReply reply;

    private Write(Command command, long deadline, Promise<SharedReply> result) {
      this.command = command;
      this.deadline = deadline;
      this.result = result;
      this.bytes = (long) CALL_OVERHEAD_BYTES + (command instanceof Command.Put put
        ? put.key().length() + put.value().length() + put.condition().value().length()
        : command instanceof Command.Remove remove ? remove.key().length() + remove.condition().value().length() : 0);
    }
  }
}
