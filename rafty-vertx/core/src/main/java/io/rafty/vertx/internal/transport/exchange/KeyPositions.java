package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Numbers the commands that one HTTP request with an idempotency key sends to one group. A command's key follows
 * from its position, so a command must get the same position in every retry of the request. It is therefore sent only
 * once the previous position has an outcome that the cluster has stored: a result, or a refusal by the handler.
 *
 * <p>May be used from any thread. Only the command whose turn it is changes the fields.
 */
final class KeyPositions {

  /**
   * A command of the request.
   *
   * @param bytes called only to compare commands after a failure
   * @param send sends the command with the key of a position
   */
  record Command(String machine, Supplier<Buffer> bytes, IntFunction<Future<Buffer>> send) {

    private boolean isEqualTo(Command other) {
      return machine.equals(other.machine) && bytes.get().equals(other.bytes.get());
    }
  }

  /** The last attempt at the current position, whose outcome the cluster may not have stored. */
  private record Unsettled(Command command, Throwable failure) {
  }

  /** {@code afterFailure} is false if the route cannot have meant the command as a repetition. */
  private record Waiting(Command command, boolean afterFailure, Promise<Buffer> outcome) {
  }

  private final RaftNode node;
  private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();
  /** The command that is being sent, and those in the queue. */
  private final AtomicInteger open = new AtomicInteger();
  /** Passes from one command to the next through {@link #open}. */
  private int position;
  private volatile Optional<Unsettled> unsettled = Optional.empty();

  KeyPositions(RaftNode node) {
    this.node = node;
  }

  /** Each cluster has its own keys. A repair replaces the node of a group, but keeps the id of its cluster. */
  @SuppressWarnings("ReferenceEquality")
  boolean isFor(RaftNode other) {
    if (other == node) {
      return true;
    }
    String clusterId = node.state().configuration().clusterId();
    return !clusterId.isEmpty() && clusterId.equals(other.state().configuration().clusterId());
  }

  /** True if a command would have to wait. */
  boolean isBusy() {
    return open.get() > 0;
  }

  /** Sends a command now, or once all earlier ones have ended. */
  Future<Buffer> add(Command command) {
    boolean afterFailure = unsettled.isPresent();
    if (open.compareAndSet(0, 1)) {
      return attempt(command, afterFailure).andThen(_ -> endTurn());
    }
    Promise<Buffer> outcome =
      Vertx.currentContext() instanceof ContextInternal context ? context.promise() : Promise.promise();
    queue.add(new Waiting(command, afterFailure, outcome));
    if (open.getAndIncrement() == 0) {
      sendWaiting();
    }
    return outcome.future();
  }

  private void endTurn() {
    if (open.decrementAndGet() > 0) {
      sendWaiting();
    }
  }

  /** A loop, because thousands of commands may fail at once. */
  private void sendWaiting() {
    do {
      Waiting next = queue.remove();
      Future<Buffer> outcome = attempt(next.command, next.afterFailure);
      if (!outcome.isComplete()) {
        outcome.andThen(_ -> endTurn()).onComplete(next.outcome);
        return;
      }
      next.outcome.handle(outcome);
    } while (open.decrementAndGet() > 0);
  }

  private Future<Buffer> attempt(Command command, boolean afterFailure) {
    return ExceptionSafeCalls.call(() -> {
      Optional<Unsettled> last = unsettled;
      if (last.isPresent() && !(afterFailure && command.isEqualTo(last.get().command))) {
        return Future.failedFuture(last.get().failure);
      }
      return command.send.apply(position).andThen(outcome -> ended(command, outcome));
    });
  }

  /**
   * A command that is too new for the cluster is refused without an entry, and leaves its position to the next one. A
   * retry of the request may succeed with that command, and must then not be applied beside the route's fallback.
   */
  private void ended(Command command, AsyncResult<Buffer> outcome) {
    Throwable failure = outcome.cause();
    if (failure != null && !(failure instanceof CommandFailedException)) {
      unsettled = Optional.of(new Unsettled(command, failure));
      return;
    }
    if (!(failure instanceof CommandFailedException refusal && refusal.code().equals(FixedLimits.UNKNOWN_COMMAND))) {
      position++;
    }
    unsettled = Optional.empty();
  }
}
