package io.rafty.vertx.internal.util;

import io.vertx.core.Future;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tracks the calls that a node is waiting for. The node cannot time them out: a slow call may still complete, and code
 * that is still running must not be called again. So the node reports what it is waiting for, and lets other servers do
 * its work. Confined to the node's thread.
 */
public final class PendingCallTracker {

  /** The progress supplier for a call whose progress cannot be observed. */
  public static final LongSupplier NO_PROGRESS = () -> Long.MIN_VALUE;

  private record Call(String method, Future<?> answer, long since, LongSupplier lastProgress) {
  }

  /** For each method, the oldest call that may still be open. */
  private final Map<String, Call> calls = new HashMap<>();

  /**
   * Tracks the Future that a call has returned. {@code lastProgress} gives the time at which the call last made
   * progress.
   */
  public void add(String method, Future<?> answer, long now, LongSupplier lastProgress) {
    Call older = calls.get(method);
    if (older == null || older.answer.isComplete()) {
      calls.put(method, new Call(method, answer, now, lastProgress));
    }
  }

  /** Completes when all calls that are pending now have succeeded or failed. */
  public Future<?> ended() {
    return Future.join(calls.values().stream().map(Call::answer).toList()).otherwiseEmpty();
  }

  /** The methods of the calls that have been open without progress since that time, the oldest first. */
  public Optional<String> openSince(long time) {
    if (calls.isEmpty()) {
      return Optional.empty();
    }
    // drop the completed calls, because a Future holds its result, which may be large
    calls.values().removeIf(call -> call.answer.isComplete());
    return calls.values().stream().filter(call -> call.since <= time && call.lastProgress.getAsLong() <= time)
      .sorted(Comparator.comparingLong(Call::since)).map(Call::method)
      .reduce((older, newer) -> older + " and of " + newer);
  }
}
